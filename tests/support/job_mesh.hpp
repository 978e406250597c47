// A mesh in virtual time whose nodes run the state machine and `Jobs` as the daemon does, with processes that call a
// scheduled job. Messages are late, out of order and sometimes lost, by the dice of a seed.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "protocol/core/state_machine.hpp"
#include "protocol/jobs/jobs.hpp"
#include "tests/sim/random.hpp"

namespace bellwether::tests {

class JobMesh {
public:
    using Duration = protocol::Duration;
    using Seconds = protocol::jobs::Seconds;

    struct Daemon {
        protocol::StateMachine machine;
        protocol::jobs::Jobs jobs;
    };
    struct Host {
        protocol::Setup setup{};
        protocol::Durable state{};
        std::map<protocol::jobs::ClaimId, protocol::jobs::Record> records{};  // On disk.
        std::optional<Daemon> daemon{};
        protocol::Time wakes_at = protocol::never;
        // What a test may change at any time:
        Duration clock_ahead{};
        Duration record_write = std::chrono::milliseconds{5};
        Duration records_late{};  // Added to the way of the records that it sends.
        bool is_cut_off{};
        bool is_old{};  // Of a version without jobs.
    };
    struct Call {
        Seconds per{3600};
        Duration takes = std::chrono::milliseconds{100};
        Duration wait = std::chrono::seconds{5};
        std::uint8_t exit_status{};
        bool dies_at_start{};  // Before it can say that it has started.
        // What became of it:
        int host{};
        protocol::jobs::TimeOfDay slot{};
        int starts{};
        std::string pending{};
        std::string refusal{};  // Its text.
        std::string end{};  // "ran", "daemon_died", the reason of a refusal, or that for which it waited in vain.
    };

    // The hosts are numbered from 1, the best first. They are linked when this returns.
    explicit JobMesh(int size, std::uint64_t seed = 1);

    [[nodiscard]] Host& host(int number) { return hosts_.at(number); }
    [[nodiscard]] sim::Random& dice() { return dice_; }
    [[nodiscard]] const std::deque<Call>& calls() const { return calls_; }
    [[nodiscard]] protocol::JobStatus status(int number);
    [[nodiscard]] int starts() const;

    void start(int number);
    void crash(int number);
    void replace_disk(int number);
    Call& call(int number, Call wish);
    [[nodiscard]] protocol::Answer command(int number, protocol::Command order);
    void step(int number, const protocol::Event& event);

    void after(Duration span, std::function<void()> what);
    void elapse(Duration span);
    // Throws after a minute.
    void elapse_until(const std::function<bool()>& condition);
    const std::string& end_of(const Call& awaited);

    // Called when a host begins to write a claim of its own: the moment at which a fault does most harm.
    std::function<void(int number)> on_claim;

private:
    [[nodiscard]] protocol::jobs::Moment moment(int number);
    void in_this_life(int number, Duration span, std::function<void()> what);
    void decide(int number, const protocol::Event& event);
    void settle(int number);
    void send(int from, int to, const protocol::Message& message);
    void hang_up(protocol::SessionId id, const std::string& end, const protocol::SessionEvent& last_word);
    void keep_alive(protocol::SessionId id);

    void perform(int number, const protocol::Store& store);
    void perform(int number, const protocol::jobs::Write& write);
    void perform(int number, const protocol::Publish& publish);
    void perform(int number, const protocol::TellSession& tell);
    void perform(int number, const protocol::HideDeadline& hide);
    void perform(int number, const protocol::Send& letter) { send(number, letter.to.value, letter.message); }
    void perform(int number, const protocol::SessionEvent& event) { decide(number, event); }
    void perform(int /*number*/, const protocol::Answer& answer) { answer_ = answer; }
    void perform(int /*number*/, const auto& /*for_people*/) {}

    sim::Random dice_;
    protocol::Time now_{};
    std::multimap<protocol::Time, std::function<void()>> calendar_;
    std::map<int, Host> hosts_;
    std::deque<Call> calls_;  // The session id is the index plus 1.
    std::optional<protocol::Answer> answer_;
};

}  // namespace bellwether::tests
