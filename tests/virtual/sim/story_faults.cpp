#include "tests/virtual/sim/story_faults.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <string_view>

#include "protocol/base/shards.hpp"

namespace bellwether::sim {

namespace {

enum class Whom : std::uint8_t { one, two, one_or_two, several, one_and_several };

struct Word {
    std::string_view name;
    FaultKind kind;
    Whom whom;
    std::string_view needs;  // Words that must follow.
    std::string_view may_have;
};
constexpr std::string_view wires = "holds heartbeats votes";
constexpr Word fault_words[] = {
    {"kill", FaultKind::kill, Whom::one, "", "power"},
    {"crash_loop", FaultKind::crash_loop, Whom::one, "amount period", "power"},
    {"pause", FaultKind::pause, Whom::one, "", ""},
    {"flap", FaultKind::flap, Whom::one, "amount period", ""},
    {"suspend", FaultKind::suspend, Whom::one, "", ""},
    {"cut", FaultKind::cut, Whom::two, "", wires},
    {"cut_both", FaultKind::cut_both, Whom::two, "", wires},
    {"isolate", FaultKind::isolate, Whom::one, "", wires},
    {"split", FaultKind::split, Whom::several, "", wires},
    {"flap_link", FaultKind::flap_link, Whom::two, "amount period", wires},
    {"flap_node", FaultKind::flap_node, Whom::one, "amount period", wires},
    {"slow_link", FaultKind::slow_link, Whom::two, "amount", ""},
    {"lossy_link", FaultKind::lossy_link, Whom::two, "rate", ""},
    {"refuse", FaultKind::refuse, Whom::two, "", ""},
    {"break_link", FaultKind::break_link, Whom::two, "", ""},
    {"slow_disk", FaultKind::slow_disk, Whom::one, "amount", ""},
    {"stall_disk", FaultKind::stall_disk, Whom::one, "", ""},
    {"fail_disk", FaultKind::fail_disk, Whom::one, "", ""},
    {"wipe", FaultKind::wipe, Whom::one, "", "power"},
    {"restore", FaultKind::restore, Whom::one, "", "power"},
    {"reconfigure", FaultKind::reconfigure, Whom::one, "rate", "power"},
    {"clock_rate", FaultKind::clock_rate, Whom::one, "rate", ""},
    {"clock_jump", FaultKind::clock_jump, Whom::one, "amount", ""},
    {"clock_stop", FaultKind::clock_stop, Whom::one, "", ""},
    {"subscribe", FaultKind::subscribe, Whom::one, "", ""},
    {"step_down", FaultKind::step_down, Whom::one_or_two, "amount", ""},
    {"transfer", FaultKind::transfer, Whom::two, "amount", ""},
    {"drain", FaultKind::drain, Whom::one, "amount", ""},
    {"undrain", FaultKind::undrain, Whom::one, "", ""},
    {"fail_check", FaultKind::fail_check, Whom::one, "", ""},
    {"reprioritise", FaultKind::reprioritise, Whom::one, "rate", ""},
    {"voters", FaultKind::new_voters, Whom::one_and_several, "", ""},
    {"shut_down", FaultKind::shut_down, Whom::one, "", ""},
    {"replay", FaultKind::replay, Whom::one, "rate", ""},
    {"worker_limit", FaultKind::worker_limit, Whom::one, "count", ""},
    {"roll", FaultKind::roll, Whom::one, "amount", "power"},
    {"shards", FaultKind::shards, Whom::one, "count", "power holds"},
    {"fail_shard", FaultKind::fail_shard, Whom::one, "shard", ""},
};

const Word& fault_word(StoryLine& line) {
    const std::string name = line.word("a fault");
    const auto* const word = std::ranges::find(fault_words, name, &Word::name);
    if (word != std::end(fault_words)) return *word;
    std::string known;
    for (const Word& one : fault_words) known += " " + std::string{one.name};
    line.refuse("no fault is called \"" + name + "\"; there are" + known);
}

void read_nodes(StoryLine& line, Whom whom, std::size_t nodes, Fault& fault) {
    fault.a = line.node(nodes);
    if (whom == Whom::one_and_several) {
        do {
            fault.mask |= 1U << line.node(nodes).value;
        } while (line.has_number());
        return;
    }
    if (whom == Whom::several) {
        fault.mask = 1U << fault.a.value;
        while (line.has_number()) fault.mask |= 1U << line.node(nodes).value;
    } else if (whom == Whom::two || (whom == Whom::one_or_two && line.has_number())) {
        fault.b = line.node(nodes);
        if (fault.a == fault.b) line.refuse("this takes two nodes, not the same one twice");
    }
}

bool has_word(std::string_view list, std::string_view word) {
    return (" " + std::string{list} + " ").contains(" " + std::string{word} + " ");
}

void read_option(StoryLine& line, const std::string& option, Fault& fault) {
    if (option == "amount") {
        fault.amount = line.span("amount");
    } else if (option == "period") {
        fault.period = line.span("period");
    } else if (option == "rate") {
        fault.rate = line.number("rate", -1'000'000, 1'000'000);
    } else if (option == "count" || option == "shard") {
        fault.rate = line.number(option, 0, protocol::max_shards - (option == "shard" ? 1 : 0));
    } else if (option == "power") {
        fault.power = true;
    } else if (option == "holds") {
        fault.holds = true;
    } else if (option == "heartbeats") {
        fault.votes = false;
    } else {
        fault.heartbeats = false;
    }
}

}  // namespace

Fault read_fault(StoryLine& line, std::size_t nodes) {
    Fault fault;
    fault.at = TrueTime{} + line.span("the beginning of a fault");
    fault.lasts = line.span("how long a fault lasts");
    if (fault.at < TrueTime{} || fault.lasts < Duration{}) line.refuse("a fault begins and lasts for 0s or more");
    const Word& word = fault_word(line);
    fault.kind = word.kind;
    fault.rate = word.kind == FaultKind::subscribe ? 1 : 0;
    read_nodes(line, word.whom, nodes, fault);
    std::string missing{word.needs};
    while (!line.is_over()) {
        const std::string option = line.word("a word");
        if (!has_word(word.needs, option) && !has_word(word.may_have, option)) {
            const std::string known = std::string{word.needs} + " " + std::string{word.may_have};
            line.refuse("\"" + option + "\" means nothing for " + std::string{word.name} +
                        (known == " " ? "" : ", which may have: " + known));
        }
        if (const auto place = missing.find(option); place != std::string::npos) missing.erase(place, option.size());
        read_option(line, option, fault);
    }
    if (missing.find_first_not_of(' ') != std::string::npos) {
        line.refuse(std::string{word.name} + " needs " + std::string{word.needs} + ", each with its value");
    }
    if (!fault.heartbeats && !fault.votes) line.refuse("to cut both channels, name none of them");
    if (has_word(word.needs, "period") && (fault.amount <= Duration{} || fault.amount >= fault.period)) {
        line.refuse("it is there for \"amount\" of each \"period\", so the first must be the shorter one");
    }
    return fault;
}

}  // namespace bellwether::sim
