// Inspects what libzmq reads from connections. Rejects greetings that would crash libzmq
// (node/guard/zmtp_greeting.hpp), and stops reading from a connection that exceeds its limit: libzmq keeps everything
// it has read in memory, and takes in all subscriptions that have arrived before it shows the first one.
//
// A connection is identified by its descriptor. Any thread may call these functions, but receive_watched() and
// forget_reads() must not run at the same time for one descriptor, which libzmq ensures.
#pragma once

#include <cerrno>
#include <cstddef>
#include <cstdint>

#include <sys/types.h>

#include "node/os/event_fd.hpp"

namespace bellwether::node {

// Descriptors from this number on are not watched. descriptor_limit.hpp prevents them.
inline constexpr std::size_t max_descriptors = 65'536;

// The error of recv() for a refused greeting. No connection fails with it otherwise, and libzmq reports it to the
// monitor of the socket.
inline constexpr int greeting_refused = EBADMSG;
// Likewise, if the other side has begun to read our greeting, and has hung up before the end of its own. It does that
// if it has another type of socket or another mechanism.
inline constexpr int greeting_rejected = ENOMSG;

struct ReadLimits {
    // The bytes of one connection that nothing accounts for yet. Above this limit the connection is full and nothing is
    // read from it any more. 0 means no limit.
    std::int64_t unaccounted = 0;
    // The bytes of all connections together, without their greetings, since the last reads_are_processed(). At this
    // limit connections wait for the next call. The end of a connection counts as this many bytes. 0 means that they
    // never wait.
    std::int64_t at_once = 0;
};

// Sets the limits of every connection that the listener accepts from now on.
void limit_reads_of_listener(int fd, const ReadLimits& limits);

// Sets the limits of a connection that has none yet.
void limit_reads(int fd, const ReadLimits& limits);

// The connections of this listener are none of libzmq's, and are not watched.
void leave_listener_alone(int fd);

// Begins to watch a connection that `listener` has just accepted.
void watch_reads(int fd, int listener);

// Begins to watch a connection that we have opened, which needs no check of its greeting. The caller must check whether
// it is full.
void watch_own_reads(int fd, std::int64_t unaccounted);

// The number of watched connections whose descriptor is `fd` or higher.
[[nodiscard]] std::size_t watched_from(int fd);

// Accounts for bytes that the connection was expected to send. Pings are accounted for automatically.
void account_for_reads(int fd, std::int64_t bytes);

[[nodiscard]] bool is_full(int fd);

// recv(), but for what the limits and the check of the greeting forbid.
[[nodiscard]] ssize_t receive_watched(int fd, void* to, std::size_t size, int flags);
// The descriptor is about to be closed.
void forget_reads(int fd);

// Makes the next receive_watched() of the connection fail.
void end_reads(int fd);

// An eventfd that is written to whenever a connection becomes full. It is never closed. Several threads may wait for it
// with EPOLLET.
[[nodiscard]] const EventFd& full_event();

// Call this when everything that was read from the waiting connections has been processed.
void reads_are_processed();

// An eventfd that is readable while a connection waits for reads_are_processed(). It is never closed.
[[nodiscard]] const EventFd& waiting_event();

// While crowded, connections with an `at_once` limit are full much sooner, which ends those that have sent most.
void set_crowded(bool crowded);

}  // namespace bellwether::node
