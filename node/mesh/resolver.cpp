#include "node/mesh/resolver.hpp"

#include <algorithm>
#include <condition_variable>
#include <map>
#include <mutex>
#include <system_error>
#include <utility>

#include "node/config/host_names.hpp"
#include "node/config/values.hpp"
#include "node/os/mailbox.hpp"
#include "node/os/thread.hpp"

namespace bellwether::node {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds system_retry{3000};
// The number of lookups at the same time. A name server that does not answer takes many seconds and must not delay the
// lookup of other names.
constexpr std::size_t max_threads = 32;

struct Question {
    std::string host;
    Clock::time_point due;
    bool is_asked = false;  // A thread is looking it up now.
};

}  // namespace

std::optional<std::string> address_of(const std::string& host) {
    if (is_address(host)) return host;
    if (host == "localhost") return "127.0.0.1";
    return std::nullopt;
}

// Outlives the Resolver while a thread is in a lookup, which cannot be interrupted.
struct Resolver::Shared : std::enable_shared_from_this<Shared> {
    Shared(Lookup how, std::chrono::milliseconds every) : lookup{std::move(how)}, retry{every} {}

    void run();
    void add_thread();
    [[nodiscard]] std::optional<Asker> wait_for_due(std::unique_lock<std::mutex>& lock);

    const Lookup lookup;
    const std::chrono::milliseconds retry;
    std::mutex mutex;
    std::condition_variable changed;
    std::map<Asker, Question> questions;
    Mailbox<Resolved> answers;
    std::size_t threads = 0;
    std::size_t idle = 0;  // Threads that wait for a question.
    bool ended = false;
};

// Starts another thread before each lookup if no other one is idle and the limit allows it.
void Resolver::Shared::run() {
    std::unique_lock lock{mutex};
    while (const auto asker = wait_for_due(lock)) {
        Question& question = questions.at(*asker);
        question.is_asked = true;
        const std::string host = question.host;
        if (idle == 0 && threads < max_threads) add_thread();
        lock.unlock();
        std::vector<std::string> addresses;  // A failure leaves none, and the question comes due again.
        (void)try_alone("the lookup of a host name", [&] { addresses = lookup(host); });
        lock.lock();
        const auto found = questions.find(*asker);
        if (found == questions.end()) continue;  // rest() was called during the lookup.
        found->second.due = Clock::now() + retry;
        found->second.is_asked = false;
        changed.notify_one();  // A waiting thread has not considered the new time of this question.
        answers.post({*asker, std::move(addresses)});
    }
}

void Resolver::Shared::add_thread() {
    try {
        start_thread("resolver", [shared = shared_from_this()] { shared->run(); }).detach();
        ++threads;
    } catch (const std::system_error&) {
        if (threads == 0) throw;  // Otherwise the other threads can do the work.
    }
}

// Waits for the next question that is due. Returns nothing when the Resolver ends.
std::optional<Asker> Resolver::Shared::wait_for_due(std::unique_lock<std::mutex>& lock) {
    ++idle;
    std::optional<Asker> next;
    while (!ended && !next) {
        const auto is_earlier = [](const auto& a, const auto& b) {
            return std::pair{a.second.is_asked, a.second.due} < std::pair{b.second.is_asked, b.second.due};
        };
        const auto first = std::ranges::min_element(questions, is_earlier);
        if (first == questions.end() || first->second.is_asked) {
            changed.wait(lock);
        } else if (first->second.due <= Clock::now()) {
            next = first->first;
        } else {
            changed.wait_until(lock, Clock::time_point{first->second.due});
        }
    }
    --idle;
    return next;
}

Resolver::Resolver() : Resolver{addresses_of_name, system_retry} {}

Resolver::Resolver(Lookup lookup, std::chrono::milliseconds retry)
    : shared_{std::make_shared<Shared>(std::move(lookup), retry)} {
    // Not at the first question, which may come while the host has no thread to spare.
    const std::lock_guard lock{shared_->mutex};
    shared_->add_thread();
}

Resolver::~Resolver() {
    const std::lock_guard lock{shared_->mutex};
    shared_->ended = true;
    shared_->changed.notify_all();
}

void Resolver::watch(Asker asker, const std::string& host) {
    const std::lock_guard lock{shared_->mutex};
    shared_->questions.try_emplace(asker, Question{host, Clock::now()});
    shared_->changed.notify_all();
}

void Resolver::rest(Asker asker) {
    const std::lock_guard lock{shared_->mutex};
    shared_->questions.erase(asker);
}

std::vector<Resolved> Resolver::take() { return shared_->answers.take(); }

int Resolver::fd() const { return shared_->answers.fd(); }

}  // namespace bellwether::node
