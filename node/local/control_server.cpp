#include "node/local/control_server.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>
#include <variant>

#include <poll.h>

#include "build_version.hpp"
#include "node/os/clock.hpp"
#include "node/os/thread.hpp"
#include "protocol/local/session_codec.hpp"

namespace bellwether::node {
namespace {

using protocol::ControlReply;

// Each event is a step of the state machine, which delays messages of other nodes. While the loop has so many to do,
// the server reads no more.
constexpr std::size_t most_for_loop = 16;
constexpr int time_for_loop_ms = 1;

constexpr std::size_t most_want_status = 1024;

protocol::Frame status_or_refusal(std::uint64_t request, const protocol::Status& status,
                                  const std::vector<protocol::Counter>& counters) {
    protocol::Frame frame;
    const auto failure =
        try_alone("writing the status", [&] { frame = protocol::encode_status(request, status, counters, version); });
    if (failure) return protocol::encode_reply({.id = request, .reason = "internal", .text = *failure});
    return frame;
}

// These are sent once, and the process waits for them. Without one, its session would lead and do no work, or work on
// after it was asked to stop. The other messages come again, or the process can do without them.
bool is_needed_by_session(const protocol::session::FromNode& message) {
    namespace session = protocol::session;
    return std::holds_alternative<session::Joined>(message) || std::holds_alternative<session::HeldProcess>(message) ||
           std::holds_alternative<session::Granted>(message) || std::holds_alternative<session::Revoke>(message);
}

}  // namespace

ControlServer::ControlServer(zmq::context_t& context, Refusals& refusals, CommandAccess access,
                             const protocol::Setup& setup, protocol::Incarnation incarnation, Mailbox<LocalNews>& loop,
                             SessionRegistry& sessions)
    : incarnation_{incarnation},
      loop_{loop},
      sessions_{sessions},
      socket_{context, refusals, std::move(access)},
      dispatcher_{setup} {}

bool ControlServer::receive() {
    if (loop_.size() >= most_for_loop) {
        (void)::poll(nullptr, 0, time_for_loop_ms);  // What waits in the socket would wake the thread at once.
        return true;
    }
    const bool has_more = socket_.receive();
    socket_.deliver([this](auto&& heard) { std::visit([this](const auto& each) { this->serve(each); }, heard); });
    return has_more;
}

void ControlServer::serve(const ControlSocket::Asked& asked) {
    const Asking asking{asked.caller, asked.request.id};
    if (asked.request.is_brief) return loop_.post(ElectionAsked{asking, asked.request.election});
    if (asked.request.type == "status") {
        if (want_status_.size() >= most_want_status) {
            const ControlReply refusal{
                .id = asking.request, .reason = "limit", .text = "too many clients wait for the status: ask later"};
            return socket_.reply(asking.caller, protocol::encode_reply(refusal));
        }
        want_status_.push_back(asking);
        return ask_for_status();
    }
    if (asked.request.type == "reload") return loop_.post(asking);
    if (asked.request.type == "workers") return loop_.post(WorkersAsked{asking});
    if (asked.request.type == "runs") return loop_.post(RunsAsked{asking, asked.request.election});
    if (asked.request.type == "history")
        return loop_.post(HistoryAsked{asking, asked.request.election, asked.request.term});
    const auto work_above =
        asked.request.is_endless ? sessions_.work_above(asked.pid) : std::vector<protocol::ElectionName>{};
    const auto outcome = dispatcher_.accept(asked.caller, asked.request, work_above);
    if (const auto* refusal = std::get_if<ControlReply>(&outcome)) {
        socket_.reply(asked.caller, protocol::encode_reply(*refusal));
    } else {
        loop_.post(protocol::Event{std::get<protocol::Command>(outcome)});
    }
}

void ControlServer::serve(const ControlSocket::Spoken& spoken) {
    sessions_.hear(clock_now(), {Interface::control, spoken.caller}, spoken.process, spoken.words);
}

// Each incarnation numbers its sessions from 1, so the numbers of another one would name the wrong sessions.
void ControlServer::serve(const ControlSocket::Listed& listed) {
    protocol::session::Bundled bundled;
    if (listed.bundle.incarnation == incarnation_) {
        bundled = sessions_.bundle({Interface::control, listed.caller}, listed.process, listed.bundle.sessions);
    }
    socket_.reply(listed.caller, protocol::session::encode_to_bundle(bundled, incarnation_));
}

void ControlServer::flush() {
    sessions_.flush([this](Caller bundle, const protocol::session::Extensions& extensions) {
        return socket_.send(bundle.connection, protocol::session::encode_to_bundle(extensions, incarnation_));
    });
}

void ControlServer::tell(std::uint64_t caller, const protocol::session::FromNode& message) {
    const protocol::Frame frame = protocol::session::encode(message, incarnation_);
    is_needed_by_session(message) ? socket_.send_needed(caller, frame) : socket_.reply(caller, frame);
}

void ControlServer::perform(const protocol::Answer& answer) {
    if (const auto delivery = dispatcher_.answer(answer)) {
        socket_.reply(delivery->caller, protocol::encode_reply(delivery->reply));
    }
}

// One answer of the loop serves all clients that asked before it was asked.
void ControlServer::ask_for_status() {
    if (!get_status_.empty() || want_status_.empty()) return;
    get_status_ = std::exchange(want_status_, {});
    loop_.post(StatusAsked{Interface::control});
}

void ControlServer::show(const protocol::Status& status, const std::vector<protocol::Counter>& counters) {
    // This thread also sends the deadlines, and a status may have a megabyte. Most clients use the same id.
    std::optional<std::uint64_t> id;
    protocol::Frame frame;
    std::ranges::stable_sort(get_status_, {}, &Asking::request);
    for (const Asking& asking : std::exchange(get_status_, {})) {
        if (std::exchange(id, asking.request) != asking.request)
            frame = status_or_refusal(asking.request, status, counters);
        socket_.reply(asking.caller, frame);
    }
    ask_for_status();
}

}  // namespace bellwether::node
