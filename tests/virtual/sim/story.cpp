#include "tests/virtual/sim/story.hpp"

#include <algorithm>
#include <fstream>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/virtual/sim/plan_workers.hpp"
#include "tests/virtual/sim/story_faults.hpp"
#include "tests/virtual/sim/story_workers.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

constexpr std::int64_t most_nodes = 31;  // A split names them by bits.
constexpr std::int64_t allowed_ppm = 10'000;

class StoryReader {
public:
    StoryReader() { plan_.end = TrueTime{} + 5s; }

    void read(StoryLine& line);
    [[nodiscard]] Plan made(const StoryLine& last) &&;

private:
    using Command = void (StoryReader::*)(StoryLine&);
    static const std::map<std::string_view, Command>& commands();

    void node(StoryLine& line);
    void file(StoryLine& line);
    void list(StoryLine& line);
    [[nodiscard]] std::vector<NodeId> nodes(StoryLine& line) const;
    void stands(StoryLine& line);
    void process(StoryLine& line);
    void call(StoryLine& line);
    void names(StoryLine& line);
    void elections(StoryLine& line);
    void lease(StoryLine& line);
    void wall_clock_behind(StoryLine& line);
    void revert(StoryLine& line);
    void expect(StoryLine& line);
    void expect_leader(StoryLine& line, TrueTime since);
    void add(StoryLine& line, const ProcessPlan& process);
    void check(const StoryLine& last) const;

    Plan plan_;
    std::vector<Member> members_;
    ElectionSettings election_;
    Duration session_timeout_ = 10s;
    Duration trial_ = 10s;
    std::vector<ElectionName> names_{ElectionName{}};
    bool expects_leader_ = false;
    FirstBoot first_boot_ = FirstBoot::majority;
};

const std::map<std::string_view, StoryReader::Command>& StoryReader::commands() {
    using Self = StoryReader;
    static const std::map<std::string_view, Command> all{
        {"node", &Self::node},           {"stands", &Self::stands}, {"process", &Self::process},
        {"elections", &Self::elections}, {"lease", &Self::lease},   {"wall_clock_behind", &Self::wall_clock_behind},
        {"revert", &Self::revert},       {"expect", &Self::expect}, {"file", &Self::file},
        {"list", &Self::list},           {"call", &Self::call},     {"names", &Self::names},
    };
    return all;
}

