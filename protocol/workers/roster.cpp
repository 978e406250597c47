#include "protocol/workers/roster.hpp"

#include <algorithm>
#include <ranges>
#include <set>

#include "protocol/msgpack/metadata.hpp"
#include "protocol/msgpack/msgpack_reader.hpp"
#include "protocol/msgpack/msgpack_writer.hpp"

namespace bellwether::protocol {

namespace {

constexpr std::uint8_t question_type = 14;
constexpr std::uint8_t roster_type = 15;
constexpr std::size_t roster_depth = 6;  // The priorities of an election are at level 5.
constexpr std::size_t max_roster_keys = 16;
constexpr std::size_t max_host_bytes = 255;
constexpr std::size_t z85_key_size = 40;
constexpr Duration longest_overdue = std::chrono::days{1000};

template <class... Fields>
void put_fields(Packer& out, const Fields&... fields) {
    (put(out, fields), ...);
}

std::uint64_t nanoseconds(Duration duration) { return static_cast<std::uint64_t>(duration.count()); }

void begin_list(Packer& out, std::size_t size) { out.pack_array(static_cast<std::uint32_t>(size)); }

void write_table(Packer& out, const ElectionName& name, const ElectionSettings& table) {
    out.pack_array(9);
    put_fields(out, name, table.candidate == Candidacy::session, table.preempt, nanoseconds(table.preempt_delay),
               nanoseconds(table.handover_timeout), table.timeout_follows_grace, table.required,
               nanoseconds(table.overdue_after));
    begin_list(out, table.priorities.size());
    for (const auto& [id, priority] : table.priorities) {
        out.pack_array(2);
        put_fields(out, id, priority);
    }
}

void write_voter(Packer& out, const RosterVoter& voter) {
    out.pack_array(7);
    put_fields(out, voter.id, std::string_view{voter.name}, voter.priority, std::string_view{voter.host}, voter.port);
    begin_list(out, voter.public_keys.size());
    for (const std::string_view key : voter.public_keys) put(out, key);
    put(out, std::span{voter.metadata});
}

std::vector<std::byte> content_of(const Roster& roster) {
    std::vector<std::byte> content;
    FrameStream stream{content};
    Packer out{stream};
    const Params& params = roster.params;
    out.pack_array(7);
    put_fields(out, std::string_view{roster.cluster}, roster.config_hash);
    out.pack_array(5);
    put_fields(out, nanoseconds(params.heartbeat), nanoseconds(params.lease), nanoseconds(params.campaign_timeout),
               params.clock_drift_ppm, params.timeout_follows_network);
    put(out, nanoseconds(roster.session_timeout));
    write_table(out, ElectionName{}, roster.dynamic);
    begin_list(out, roster.elections.size());
    for (const auto& [name, table] : roster.elections) write_table(out, name, table);
    begin_list(out, roster.voters.size());
    for (const RosterVoter& voter : roster.voters) write_voter(out, voter);
    return content;
}

RosterDigest digest_of(std::span<const std::byte> content) {
    return {fingerprint({reinterpret_cast<const char*>(content.data()), content.size()}) | 1U};
}

void require(MsgpackReader& in, bool holds) {
    if (!holds) in.fail(DecodeError::out_of_range);
}

Duration read_duration(MsgpackReader& in, Duration least, Duration most) {
    const Duration duration{static_cast<std::int64_t>(in.number(nanoseconds(most)))};
    require(in, duration >= least);
    return duration;
}

NodeId read_voter_id(MsgpackReader& in) {
    const NodeId id{static_cast<std::uint16_t>(in.number(worker_id.value - 1))};
    require(in, id != nobody);
    return id;
}

Priority read_priority(MsgpackReader& in) { return {static_cast<std::uint16_t>(in.number(max_priority))}; }

// Clusters, nodes and elections have names of the same characters.
ElectionName read_name(MsgpackReader& in) {
    const auto name = ElectionName::parse(in.text(ElectionName::max_size));
    require(in, name.has_value());
    return name.value_or(ElectionName{});
}

bool is_host(std::string_view host) {
    constexpr std::string_view allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.:%_-";
    return host.find_first_not_of(allowed) == std::string_view::npos;
}

// Each five digits must fit four bytes, or ZeroMQ refuses the key.
bool is_z85_key(std::string_view key) {
    constexpr std::string_view digits =
        "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";
    if (key.size() != z85_key_size || key.find_first_not_of(digits) != std::string_view::npos) return false;
    for (; !key.empty(); key.remove_prefix(5)) {
        std::uint64_t value = 0;
        for (const char digit : key.substr(0, 5)) value = value * digits.size() + digits.find(digit);
        if (value > UINT32_MAX) return false;
    }
    return true;
}

void read_params(MsgpackReader& in, Params& params) {
    in.array([&] {
        params.heartbeat = read_duration(in, {}, max_lease);
        params.lease = read_duration(in, {}, max_lease);
        params.campaign_timeout = read_duration(in, {}, max_lease);
        params.clock_drift_ppm = static_cast<std::uint32_t>(in.number(UINT32_MAX));
        params.timeout_follows_network = in.boolean();
    });
    require(in, params.validate().empty());
}

void read_table(MsgpackReader& in, ElectionName& name, ElectionSettings& table) {
    std::vector<std::pair<NodeId, Priority>> priorities;
    in.array([&] {
        name = read_name(in);
        table.candidate = in.boolean() ? Candidacy::session : Candidacy::node;
        table.preempt = in.boolean();
        table.preempt_delay = read_duration(in, {}, max_hold);
        table.handover_timeout = read_duration(in, 1ms, max_hold);
        table.timeout_follows_grace = in.boolean();
        table.required = in.boolean();
        table.overdue_after = read_duration(in, {}, longest_overdue);
        in.list(priorities, max_nodes,
                [&](auto& of_node) { in.array([&] { of_node = {read_voter_id(in), read_priority(in)}; }); });
    });
    table.priorities = {std::from_range, priorities};
}

void read_voter(MsgpackReader& in, RosterVoter& voter) {
    in.array([&] {
        voter.id = read_voter_id(in);
        voter.name = read_name(in).str();
        voter.priority = read_priority(in);
        voter.host = in.text(max_host_bytes);
        voter.port = static_cast<std::uint16_t>(in.number(UINT16_MAX));
        require(in, is_host(voter.host) && voter.host.empty() == (voter.port == 0));
        in.list(voter.public_keys, max_roster_keys, [&](std::string& key) {
            key = in.text(z85_key_size);
            require(in, is_z85_key(key));
        });
        const auto metadata = in.binary(max_metadata);
        require(in, is_metadata(metadata));
        const auto* first = reinterpret_cast<const std::uint8_t*>(metadata.data());
        voter.metadata.assign(first, first + metadata.size());
    });
}

bool has_each_once(const Roster& roster) {
    const auto names = roster.elections | std::views::keys | std::ranges::to<std::set>();
    const auto is_not_before = [](const RosterVoter& a, const RosterVoter& b) { return a.id >= b.id; };
    return names.size() == roster.elections.size() &&
           std::ranges::adjacent_find(roster.voters, is_not_before) == roster.voters.end();
}

DecodeError read_content(std::span<const std::byte> content, Roster& roster) {
    MsgpackReader in{content, roster_depth};
    in.array([&] {
        roster.cluster = read_name(in).str();
        roster.config_hash = in.number(UINT64_MAX);
        read_params(in, roster.params);
        roster.session_timeout = read_duration(in, 2s, max_hold);
        ElectionName unused;
        read_table(in, unused, roster.dynamic);
        in.list(roster.elections, max_elections, [&](auto& each) { read_table(in, each.first, each.second); });
        in.list(roster.voters, max_nodes, [&](RosterVoter& voter) { read_voter(in, voter); });
    });
    if (!in.at_end()) in.fail(DecodeError::trailing);
    require(in, !roster.elections.empty() && roster.elections.front().first == ElectionName{});
    require(in, !roster.voters.empty() && has_each_once(roster));
    return in.error();
}

// Reads the frame of this type, whatever its cluster.
template <class ReadFields>
DecodeError read_frame(std::span<const std::byte> frame, std::uint8_t type, const ReadFields& read_fields) {
    MsgpackReader in{frame, roster_depth};
    in.array([&] {
        if (in.number(UINT64_MAX) != wire_version) in.fail(DecodeError::version);
        if (in.number(UINT64_MAX) != type) in.fail(DecodeError::type);
        (void)in.number(UINT64_MAX);
        read_fields(in);
    });
    if (!in.at_end()) in.fail(DecodeError::trailing);
    return in.error();
}

}  // namespace

void write_question(std::string_view cluster, const RosterQuestion& question, std::vector<std::byte>& frame) {
    frame.clear();
    FrameStream stream{frame};
    Packer out{stream};
    out.pack_array(5);
    put_fields(out, wire_version, question_type, fingerprint(cluster), worker_id, question.known);
}

std::optional<RosterQuestion> read_question(std::span<const std::byte> frame) {
    RosterQuestion question;
    const DecodeError error = read_frame(frame, question_type, [&](MsgpackReader& in) {
        require(in, in.number(UINT16_MAX) == worker_id.value);
        question.known = {in.number(UINT64_MAX)};
    });
    return error == DecodeError::none ? std::optional{question} : std::nullopt;
}

RosterWriter::RosterWriter(const Roster& roster, NodeId sender)
    : cluster_{fingerprint(roster.cluster)},
      sender_{sender},
      content_{content_of(roster)},
      digest_{digest_of(content_)} {}

std::span<const std::byte> RosterWriter::answer(const RosterQuestion& question, MeshId mesh) {
    frame_.clear();
    FrameStream stream{frame_};
    Packer out{stream};
    const std::span content{reinterpret_cast<const std::uint8_t*>(content_.data()),
                            question.known == digest_ ? 0 : content_.size()};
    out.pack_array(7);
    put_fields(out, wire_version, roster_type, cluster_, sender_, mesh, digest_, content);
    return frame_;
}

DecodeError read_answer(std::span<const std::byte> frame, RosterAnswer& answer) {
    std::span<const std::byte> content;
    const DecodeError error = read_frame(frame, roster_type, [&](MsgpackReader& in) {
        answer.sender = read_voter_id(in);
        answer.mesh = {static_cast<std::uint32_t>(in.number(max_mesh_id.value))};
        answer.digest = {in.number(UINT64_MAX)};
        content = in.binary(max_roster_frame);
        require(in, content.empty() || answer.digest == digest_of(content));
    });
    answer.roster.reset();
    if (error != DecodeError::none || content.empty()) return error;
    return read_content(content, answer.roster.emplace());
}

}  // namespace bellwether::protocol
