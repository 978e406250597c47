#include "protocol/core/lock_waits.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <ranges>
#include <set>
#include <tuple>
#include <utility>

#include "protocol/base/wording.hpp"
#include "protocol/workers/reception.hpp"

namespace bellwether::protocol {

namespace {

constexpr Duration long_wait = 5s;  // Most calls have their lock sooner, and cost the other hosts nothing.
constexpr Duration lasting_circle = 30s;  // Until then it may well end by itself.
constexpr Duration time_between_looks = 250ms;

const Holder* holder_of(const ElectionName& name, const Host& host, const LockWaits::Elections& elections) {
    const auto found = elections.find(name);
    if (found == elections.end() || !found->second.runs_job()) return nullptr;
    const Holder* holder = found->second.sessions().holder();
    return host.now < holder->valid_until ? holder : nullptr;
}

const Holder* holder_of(const OuterLock& outer, const Host& host, const LockWaits::Elections& elections) {
    const Holder* holder = holder_of(outer.name, host, elections);
    return holder != nullptr && holder->token == outer.token ? holder : nullptr;
}

// The heartbeat was sent before it arrived, and after the message of this node that it echoes.
void add_heard(const Peer& peer, const std::string& name, const Host& host, std::vector<KnownWait>& waits) {
    if (peer.last.lock_waits.empty() || !peer.is_last_believed()) return;
    const Ack* ack = ack_for(host.self, peer.last);
    const Params& params = host.params();
    for (const LockWait& wait : peer.last.lock_waits) {
        const bool is_dated = ack != nullptr && wait.seen_ms * 1ms < max_hold;
        waits.push_back(
            {.held = wait.held,
             .wanted = wait.wanted,
             .is_endless = wait.is_endless,
             .host = wait.host.empty() ? name : wait.host,
             .pid = wait.pid,
             .since = peer.received_at - params.counted(wait.since_ms * 1ms),
             .seen_at = is_dated ? at_ns(ack->heard.value) - params.outlasting(wait.seen_ms * 1ms) : long_ago});
    }
}

auto identity_of(const KnownWait& wait) {
    return std::tie(wait.held, wait.wanted, wait.is_endless, wait.host, wait.pid, wait.call);
}

// Several voters may tell of the same wait, and the newest word stays. Of its own holders, this host knows best.
void sort_out(std::vector<KnownWait>& waits, const Host& host, const LockWaits::Elections& elections) {
    std::erase_if(waits, [&](const KnownWait& wait) {
        return wait.call == SessionId{} && holder_of(wait.held, host, elections) != nullptr;
    });
    std::ranges::sort(waits, [](const KnownWait& a, const KnownWait& b) {
        return identity_of(a) != identity_of(b) ? identity_of(a) < identity_of(b) : a.seen_at > b.seen_at;
    });
    const auto repeated = std::ranges::unique(waits, {}, identity_of);
    waits.erase(repeated.begin(), repeated.end());
}

// If not all fit into a heartbeat, they take turns. A wait goes first once another holder is known to wait for its
// lock, so a circle that has shown one of its waits soon shows all.
void keep_what_fits(std::vector<KnownWait>& waits, const std::vector<KnownWait>& known, const Host& host) {
    if (waits.size() <= max_lock_waits) return;
    const auto wanted = known | std::views::transform(&KnownWait::wanted) | std::ranges::to<std::set>();
    const auto turn = host.now.time_since_epoch() / std::max<Duration>(2s, 4 * host.params().heartbeat);
    std::ranges::rotate(waits, waits.begin() + turn * static_cast<std::ptrdiff_t>(max_lock_waits) % std::ssize(waits));
    std::ranges::stable_partition(waits, [&](const KnownWait& wait) { return wanted.contains(wait.held); });
    waits.resize(max_lock_waits);
}

// Whole circles stand together, and those that cannot end come first.
std::vector<KnownWait> waits_in_circles(const std::vector<KnownWait>& known) {
    std::vector<KnownWait> found;
    std::set<const KnownWait*> taken;
    for (const bool is_certain : {true, false}) {
        for (const KnownWait& first : known) {
            if (found.size() == max_lock_waits) return found;
            for (const KnownWait* wait : is_certain ? deadlock_of(first, known) : circle_of(first, known)) {
                if (found.size() < max_lock_waits && taken.insert(wait).second) found.push_back(*wait);
            }
        }
    }
    return found;
}

std::vector<LockWait> on_the_wire(const std::vector<KnownWait>& waits, Time now) {
    const auto age_of = [&](Time time) {
        return static_cast<std::uint32_t>((now - std::max(time, now - max_hold)) / 1ms);
    };
    std::vector<LockWait> told;
    told.reserve(waits.size());
    for (const KnownWait& wait : waits) {
        told.push_back({.held = wait.held,
                        .wanted = wait.wanted,
                        .is_endless = wait.is_endless,
                        .host = wait.call == SessionId{} ? wait.host : "",
                        .pid = wait.pid,
                        .since_ms = age_of(wait.since),
                        .seen_ms = age_of(wait.seen_at)});
    }
    return told;
}

}  // namespace

void LockWaits::note_call(Time now, SessionId session, const SessionJoin& wish) {
    if (!wish.is_inner && wish.lock_call.around.empty()) return;
    calls_[session] = {.wanted = wish.election, .said = wish.lock_call, .pid = wish.pid, .since = now};
    next_look_ = std::min(next_look_, now + long_wait);
}

void LockWaits::hear(Time now, const Heartbeat& heartbeat) {
    if (!heartbeat.lock_waits.empty())
        next_look_ = std::min(next_look_, std::max(now, looked_at_ + time_between_looks));
}

std::vector<LockWaits::Word> LockWaits::look(Host& host, const Elections& elections) {
    std::erase_if(calls_, [&](const auto& entry) {
        const auto& [session, call] = entry;
        return !host.sessions.contains(session) || elections.at(call.wanted).token_of_session(session) != Token{};
    });
    std::vector<KnownWait> told = own_waits(host, elections);
    if (host.reception != nullptr) {
        for (const auto& [id, life] : host.reception->lives()) {
            if (!life.is_silent) add_heard(life.peer, life.name, host, told);
        }
    }
    sort_out(told, host, elections);
    std::vector<KnownWait> known = told;
    for (const auto& [id, peer] : host.liveness.peers()) {
        if (!peer.is_silent(host.now)) add_heard(peer, host.name_of(id), host, known);
    }
    sort_out(known, host, elections);

    keep_what_fits(told, known, host);
    if (!std::ranges::equal(told, told_, {}, identity_of, identity_of)) host.publish_within({});
    told_ = std::move(told);
    if (host.reception != nullptr) in_circles_ = waits_in_circles(known);
    paused_wait_.clear();
    for (const auto& [session, call] : calls_) {
        if (paused_wait_.empty()) paused_wait_ = words_for_pause(call, host, elections);
    }
    plan_next_look(host.now, !known.empty());
    return judge(host.now, known);
}

// A daemon that has stood still may not have read yet that a call has ended.
std::vector<KnownWait> LockWaits::own_waits(const Host& host, const Elections& elections) const {
    std::vector<KnownWait> waits;
    for (const auto& [session, call] : calls_) {
        const Time since = std::max(call.since, host.awake_since);
        if (host.now < since + long_wait) continue;
        for (const OuterLock& outer : call.said.around) {
            const Holder* holder = holder_of(outer, host, elections);
            if (holder == nullptr) continue;
            waits.push_back({.held = outer.name,
                             .wanted = call.wanted,
                             .is_endless = outer.is_blocked && call.said.is_endless,
                             .host = host.setup.own().name,
                             .pid = holder->session.pid,
                             .since = since,
                             .seen_at = host.now,
                             .call = session});
        }
    }
    return waits;
}

// A session may say that it is inside a lock, and not in which one. Then the older locks of its process are named.
std::string LockWaits::words_for_pause(const Call& call, const Host& host, const Elections& elections) {
    if (host.now < call.since + long_wait || !elections.at(call.wanted).is_paused()) return "";
    std::vector<std::string> held;
    for (const OuterLock& outer : call.said.around) {
        if (holder_of(outer, host, elections) != nullptr) held.push_back('"' + outer.name.str() + '"');
    }
    if (call.said.around.empty()) {
        for (const auto& [name, election] : elections) {
            const Holder* holder = holder_of(name, host, elections);
            if (holder != nullptr && holder->session.pid == call.pid && holder->granted_at <= call.since)
                held.push_back('"' + name.str() + '"');
        }
    }
    if (held.empty()) return "";
    return process_text(call.pid) + " holds " + joined(held) + ", and waits for \"" + call.wanted.str() +
           "\", which is paused until `bellwether resume " + call.wanted.str() + '`';
}

std::vector<LockWaits::Word> LockWaits::judge(Time now, const std::vector<KnownWait>& known) {
    std::vector<Word> words;
    std::map<SessionId, std::string> named;
    std::set<const KnownWait*> in_named_circle;
    circles_.clear();
    for (const KnownWait& first : known) {
        if (const Circle circle = calls_.contains(first.call) ? deadlock_of(first, known) : Circle{}; !circle.empty()) {
            const std::string text = "this call is in a deadlock: " + protocol::text(for_people(circle));
            words.push_back(
                {.call = first.call, .text = text + ". To avoid that, " + rule_against_deadlocks, .is_refusal = true});
            calls_.erase(first.call);
            continue;
        }
        const Circle circle =
            in_named_circle.contains(&first) ? Circle{} : circle_of(first, known, now - lasting_circle);
        if (circle.empty()) continue;
        in_named_circle.insert_range(circle);
        circles_.push_back(for_people(circle));
        for (const KnownWait* wait : circle)
            named.try_emplace(wait->call, "this call may be in a deadlock: " + text(circles_.back()));
    }
    for (auto& [session, call] : calls_) {
        const std::string& circle = named[session];
        if (std::exchange(call.circle, circle) != circle) words.push_back({.call = session, .text = circle});
    }
    return words;
}

void LockWaits::plan_next_look(Time now, bool knows_waits) {
    looked_at_ = now;
    Time due = knows_waits ? now : never;
    for (const auto& [session, call] : calls_) due = std::min(due, call.since + long_wait);
    next_look_ = std::max(due, now + time_between_looks);
}

std::vector<LockWait> LockWaits::told(Time now) const { return on_the_wire(told_, now); }

std::vector<LockWait> LockWaits::told_to_workers(Time now) const { return on_the_wire(in_circles_, now); }

}  // namespace bellwether::protocol
