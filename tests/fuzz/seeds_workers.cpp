// The seeds of the fuzzers of workers. The bytes of an act are the choices that its fuzzer reads, in their order.
#include <initializer_list>

#include "protocol/workers/roster.hpp"
#include "tests/fuzz/seeds.hpp"
#include "tests/fuzz/worker_scenes.hpp"

namespace bellwether::fuzz {

using namespace protocol;

namespace {

template <class Act>
Input choose(Act act, Input choices = {}) {
    choices.insert(choices.begin(), static_cast<std::uint8_t>(act));
    return choices;
}

Input in_a_row(std::initializer_list<Input> acts) {
    Input all;
    for (const Input& act : acts) all.append_range(act);
    return all;
}

Input with_length(const Input& frame) { return in_a_row({{static_cast<std::uint8_t>(frame.size())}, frame}); }

Input copy_of(std::span<const std::byte> frame) {
    const auto* first = reinterpret_cast<const std::uint8_t*>(frame.data());
    return {first, first + frame.size()};
}

}  // namespace

Seeds worker_port_seeds() {
    using enum VoterAct;
    const auto beat = [](std::uint8_t life, std::uint8_t view) {
        return choose(worker_beats, {life, 0, 0, view, 0, 0});
    };
    constexpr std::uint8_t claims = 0x30;  // The highest term that is known.
    const Input wait = choose(time_passes, {2});
    const Input wins =
        in_a_row({choose(voters_beat), beat(0, 0), choose(worker_asks_for_vote, {0, 0, 0}), beat(0, claims), wait});
    const Input short_beat = choose(worker_beats, {0, 1, 0});
    return {
        {"wins", in_a_row({{0}, wins, short_beat, choose(worker_asks, {1, 8, 0}), beat(1, 0), beat(0, 0), wait})},
        {"beside_a_session",
         in_a_row({{1}, choose(session_speaks, {0, 0}), wait, beat(0, 0), choose(time_passes, {5}), wins})},
        {"crowd", in_a_row({{0}, beat(0, 0), beat(1, 3), beat(2, 7), beat(3, 4), choose(limit_changes, {0}), wait})},
        {"climbs", in_a_row({{0}, choose(worker_beats, {0, 0, 1, 0x70, 0, 0xb4, 0, 0}), short_beat, wait})},
        {"shards", in_a_row({{0},
                             choose(voters_beat),
                             choose(worker_beats, {0, 0, 1, 5, 0x20, 2, 0x20, 0}),
                             choose(worker_asks_for_vote, {0, 0x45, 0}),
                             choose(worker_beats, {0, 0, 0, 0x35, 0x20, 0}),
                             choose(worker_beats, {1, 0, 0, 5, 0x40, 0}),
                             wait})},
        {"records", in_a_row({{0},
                              wins,
                              choose(worker_brings_records, {0, 0, 0, 0, 0, 0}),
                              choose(worker_brings_records, {0, 0, 1, 0, 0x10, 8, 0x44, 0}),
                              wait})},
        {"order", in_a_row({{0}, wins, choose(operator_orders, {0x10}), choose(worker_responds, {0, 0}), wait})},
        {"lock_waits", in_a_row({{0}, wins, choose(worker_beats, {0, 12, 0x86, 3, 1, 1, 1, 0, 0x30, 12, 0}), wait})},
        {"closed_elections", in_a_row({{0},
                                       beat(0, 0x13),
                                       beat(0, 0x17),
                                       choose(worker_asks_for_vote, {0, 3, 0}),
                                       choose(worker_asks_for_vote, {0, 7, 0})})},
        {"frame", in_a_row({{0}, wins, choose(frame_comes, with_length(wire_seeds().at("worker_heartbeat")))})}};
}

Seeds worker_seeds() {
    using enum WorkerAct;
    const auto answers = [](std::uint8_t view) { return choose(all_answer, {0, 0, 0, view, 0, 0, 0}); };
    const Input wait = choose(time_passes, {2});
    const Input wins =
        in_a_row({choose(session_speaks, {0, 0}), answers(0), choose(votes_come, {0, 0, 0, 0, 0}), wait, answers(1)});
    const Input records = choose(records_come, {0, 0, 0, 0, 0});
    return {
        {"wins", in_a_row({wins, wait, answers(1), choose(session_speaks, {5}), answers(0), wait})},
        {"steps_down",
         in_a_row({wins, answers(4), choose(command_comes, {0}), choose(session_speaks, {3}), answers(2), wait})},
        {"follows", in_a_row({answers(2), choose(response_comes, {0, 0, 0}), answers(3), answers(6), wait})},
        {"shard", in_a_row({choose(session_speaks, {0, 0x0d}), choose(all_answer, {0, 0, 5, 0, 0, 0, 0}),
                            choose(votes_come, {0, 0, 0, 0, 0}), wait, choose(all_answer, {0, 0, 5, 12, 0, 0, 0}),
                            choose(session_speaks, {3}), wait})},
        {"job", in_a_row({choose(session_speaks, {0, 0x80}), answers(0), records, answers(0),
                          choose(votes_come, {0, 0, 0, 0, 0}), answers(1), records, records,
                          choose(session_speaks, {5}), wait})},
        {"order", in_a_row({wins, choose(order_comes, {0x10, 0, 0}), choose(session_speaks, {3}), answers(0), wait})},
        {"inner_lock", in_a_row({choose(session_speaks, {4, 0, 0}), answers(0), choose(votes_come, {0, 0, 0, 0, 0}),
                                 wait, answers(1), choose(session_speaks, {12, 0x14, 1, 0}),
                                 choose(all_answer, {11, 2, 3, 1, 1, 0x81, 0, 0, 1, 0, 0, 0}), wait})},
        {"restarts", in_a_row({wins, choose(command_comes, {14}), choose(session_speaks, {8, 0xc4}), wait})},
        {"new_voters",
         in_a_row({wins, choose(roster_comes, {1}), choose(all_answer, {10, 1, 0, 0, 0, 1, 0, 0, 0}), wait})},
        {"frame", in_a_row({wins, choose(frame_comes, with_length(wire_seeds().at("worker_answer"))), wait})}};
}

Seeds roster_seeds() {
    const Setup served = mesh_with_workers(1);
    Roster roster{.cluster = served.cluster, .dynamic = served.dynamic, .elections = served.elections};
    roster.elections.back().second.priorities = {{NodeId{2}, Priority{5}}};
    roster.voters = {{{1}, "alpha", {10}, "alpha.example.org", 7103, {std::string(40, 'a')}, {0x81, 0xa1, 'a', 0x01}},
                     {.id{2}, .name = "bravo"}};
    RosterWriter writer{roster, {1}};
    std::vector<std::byte> question;
    write_question(served.cluster, {writer.digest()}, question);
    const Input whole = copy_of(writer.answer({}, {7}));
    const Input unchanged = copy_of(writer.answer({writer.digest()}, {7}));
    // The content is so short that its head has the size of an empty one.
    const Input content(whole.begin() + std::ssize(unchanged), whole.end());
    return {{"question", copy_of(question)}, {"roster", whole}, {"unchanged", unchanged}, {"content", content}};
}

}  // namespace bellwether::fuzz
