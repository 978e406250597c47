// A session with a thread of its own, for programs without an event loop.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <thread>

#include <zmq.hpp>

#include "client/bell.hpp"
#include "client/session.hpp"

namespace bellwether::client {

// Any thread may call guard(), revoked() and resign(), also from the callback.
class BackgroundSession {
public:
    // Runs in the session's thread, for one event after another. Leadership is not extended while it runs, so it should
    // only pass the event on. It must not throw.
    //
    // That thread blocks all signals. A thread or child process that the callback starts inherits the mask, also
    // through exec() and system(), and would not get SIGTERM. So a child needs these lines between fork() and exec():
    //
    //     sigset_t none;
    //     sigemptyset(&none);
    //     sigprocmask(SIG_SETMASK, &none, nullptr);
    using Callback = std::function<void(const SessionEvent&)>;

    // Throws what the constructor of Session throws.
    BackgroundSession(const std::filesystem::path& run_dir, protocol::session::Campaign campaign, Callback callback);
    ~BackgroundSession();  // Resigns, and waits for a callback that is running.
    BackgroundSession(const BackgroundSession&) = delete;
    BackgroundSession& operator=(const BackgroundSession&) = delete;

    [[nodiscard]] Guard guard() const { return guard_; }

    // Like Session::revoked(), but done a little later, by the session's thread. Has no effect if the session holds
    // another token by then.
    void revoked(protocol::Token token);
    // Like Session::resign(), but done a little later, by the session's thread.
    void resign() { ask(resign_); }

private:
    void ask(std::atomic<bool>& wish);
    void attend();

    zmq::context_t context_;
    Session session_;
    Guard guard_;
    Callback callback_;
    std::atomic<std::uint64_t> revoked_{0};  // The highest token that was given up; tokens only increase.
    std::atomic<bool> resign_{false};
    std::atomic<bool> done_{false};
    Bell bell_;
    std::thread thread_;
};

}  // namespace bellwether::client
