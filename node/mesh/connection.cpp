#include "node/mesh/connection.hpp"

#include <exception>
#include <iterator>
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
    for (Line& each : lines_) each.watch_with(poller);
    if (probe_) poller.watch(probe_->fd());
}

void Connection::leave() {
    if (poller_ == nullptr) return;
    for (Line& each : lines_) each.leave(*poller_);
    if (probe_) poller_->forget(probe_->fd());
    poller_ = nullptr;
}

// A line that has broken stays until keep_deadline(), so that the last words of the peer are read.
bool Connection::observe() {
    for (Line& each : lines_) observe(each);
    if (const auto report = probe_ ? probe_->take_report() : std::nullopt) hear(probe_->number(), *report);
    if (probe_ || (replaced_ && is_up())) follow_attempts();
    if (std::ranges::any_of(lines_, &Line::is_overrun)) {
        refusals_.report("connections_shut", peer_, "sends more than it was asked for: connection shut");
        begin_anew(clock_now() + pause_after_overrun);
    }
    return std::exchange(broke_, false);
}

void Connection::observe(Line& line) {
    for (const Report report : line.take_reports()) {
        hear(line.number(), report);
        const bool must_ask = report == Report::shook_hands && attempts_.silent() && !first_question_.empty();
        if (must_ask) (void)line.send(first_question_);
    }
    if (attempts_.silent() && line.has_message()) hear(line.number(), Report::delivered);
}

void Connection::hear(std::uint64_t attempt, Report report) {
    const auto link = [&] { return is_up() ? attempts_.link().number : 0; };
    const std::uint64_t before = link();
    const bool was_silent = attempts_.silent().has_value();
    const Attempts::Outcome outcome = attempts_.hear(clock_now(), attempt, report);
    // At once, as the next way may hang for longer than a first boot waits (14.6).
    refused_ |= outcome.has_failed_handshake && report == Report::key_refused && misdirection().empty();
    note(outcome);
    if (link() == before) return;
    if (was_silent) lines_.front().drop_unsent_at_end();
    replaced_ |= was_silent;
    broke_ |= !is_up();
    if (!is_up()) return;
    if (std::exchange(has_been_up_, true)) refusals_.count("reconnects");
    awaited_since_ = protocol::never;
    unresolved_ = false;
}

Read Connection::read(zmq::message_t& frame) {
    const Read read = lines_.empty() ? Read::nothing : line()->read(frame);
    if (read == Read::nothing) return read;
    awaited_since_ = protocol::never;
    if (attempts_.silent()) hear(line()->number(), Report::delivered);
    return read;
}

// A failed handshake is no error while there is another way to try, or a link.
void Connection::note(const Attempts::Outcome& outcome) {
    if (!outcome.has_failed_handshake) return;
    if (!outcome.of_address || is_up()) return refusals_.count("handshakes_failed");
    const Endpoint& address = outcome.of_address->attempt.address;
    const Hindrance why = hindrance_of_handshake(*outcome.of_address, name_of(address));
    report("handshakes_failed", words_for_log(why) + ", at " + address.str());
    refused_ |= outcome.of_address->is_refusal() && why.fault != protocol::LinkFault::other;  // Not by this host.
}

void Connection::report(std::string_view kind, const std::string& sentence) {
    purpose_.logs_failures ? refusals_.report(kind, peer_, sentence) : refusals_.count(kind);
}

void Connection::keep_deadline(protocol::Time now) {
    note(attempts_.keep_deadline(now));
    if (waits_.doubt.count() > 0 && awaited_since_ <= now - waits_.doubt) attempts_.doubt(now);
    follow_attempts();
}

// Afterwards the present attempt and the silent link are open, and no other.
void Connection::follow_attempts() {
    const std::optional<Attempt>& present = attempts_.present();
    close_all_but(present ? present->number : 0, attempts_.silent() ? attempts_.silent()->number : 0);
    while (present && !probe_ && !std::ranges::contains(lines_, present->number, &Line::number)) open(*present);
    watch_name();
}

void Connection::open(const Attempt& attempt) {
    try {
        if (attempt.is_probe) {
            probe_.emplace(attempt);
        } else {
            lines_.emplace_back(context_, purpose_, waits_, own_, attempt);
        }
    } catch (const std::exception& error) {  // As when no descriptor is left. The next attempt may have one.
        refusals_.report("handshakes_failed", peer_, std::string{"cannot open a socket: "} + error.what());
        return hear(attempt.number, Report::not_connected);
    }
    if (poller_ != nullptr) probe_ ? poller_->watch(probe_->fd()) : lines_.back().watch_with(*poller_);
}

void Connection::close_all_but(std::uint64_t present, std::uint64_t silent) {
    for (auto each = lines_.begin(); each != lines_.end();) {
        const bool stays = each->number() == present || each->number() == silent;
        if (!stays && poller_ != nullptr) each->leave(*poller_);
        each = stays ? std::next(each) : lines_.erase(each);
    }
    if (!probe_ || probe_->number() == present) return;
    if (poller_ != nullptr) poller_->forget(probe_->fd());
    probe_.reset();
}

// A peer that is silent may have another address by now.
void Connection::watch_name() {
    const bool is_needed = attempts_.is_dialing() && (is_name_watched_ || !address_of(endpoint_.host));
    if (std::exchange(is_name_watched_, is_needed) == is_needed) return;
    is_needed ? resolver_.watch(asker_, endpoint_.host) : resolver_.rest(asker_);
}

void Connection::resolved(const Resolved& answer) {
    if (answer.asker != asker_ || !attempts_.is_dialing()) return;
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
    for (Line& each : lines_) each.set_retransmit(waits_.retransmit);
}

void Connection::begin_anew(protocol::Time at) {
    for (const Line& each : lines_) each.drop_unsent_at_end();
    attempts_.begin_anew(clock_now(), at);
    follow_attempts();
}

// The host that has led to this address; empty if it is the former address of the peer.
std::string Connection::name_of(const Endpoint& address) const {
    return attempts_.addresses().is_former(address) ? "" : endpoint_.host;
}

// The endpoint of the configuration, unless that is new and the peer is still at its former one.
std::string Connection::place() const {
    const bool is_at_former = is_up() && attempts_.addresses().is_former(attempts_.link().address);
    return (is_at_former ? attempts_.link().address : endpoint_).str() + std::string{purpose_.label};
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