// A setting of the whole mesh, or one of the commands; what begins with a number is a fault.
void StoryReader::read(StoryLine& line) {
    const std::map<std::string_view, Duration*> spans{
        {"delay", &plan_.wires.delay},
        {"jitter", &plan_.wires.jitter},
        {"preempt_delay", &election_.preempt_delay},
        {"handover_timeout", &election_.handover_timeout},
        {"session_timeout", &session_timeout_},
        {"trial", &trial_},
    };
    if (line.next().find_first_of("0123456789.") == 0) {
        plan_.faults.push_back(read_fault(line, plan_.hosts()));
        return check_fault_of_worker(line, plan_, plan_.faults.back());
    }
    const std::string name = line.word("a word");
    if (const auto span = spans.find(name); span != spans.end()) {
        *span->second = line.span(name);
        if (*span->second < Duration{}) line.refuse(name + " must be 0s or more");
    } else if (name == "duration") {
        plan_.end = TrueTime{} + line.span(name);
    } else if (name == "loss") {
        plan_.wires.loss = static_cast<std::uint64_t>(line.number("loss, of ten thousand votes,", 0, 10'000));
    } else if (name == "first_boot") {
        plan_.first_boot = true;
    } else if (name == "boots_with_all") {
        first_boot_ = FirstBoot::all;
    } else if (name == "wipes_any") {
        plan_.replaces_disks_at_will = true;
    } else if (name == "no_preempt") {
        election_.preempt = false;
    } else if (name == "led_before") {
        plan_.led_before = {static_cast<std::uint64_t>(line.number("the term", 1, max_term.value))};
    } else if (name == "terms_above") {
        plan_.terms_above = {static_cast<std::uint64_t>(line.number("the term", 1, max_term.value - 1))};
    } else if (name == "worker") {
        read_worker(line, plan_);
    } else if (name == "random_advice") {
        plan_.has_random_advice = true;
    } else if (name == "sessions") {
        election_.candidate = Candidacy::session;
    } else if (name == "many") {
        const std::int64_t more = line.number(name, 1, 1'000);
        for (std::int64_t i = 0; i < more; ++i) names_.push_back(*ElectionName::parse("e" + std::to_string(1000 + i)));
    } else if (const auto command = commands().find(name); command != commands().end()) {
        (this->*command->second)(line);
    } else {
        std::string known =
            "duration loss first_boot boots_with_all wipes_any led_before terms_above no_preempt sessions many worker "
            "random_advice";
        for (const auto& [word, span_of] : spans) known += " " + std::string{word};
        for (const auto& [word, of] : commands()) known += " " + std::string{word};
        line.refuse("no line begins with \"" + name + "\"; it may be a fault, as in \"2s 500ms kill 3\", or: " + known);
    }
    if (!line.is_over()) line.refuse("\"" + std::string{line.next()} + "\" is one word too many");
}

void StoryReader::node(StoryLine& line) {
    if (!plan_.workers.empty()) line.refuse("all nodes come before the first worker");
    const auto id = static_cast<std::uint16_t>(members_.size() + 1);
    if (line.number("the node", 1, most_nodes) != id) {
        line.refuse("nodes are numbered 1, 2, 3 and so on; the next one is node " + std::to_string(id));
    }
    NodePlan& node = plan_.nodes.emplace_back();
    node.setup.cluster = "simulated";
    node.setup.self = {id};
    node.clock_shows = Time{1h * id};
    node.write_latency = 1ms;
    Member& member = members_.emplace_back();
    member.id = {id};
    member.name = "n" + std::to_string(id);
    member.priority = {static_cast<std::uint16_t>(10 * id)};
    Params& params = node.setup.params;
    const std::map<std::string_view, Duration*> spans{
        {"D", &params.lease},          {"h", &params.heartbeat},      {"ct", &params.campaign_timeout},
        {"disk", &node.write_latency}, {"after", &node.starts_after}, {"late", &node.tardiness},
    };
    while (!line.is_over()) {
        const std::string word = line.word("a word");
        if (const auto span = spans.find(word); span != spans.end()) {
            *span->second = line.span(word);
            if (*span->second < Duration{}) line.refuse(word + " must be 0s or more");
        } else if (word == "prio") {
            member.priority = {static_cast<std::uint16_t>(line.number(word, 0, max_priority))};
        } else if (word == "ppm") {
            node.clock_ppm = line.number(word, -999'999, 1'000'000);
        } else if (word == "term") {
            const std::int64_t term = line.number("term, or -1 for a new disk,", -1, max_term.value);
            node.has_new_disk = term < 0;
            node.term = {static_cast<std::uint64_t>(std::max<std::int64_t>(term, 0))};
        } else if (word == "sub") {
            node.has_subscriber = true;
        } else if (word == "keeps") {
            node.keeps_all_heartbeats = true;
        } else if (word == "observer") {
            member.voter = false;
        } else {
            line.refuse("a node has no \"" + word +
                        "\", but: prio D h ct disk ppm after late term, each with its value, and: sub keeps observer");
        }
    }
    if (const auto wrong = params.validate(); !wrong.empty()) line.refuse(wrong.front());
}

std::vector<NodeId> StoryReader::nodes(StoryLine& line) const {
    std::set<NodeId> ids{line.node(members_.size())};
    while (line.has_number()) ids.insert(line.node(members_.size()));
    return {ids.begin(), ids.end()};
}

// At first the files of these nodes have no other node.
void StoryReader::file(StoryLine& line) {
    std::vector<Member> known;
    for (const NodeId id : nodes(line)) known.push_back(members_[id.value - 1U]);
    if (std::ranges::none_of(known, [](const Member& one) { return one.voter; })) line.refuse("a file needs a voter");
    for (const Member& member : known) plan_.nodes[member.id.value - 1U].setup.members = known;
}

// At first these nodes have the list of themselves on their disks.
void StoryReader::list(StoryLine& line) {
    Membership stored;
    stored.mesh = {static_cast<std::uint32_t>(line.number("the mesh", 0, max_mesh_id.value))};
    stored.generation = static_cast<std::uint64_t>(line.number("the generation", 1, max_term.value));
    stored.lists = {nodes(line)};
    for (const NodeId id : stored.lists.front()) plan_.nodes[id.value - 1U].list = stored;
}

void StoryReader::add(StoryLine& line, const ProcessPlan& process) {
    plan_.processes.push_back(process);
    if (!line.is_over()) plan_.processes.back().election = line.election();
}

void StoryReader::stands(StoryLine& line) {
    ProcessPlan process;
    process.node = line.node(plan_.hosts());
    process.starts_after = line.span("when it stands");
    const Duration lives = line.span("how long it stands");
    process.lives = std::chrono::abs(lives);
    process.dies = lives < Duration{};
    add(line, process);
}

void StoryReader::process(StoryLine& line) {
    ProcessPlan process;
    process.node = line.node(plan_.hosts());
    process.starts_after = line.span("when it stands");
    add(line, process);
}

void StoryReader::names(StoryLine& line) {
    ProcessPlan process{.node = line.node(plan_.hosts()), .lives = 100ms};
    process.starts_after = line.span("when the first name is used");
    const auto count = line.number("how many names", 1, 1000);
    for (std::int64_t number = 0; number < count; ++number) {
        process.election = ElectionName::parse("name" + std::to_string(number)).value_or(ElectionName{});
        plan_.processes.push_back(process);
        process.starts_after += 100ms;
    }
}

void StoryReader::call(StoryLine& line) {
    CallPlan call;
    call.node = line.node(plan_.hosts());
    call.at = line.span("when the job is called");
    call.per = std::chrono::ceil<std::chrono::seconds>(line.span("how long a slot lasts"));
    if (!line.is_over()) call.wait = line.span("how long the call waits");
    plan_.calls.push_back(call);
}

void StoryReader::elections(StoryLine& line) {
    names_ = {line.election()};
    while (!line.is_over()) names_.push_back(line.election());
    if (names_.size() > max_elections) line.refuse("a node knows at most 1,024 elections");
}

// From then on its file says so; its next life goes by it.
void StoryReader::lease(StoryLine& line) {
    Fault fault{.kind = FaultKind::new_lease, .a = line.node(members_.size())};
    fault.amount = line.span("the lease");
    fault.at = TrueTime{} + line.span("since when");
    Params params = plan_.nodes[fault.a.value - 1U].setup.params;
    params.lease = fault.amount;
    if (const auto wrong = params.validate(); !wrong.empty()) line.refuse(wrong.front());
    plan_.faults.push_back(fault);
}

void StoryReader::wall_clock_behind(StoryLine& line) {
    Fault fault{.lasts = 1'000h, .kind = FaultKind::time_of_day, .a = line.node(members_.size())};
    fault.amount = -line.span("by how much");
    fault.at = TrueTime{} + line.span("since when");
    plan_.faults.push_back(fault);
}

void StoryReader::revert(StoryLine& line) {
    Fault fault{.kind = FaultKind::revert, .a = line.node(members_.size())};
    fault.at = TrueTime{} + line.span("when the snapshot is taken");
    fault.lasts = TrueTime{} + line.span("when it is put back") - fault.at;
    if (fault.lasts <= Duration{}) line.refuse("a snapshot is put back after it was taken");
    plan_.faults.push_back(fault);
}

// "expect 3s knowing 1 2 within 1s", "expect 3s told 2 ends", "expect breaks S2".
void StoryReader::expect(StoryLine& line) {
    if (line.takes("breaks")) {
        plan_.breaks = line.word("an invariant, as S2,");
        return;
    }
    const TrueTime since = TrueTime{} + line.span("since when");
    if (line.takes("told")) {
        plan_.sayings.push_back({since, line.rest("what is told")});
    } else if (line.takes("worker_stays")) {
        plan_.keeps_lease_from = since;
    } else if (line.takes("shards_rest")) {
        plan_.shards_rest_from = since;
    } else if (line.takes("work_goes_on")) {
        plan_.work_goes_on_from = since;
    } else {
        expect_leader(line, since);
    }
}

void StoryReader::expect_leader(StoryLine& line, TrueTime since) {
    if (std::exchange(expects_leader_, true))
        line.refuse("one line says what is expected of the leader; this is another");
    Expectation& expectation = plan_.expectation;
    expectation = {
        .since = since, .leader_within = 1'000h, .favourite_within = 1'000h, .terms_at_most = max_term.value};
    while (!line.is_over()) {
        const std::string word = line.word("a word");
        if (word == "knowing") {
            while (line.has_number()) expectation.knowing.push_back(line.node(plan_.hosts()));
        } else if (word == "within") {
            expectation.leader_within = line.span(word);
        } else if (word == "steady") {
            expectation.steady_after = line.span(word);
            expectation.counts_each_change = true;
        } else if (word == "terms") {
            expectation.terms_at_most = static_cast<std::uint64_t>(line.number(word, 0, 1'000'000));
        } else if (word == "favourite") {
            expectation.favourite_within = line.span(word);
        } else {
            line.refuse("nobody can expect \"" + word +
                        "\", but: knowing 1 2 3, within 1s, steady 2s, terms 12, favourite 3s, told WORDS, "
                        "worker_stays, shards_rest, breaks S2");
        }
    }
}

// What only the whole shows.
void StoryReader::check(const StoryLine& last) const {
    if (members_.empty()) last.refuse("the story has no node: write lines like \"node 1\"");
    if (plan_.end <= TrueTime{}) last.refuse("the duration must be longer than 0s");
    const auto is_leader = [](const Member& member) { return member.voter && member.priority.value > 0; };
    if (std::ranges::none_of(members_, is_leader)) last.refuse("no node of the story may lead");
    if (expects_leader_ && plan_.expectation.since >= plan_.end) {
        last.refuse("what is expected since a moment after the end of the story is never asked");
    }
    for (const ProcessPlan& process : plan_.processes) {
        const bool is_declared = std::ranges::contains(names_, process.election);
        if (is_declared && election_.candidate == Candidacy::node) {
            last.refuse("processes stand in \"" + process.election.str() + "\", where nodes do: write \"sessions\"");
        }
    }
}

Plan StoryReader::made(const StoryLine& last) && {
    check(last);
    std::ranges::sort(names_);
    names_.erase(std::ranges::unique(names_).begin(), names_.end());
    for (NodePlan& node : plan_.nodes) {
        if (node.setup.members.empty()) node.setup.members = members_;
        node.setup.first_boot = first_boot_;
        if (!plan_.workers.empty()) node.setup.max_workers = usual_worker_limit;
        node.setup.session_timeout = session_timeout_;
        node.setup.trial = trial_;
        node.setup.dynamic = election_;
        node.setup.dynamic.candidate = Candidacy::session;
        for (const ElectionName& name : names_) node.setup.elections.emplace_back(name, election_);
        if (std::abs(node.clock_ppm) > allowed_ppm) plan_.clocks_in_bounds = false;
    }
    for (WorkerPlan& worker : plan_.workers) {
        if (worker.file.empty()) worker.file = plan_.voters();
    }
    plan_.sort_faults();
    for (const Fault& fault : plan_.faults) {
        const bool is_too_fast = fault.kind == FaultKind::clock_rate && std::abs(fault.rate) > allowed_ppm;
        if (is_too_fast || fault.kind == FaultKind::clock_jump || fault.kind == FaultKind::clock_stop) {
            plan_.clocks_in_bounds = false;
        }
    }
    plan_.expects_at_once = expects_leader_;
    if (!expects_leader_) plan_.expectation.since = plan_.end + 1s;
    return std::move(plan_);
}

}  // namespace

Plan plan_of_story(std::istream& text, const std::string& name) {
    StoryReader reader;
    std::size_t number = 0;
    for (std::string words; std::getline(text, words);) {
        StoryLine line{name + ":" + std::to_string(++number), words};
        if (!line.is_over()) reader.read(line);
    }
    return std::move(reader).made({name, ""});
}

std::shared_ptr<const Story> read_story(const std::string& file) {
    std::ifstream text{file};
    if (!text) throw BadStory{file + " cannot be read"};
    return std::make_shared<const Story>(Story{file, plan_of_story(text, file)});
}

}  // namespace bellwether::sim
