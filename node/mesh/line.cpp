#include "node/mesh/line.hpp"

#include <cerrno>

#include <sys/socket.h>

#include "node/guard/curve.hpp"
#include "node/guard/read_limit.hpp"

namespace bellwether::node {
namespace {

int events_of(const Attempt& attempt) {
    return ZMQ_EVENT_CONNECTED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED | ZMQ_EVENT_DISCONNECTED | handshake_failures |
           (attempt.repeat_after ? 0 : ZMQ_EVENT_CONNECT_RETRIED);
}

Report report_of(const MonitorEvent& event) {
    switch (event.what) {
        case ZMQ_EVENT_CONNECTED: return Report::connected;
        case ZMQ_EVENT_HANDSHAKE_SUCCEEDED: return Report::shook_hands;
        case ZMQ_EVENT_CONNECT_RETRIED: return Report::not_connected;
        case ZMQ_EVENT_HANDSHAKE_FAILED_AUTH: return Report::key_refused;
        case ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL: return event.value == EPIPE ? Report::hung_up : Report::closed;
        case ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL:
            return event.value == ZMQ_PROTOCOL_ERROR_ZMTP_MECHANISM_MISMATCH ? Report::other_mode : Report::closed;
        default: return Report::closed;
    }
}

}  // namespace

Line::Line(zmq::context_t& context, const Purpose& purpose, const LinkWaits& waits, const KeyPair& own,
           const Attempt& attempt)
    : attempt_{attempt},
      max_unread_{purpose.max_unread},
      retransmit_{waits.retransmit},
      socket_{context, purpose.type},
      monitor_{context, socket_, events_of(attempt)},
      reader_{socket_} {
    purpose.set_options(socket_, waits);
    if (attempt.repeat_after) {  // ZeroMQ adds up to as much again at random.
        const auto half = std::chrono::ceil<std::chrono::milliseconds>(*attempt.repeat_after / 2);
        socket_.set(zmq::sockopt::reconnect_ivl, static_cast<int>(half.count()));
    }
    if (!attempt.way.is_plain()) show_own_key(socket_, own);
    choose_way(socket_, attempt.way);
    connect_tcp(socket_, attempt.address);
}

void Line::watch_with(Poller& poller) {
    poller.watch(reader_.readiness());
    poller.watch(monitor_.readiness());
}

void Line::leave(Poller& poller) {
    poller.forget(reader_.readiness());
    poller.forget(monitor_.readiness());
}

// ZeroMQ reports the end of a connection before it closes the descriptor, and closing takes the limit away. So a limit
// that was set before that report is safe. A later one would pass to the next connection with this descriptor.
std::vector<Report> Line::take_reports() {
    std::vector<Report> reports;
    const int known = fd_;
    read_monitor(reports);
    const int fd = fd_;
    if (fd < 0 || fd == known) return reports;
    retransmit_early(fd, retransmit_);
    if (max_unread_ == 0) return reports;
    watch_own_reads(fd, max_unread_);
    monitor_.readiness().touch();
    read_monitor(reports);
    if (fd_ != fd) forget_reads(fd);
    return reports;
}

void Line::read_monitor(std::vector<Report>& reports) {
    while (const auto event = monitor_.next()) {
        const Report report = reports.emplace_back(report_of(*event));
        if (report != Report::shook_hands) fd_ = report == Report::connected ? static_cast<int>(event->value) : -1;
    }
}

Read Line::read(zmq::message_t& frame) {
    std::size_t count = 0;
    const Read read = reader_.read({&frame, 1}, count);
    if (read != Read::message || max_unread_ == 0) return read;
    const std::size_t size = frame.size() + (attempt_.way.is_plain() ? 0 : encryption_overhead);
    const std::size_t head = size < 256 ? 2 : zmtp_overhead;
    account_for_reads(fd_, static_cast<std::int64_t>(head + size));
    return read;
}

bool Line::send(std::span<const std::byte> frame) {
    reader_.touch();
    return socket_.send(zmq::buffer(frame.data(), frame.size()), zmq::send_flags::dontwait).has_value();
}

void Line::subscribe_again() { socket_.set(zmq::sockopt::subscribe, ""); }

bool Line::is_overrun() const { return max_unread_ != 0 && is_full(fd_); }

void Line::set_retransmit(std::chrono::milliseconds wait) {
    retransmit_ = wait;
    if (fd_ >= 0) retransmit_early(fd_, wait);
}

void Line::drop_unsent_at_end() const {
    constexpr linger not_at_all{.l_onoff = 1, .l_linger = 0};
    if (fd_ >= 0) (void)::setsockopt(fd_, SOL_SOCKET, SO_LINGER, &not_at_all, sizeof not_at_all);
}

void Line::linger_at_end(std::chrono::milliseconds time) {
    const int ms = static_cast<int>(time.count());
    (void)zmq_setsockopt(socket_.handle(), ZMQ_LINGER, &ms, sizeof ms);
}

}  // namespace bellwether::node
