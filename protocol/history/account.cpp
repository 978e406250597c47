#include "protocol/history/account.hpp"

#include <algorithm>

#include "protocol/base/params.hpp"
#include "protocol/base/wording.hpp"
#include "protocol/msgpack/msgpack_reader.hpp"
#include "protocol/msgpack/msgpack_writer.hpp"

namespace bellwether::protocol {

namespace {

constexpr std::size_t depth = 4;  // The accounts, one of them, its ballots, one of them.
constexpr std::size_t most_accounts = 4096;
constexpr std::size_t longest_name = max_worker_name + 5;  // With its suffix.
constexpr std::uint64_t max_span = std::uint64_t{1} << 62U;

// Missing is 0, and a duration one more than it has nanoseconds.
std::uint64_t number_of(const std::optional<Duration>& duration) {
    return duration ? static_cast<std::uint64_t>(std::max(*duration, Duration{}).count()) + 1 : 0;
}

std::optional<Duration> read_span(MsgpackReader& in) {
    const std::uint64_t number = in.number(max_span);
    return number == 0 ? std::nullopt : std::optional{Duration{static_cast<std::int64_t>(number - 1)}};
}

template <class Enum>
Enum read_word(MsgpackReader& in, std::uint8_t count, Enum otherwise) {
    const std::uint64_t number = in.number(UINT8_MAX);
    return number < count ? static_cast<Enum>(number) : otherwise;
}

NodeId read_node(MsgpackReader& in) { return {static_cast<std::uint16_t>(in.number(UINT16_MAX))}; }

Cause read_cause(MsgpackReader& in) { return read_word(in, cause_count, Cause::unknown); }

void put(Packer& out, const Account& account) {
    using protocol::put;
    const auto code = [&](auto word) { put(out, static_cast<std::uint8_t>(word)); };
    const bool has_worker = !account.previous_worker.empty() || !account.leader_worker.empty();
    out.pack_array(!account.relayed.empty() ? 28 : has_worker ? 27 : 25);
    put(out, account.election);
    put(out, account.previous);
    put(out, account.previous_term);
    put(out, account.leader);
    put(out, account.token);
    put(out, account.unix_ms);
    code(account.reason);
    code(account.cause);
    code(account.own);
    put(out, number_of(account.own_span));
    put(out, cut(account.own_text, max_own_text));
    out.pack_array(static_cast<std::uint32_t>(account.absent.size()));
    for (const Account::Absence& absence : account.absent) {
        out.pack_array(2);
        put(out, absence.node);
        code(absence.cause);
    }
    for (const auto& span : {account.gap, account.detection, account.vote}) put(out, number_of(span));
    out.pack_array(static_cast<std::uint32_t>(account.ballots.size()));
    for (const Account::Ballot& ballot : account.ballots) {
        out.pack_array(ballot.worker.empty() ? 5 : 6);
        put(out, ballot.voter);
        put(out, ballot.candidate);
        put(out, ballot.term);
        code(ballot.verdict);
        put(out, number_of(ballot.after));
        if (!ballot.worker.empty()) put(out, ballot.worker);
    }
    put(out, account.lost_ms);
    code(account.session_end);
    put(out, number_of(account.session_silence));
    put(out, account.exit_status);
    put(out, account.process_died);
    code(account.failure);
    put(out, account.shards);
    put(out, number_of(account.killed_after));
    code(account.overrun);
    if (!has_worker && account.relayed.empty()) return;
    put(out, account.previous_worker);
    put(out, account.leader_worker);
    if (account.relayed.empty()) return;
    out.pack_array(static_cast<std::uint32_t>(account.relayed.size()));
    for (const Account::Relayed& relayed : account.relayed) {
        out.pack_array(3);
        put(out, relayed.node);
        put(out, relayed.name);
        put(out, std::span{relayed.bytes});
    }
}

void read(MsgpackReader& in, Account& account) {
    in.array([&] {
        const auto election = ElectionName::parse(in.text(ElectionName::max_size));
        if (!election) in.fail(DecodeError::out_of_range);
        account.election = election.value_or(ElectionName{});
        account.previous = read_node(in);
        account.previous_term = {in.number(max_term.value)};
        account.leader = read_node(in);
        account.token = {in.number(token_of(max_term, max_holder).value)};
        account.unix_ms = in.number(max_span);
        account.reason = read_word(in, reason_count, Reason::unknown);
        account.cause = read_cause(in);
        account.own = read_cause(in);
        account.own_span = read_span(in).value_or(Duration{});
        account.own_text = in.text(max_own_text);
        in.list(account.absent, max_nodes, [&](Account::Absence& absence) {
            in.array([&] {
                absence.node = read_node(in);
                absence.cause = read_cause(in);
            });
        });
        account.gap = read_span(in);
        account.detection = read_span(in);
        account.vote = read_span(in);
        in.list(account.ballots, max_ballots, [&](Account::Ballot& ballot) {
            in.array([&] {
                ballot.voter = read_node(in);
                ballot.candidate = read_node(in);
                ballot.term = {in.number(max_term.value)};
                ballot.verdict = read_word(in, verdict_count, Verdict::limit);
                ballot.after = read_span(in);
                if (in.has_more()) ballot.worker = in.text(longest_name);
            });
        });
        if (in.has_more()) account.lost_ms = in.number(max_span);
        if (in.has_more()) account.session_end = read_cause(in);
        if (in.has_more()) account.session_silence = read_span(in);
        if (in.has_more()) account.exit_status = static_cast<std::uint8_t>(in.number(UINT8_MAX));
        if (in.has_more()) account.process_died = in.boolean();
        if (in.has_more()) account.failure = read_word(in, 4, session::Failure::none);
        if (in.has_more()) account.shards = static_cast<std::uint16_t>(in.number(UINT16_MAX));
        if (in.has_more()) account.killed_after = read_span(in).value_or(Duration{});
        if (in.has_more()) account.overrun = read_word(in, 3, Overrun::killed);
        if (in.has_more()) account.previous_worker = in.text(longest_name);
        if (in.has_more()) account.leader_worker = in.text(longest_name);
        if (!in.has_more()) return;
        in.list(account.relayed, max_relayed, [&](Account::Relayed& relayed) {
            in.array([&] {
                relayed.node = read_node(in);
                relayed.name = in.text(longest_name);
                const auto bytes = in.binary(max_relayed_bytes);
                const auto* first = reinterpret_cast<const std::uint8_t*>(bytes.data());
                relayed.bytes.assign(first, first + bytes.size());
            });
        });
    });
}

}  // namespace

AccountBytes encode(std::span<const Account> accounts) {
    std::vector<std::byte> frame;
    FrameStream stream{frame};
    Packer out{stream};
    out.pack_array(static_cast<std::uint32_t>(accounts.size()));
    for (const Account& account : accounts) put(out, account);
    const auto* first = reinterpret_cast<const std::uint8_t*>(frame.data());
    return {first, first + frame.size()};
}

std::optional<std::vector<Account>> decode_accounts(std::span<const std::uint8_t> bytes) {
    MsgpackReader in{std::as_bytes(bytes), depth};
    std::vector<Account> accounts;
    in.list(accounts, most_accounts, [&](Account& account) { read(in, account); });
    return in.ok() && in.at_end() ? std::optional{std::move(accounts)} : std::nullopt;
}

}  // namespace bellwether::protocol
