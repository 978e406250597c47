#include "tools/observer/observer.hpp"

#include <cerrno>
#include <ostream>
#include <span>
#include <stdexcept>
#include <utility>

#include "client/clock.hpp"
#include "client/locate.hpp"
#include "client/uninterrupted.hpp"
#include "protocol/base/run_directory.hpp"
#include "protocol/local/local_codec.hpp"

namespace bellwether::chaos {

using protocol::Time;
using std::chrono::milliseconds;

namespace {

// How often the observer checks its own clock, whether announcements arrive or not.
constexpr milliseconds round_length{1};
// Measurements from a round that took longer than this are marked as unreliable.
constexpr milliseconds late_round{5};
constexpr milliseconds look_interval{200};
// With a queue that does not get empty for so long, the times of announcements and marks would mean nothing. A pause of
// the observer takes time, too, but leaves few announcements to read.
constexpr std::chrono::seconds longest_backlog{5};
constexpr std::size_t least_backlog = 2000;

void record_announcement(std::ostream& record, std::span<const std::byte> frame, Time received) {
    auto json = protocol::to_json(frame);
    if (!json || !json->ends_with('}')) return;
    json->pop_back();
    record << *json << ",\"received_ns\":" << protocol::ns_of(received) << "}\n";
}

void record_mark(std::ostream& record, const Mark& mark) {
    record << "{\"mark\":\"" << mark.verb << "\",\"node\":\"" << mark.node
           << "\",\"received_ns\":" << protocol::ns_of(mark.at) << "}\n";
}

}  // namespace

Observer::Observer(std::vector<std::filesystem::path> bases, std::ostream* record)
    : bases_{std::move(bases)}, record_{record}, socket_{context_, zmq::socket_type::sub}, last_round_{client::now()} {
    socket_.set(zmq::sockopt::linger, 0);
    // No limit, because dropped messages would be missing in the history. The queue is emptied every millisecond.
    socket_.set(zmq::sockopt::rcvhwm, 0);
    socket_.set(zmq::sockopt::reconnect_ivl, 10);
    socket_.set(zmq::sockopt::subscribe, "leader/");
    look_for_nodes(last_round_);
}

std::vector<std::string> Observer::names() const {
    std::vector<std::string> names;
    names.reserve(connected_.size());
    for (const auto& run_dir : connected_) names.push_back(run_dir.filename().string());
    return names;
}

bool Observer::round(Time deadline, MarkSource& marks) {
    zmq::pollitem_t item{socket_.handle(), 0, ZMQ_POLLIN, 0};
    try {
        zmq::poll(&item, 1, round_length);
    } catch (const zmq::error_t& error) {
        if (error.num() != EINTR) throw;
    }
    const Time now = client::now();
    note_lateness(now);
    hear();
    take_marks(marks);
    look_for_nodes(now);
    return now < deadline;
}

void Observer::note_lateness(Time now) {
    if (now - last_round_ > late_round) history_.late(last_round_, now);
    last_round_ = now;
}

void Observer::look_for_nodes(Time now) {
    if (now < next_look_) return;
    next_look_ = now + look_interval;
    for (const auto& base : bases_) {
        for (const auto& run_dir : client::nodes_below(base)) {
            // One connect() is enough: ZeroMQ reconnects to the same path after each restart.
            if (!connected_.insert(run_dir).second) continue;
            client::uninterrupted([&] { socket_.connect("ipc://" + (run_dir / protocol::leader_socket).string()); });
        }
    }
}

void Observer::hear() {
    zmq::message_t part;
    for (std::size_t count = 0; client::receive_part(socket_, part); ++count) {
        while (part.more() && client::receive_part(socket_, part)) {
        }
        const Time received = client::now();
        if (count > least_backlog && received - last_round_ > longest_backlog) {
            throw std::runtime_error{"this host is too slow to hear all announcements: use fewer shards or nodes"};
        }
        const std::span frame{static_cast<const std::byte*>(part.data()), part.size()};
        const auto announcement = protocol::decode_announcement(frame);
        if (!announcement) {
            ++refused_;
            continue;
        }
        history_.hear(received, *announcement);
        if (record_ != nullptr) record_announcement(*record_, frame, received);
    }
}

void Observer::take_marks(MarkSource& marks) {
    while (const auto line = marks.next()) {
        const auto before = history_.marks().size();
        history_.mark(client::now(), *line);
        next_look_ = {};  // A host that joins may lead at once.
        if (record_ != nullptr && history_.marks().size() > before) record_mark(*record_, history_.marks().back());
    }
}

}  // namespace bellwether::chaos
