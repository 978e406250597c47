// The one thread that attends the sessions of all calls of a process. It runs no code of the program, and never waits
// for the daemon, so no work can silence another session.
#pragma once

#include <unistd.h>

#include <memory>
#include <mutex>
#include <unordered_map>

#include <zmq.hpp>

#include "client/poller.hpp"

namespace bellwether::calls {

class Guest;

// It is never destroyed, so a call may go on beside exit().
class Keeper {
public:
    // A child of fork() gets a new one. Throws std::system_error if no descriptor or thread is left.
    [[nodiscard]] static Keeper& of_process();

    // False in a child of fork(), where the mutex may be locked for good.
    [[nodiscard]] bool is_ours() const { return ::getpid() == pid_; }

    // It protects all guests, their sessions, and the state of all calls.
    [[nodiscard]] std::mutex& mutex() { return mutex_; }
    [[nodiscard]] zmq::context_t& context() { return context_; }

private:
    friend class Guest;

    Keeper();
    [[noreturn]] void run();

    const pid_t pid_ = ::getpid();
    std::mutex mutex_;
    zmq::context_t context_;
    std::shared_ptr<client::Poller> poller_ = std::make_shared<client::Poller>();
    std::unordered_map<client::Poller::Key, Guest*> guests_;
    client::Poller::Key last_key_{};
    bool has_thread_{};
};

// The keeper calls attend() when an alarm of the guest is due. Make and destroy a guest under the mutex.
class Guest {
public:
    Guest(const Guest&) = delete;
    Guest& operator=(const Guest&) = delete;
    virtual ~Guest() { keeper_.guests_.erase(key_); }

protected:
    explicit Guest(Keeper& keeper);

    [[nodiscard]] Keeper& keeper() const { return keeper_; }
    [[nodiscard]] client::Alarm& alarm() { return alarm_; }
    [[nodiscard]] std::unique_ptr<client::Alarm> further_alarm() const;

private:
    friend class Keeper;

    // If it throws, as for lack of memory, it is called again after a moment.
    virtual void attend() = 0;

    Keeper& keeper_;
    const client::Poller::Key key_;
    client::Alarm alarm_;
};

}  // namespace bellwether::calls
