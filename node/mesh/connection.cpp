#include "node/mesh/connection.hpp"

#include <exception>
#include <random>

#include "node/os/clock.hpp"

namespace bellwether::node {
namespace {

// How long a new connection may take before status and log report it.
constexpr std::chrono::seconds time_to_connect{2};
constexpr std::chrono::milliseconds pause_after_overrun{100};

KeyPair copy_of_keys(const KeyPair& keys) {
    return {SecretKey{std::span<const char, key_characters>{keys.secret.z85(), key_characters}}, keys.public_key};
}

Pace pace_of(const Connection::Timing& timing) {
    return {timing.waits.connect, timing.waits.handshake, timing.while_away, timing.while_refused};
}

// None if the host is a name.
std::vector<std::string> addresses_in(const Endpoint& endpoint) {
    const auto address = address_of(endpoint.host);
    return address ? std::vector{*address} : std::vector<std::string>{};
}

}  // namespace

Connection::Connection(zmq::context_t& context, const Purpose& purpose, Peer peer, const KeyPair* own,
                       const Timing& timing, Resolver& resolver, Refusals& refusals)
    : context_{context},
      purpose_{purpose},
      peer_{std::move(peer.name)},
      endpoint_{std::move(peer.endpoint)},
      own_{own == nullptr ? KeyPair{} : copy_of_keys(*own)},
      waits_{timing.waits},
      resolver_{resolver},
      asker_{resolver.new_asker()},
      refusals_{refusals},
      attempts_{clock_now(), std::move(peer.ways), pace_of(timing), std::random_device{}()} {
    attempts_.take_addresses(clock_now(), addresses_in(endpoint_), endpoint_.port);
    follow_attempts();
}

void Connection::watch_with(Poller& poller) {
    poller_ = &poller;
    if (line_) line_->watch_with(poller);
    if (probe_) poller.watch(probe_->fd());
}

void Connection::leave() {
    if (poller_ == nullptr) return;
    if (line_) line_->leave(*poller_);
    if (probe_) poller_->forget(probe_->fd());
    poller_ = nullptr;
}

// A line that has broken stays until keep_deadline(), so that the last words of the peer are read.
bool Connection::observe() {
    if (probe_) {
        if (const auto report = probe_->take_report()) hear(probe_->number(), *report);
        follow_attempts();
    } else if (line_) {
        for (const Report report : line_->take_reports()) hear(line_->number(), report);
        if (line_->is_overrun()) {
            refusals_.report("connections_shut", peer_, "sends more than it was asked for: connection shut");
            begin_anew(clock_now() + pause_after_overrun);
        }
    }
    return std::exchange(broke_, false);
}

void Connection::hear(std::uint64_t attempt, Report report) {
    const bool was_up = is_up();
    const Attempts::Outcome outcome = attempts_.hear(clock_now(), attempt, report);
    // At once, as the next way may hang for longer than a first boot waits (14.6).
    refused_ |= outcome.has_failed_handshake && report == Report::key_refused && misdirection().empty();
    note(outcome);
    broke_ |= was_up && !is_up();
    if (was_up || !is_up()) return;
    if (std::exchange(has_been_up_, true)) refusals_.count("reconnects");
    unresolved_ = false;
}

// A failed handshake is no error while there is another way to try.
void Connection::note(const Attempts::Outcome& outcome) {
    if (!outcome.has_failed_handshake) return;
    if (!outcome.of_address) return refusals_.count("handshakes_failed");
    const Endpoint& address = outcome.of_address->attempt.address;
    const Hindrance why = hindrance_of_handshake(*outcome.of_address, name_of(address));
    report("handshakes_failed", why.text + ", at " + address.str());
    refused_ |= outcome.of_address->is_refusal() && why.fault != protocol::LinkFault::other;  // Not by this host.
}

void Connection::report(std::string_view kind, const std::string& sentence) {
    purpose_.logs_failures ? refusals_.report(kind, peer_, sentence) : refusals_.count(kind);
}

void Connection::keep_deadline(protocol::Time now) {
    note(attempts_.keep_deadline(now));
    follow_attempts();
}

// Afterwards the present attempt is open, and no other.
void Connection::follow_attempts() {
    const std::optional<Attempt>& present = attempts_.present();
    const auto is_present = [&](const auto& open) { return open && present && open->number() == present->number; };
    if (!is_present(line_) && !is_present(probe_)) close();
    while (present && !line_ && !probe_) open(*present);
    watch_name();
}

void Connection::open(const Attempt& attempt) {
    try {
        if (attempt.is_probe) {
            probe_.emplace(attempt);
        } else {
            line_ = std::make_unique<Line>(context_, purpose_, waits_, own_, attempt);
        }
    } catch (const std::exception& error) {  // As when no descriptor is left. The next attempt may have one.
        refusals_.report("handshakes_failed", peer_, std::string{"cannot open a socket: "} + error.what());
        return hear(attempt.number, Report::not_connected);
    }
    if (poller_ != nullptr) watch_with(*poller_);
}

void Connection::close() {
    Poller* const poller = poller_;
    leave();
    poller_ = poller;
    line_.reset();
    probe_.reset();
}

void Connection::watch_name() {
    const bool is_needed = !is_up() && (is_name_watched_ || !address_of(endpoint_.host));
    if (std::exchange(is_name_watched_, is_needed) == is_needed) return;
    is_needed ? resolver_.watch(asker_, endpoint_.host) : resolver_.rest(asker_);
}

void Connection::resolved(const Resolved& answer) {
    if (answer.asker != asker_ || is_up()) return;
    unresolved_ = answer.addresses.empty();
    if (unresolved_) {
        return report("names_unresolved", "the host name " + endpoint_.host + " cannot be resolved; trying again");
    }
    attempts_.take_addresses(clock_now(), answer.addresses, endpoint_.port);
    follow_attempts();
}

void Connection::move_to(const Endpoint& endpoint) {
    if (endpoint == endpoint_) return;
    resolver_.rest(asker_);
    asker_ = resolver_.new_asker();  // An answer that is under way is about the old name.
    endpoint_ = endpoint;
    is_name_watched_ = unresolved_ = false;
    attempts_.move_to(clock_now(), addresses_in(endpoint), endpoint.port);
    follow_attempts();
}

void Connection::change_keys(std::vector<Way> ways, const KeyPair* own) {
    if (own != nullptr) own_ = copy_of_keys(*own);
    attempts_.change_ways(clock_now(), std::move(ways), own != nullptr);
    follow_attempts();
}

void Connection::set_timing(const Timing& timing) {
    waits_ = timing.waits;
    attempts_.set_pace(pace_of(timing));
    if (line_) line_->set_retransmit(waits_.retransmit);
}

void Connection::begin_anew(protocol::Time at) {
    if (line_) line_->drop_unsent_at_end();
    attempts_.begin_anew(clock_now(), at);
    follow_attempts();
}

// The host that has led to this address; empty if it is the former address of the peer.
std::string Connection::name_of(const Endpoint& address) const {
    return attempts_.addresses().is_former(address) ? "" : endpoint_.host;
}

// The endpoint of the configuration, unless that is new and the peer is still at its former one.
std::string Connection::place() const {
    const Endpoint& address = attempts_.addresses().present();
    return (is_up() && attempts_.addresses().is_former(address) ? address : endpoint_).str() +
           std::string{purpose_.label};
}

std::string Connection::misdirection() const {
    const Endpoint& address = attempts_.addresses().present();
    return misdirection_of(name_of(address), address.host);
}

Hindrance Connection::hindrance() const {
    if (is_up() || !attempts_.has_ways()) return {};
    if (unresolved_) {
        return {protocol::LinkFault::unresolved, "the host name " + endpoint_.host + " cannot be resolved"};
    }
    const std::optional<Failure>& failure = attempts_.failure();
    const Endpoint& address = failure ? failure->attempt.address : attempts_.addresses().present();
    if (failure && failure->is_of_handshake()) {
        Hindrance why = hindrance_of_handshake(*failure, name_of(address));
        if (attempts_.addresses().count() > 1) why.text += ", at " + address.str();
        return why;
    }
    if (clock_now() - attempts_.down_since() < time_to_connect) return {};
    const bool is_named = !address_of(endpoint_.host) && !address.host.empty();
    return hindrance_of_reaching(failure, place() + (is_named ? " at " + address.host : ""));
}

}  // namespace bellwether::node
