// One number for all that the nodes of a run do, in its order. It takes each member of each effect, also one that is
// added later, so two runs that differ in any of them differ in the number. It can print what it takes, so that
// compare_commits.py finds where two runs part.
#pragma once

#include <cstddef>
#include <cstdint>
#include <ostream>
#include <span>
#include <string>
#include <string_view>
#include <typeinfo>
#include <vector>

#include "protocol/core/core.hpp"
#include "tests/virtual/checker/true_time.hpp"

namespace bellwether::sim {

class Digest {
public:
    Digest() = default;
    // Prints a line for each step. If `detailed_step` is not 0, it prints a line for each value of that step instead.
    Digest(std::ostream& out, std::uint64_t detailed_step) : out_{&out}, detailed_step_{detailed_step} {}

    // Ends the last step. What is added from now on belongs to this one. The first step has the number 1.
    void begin_step(protocol::TrueTime when, protocol::NodeId node, const protocol::Event& cause);
    void add_effects(const protocol::Core::Effects& effects);
    void add_frame(std::span<const std::byte> frame);  // A message as the codec has written it.
    void add_status(const protocol::Status& status, const std::vector<protocol::ListedWorker>& workers);

    // Ends the last step, and returns the number.
    [[nodiscard]] std::uint64_t finish();

private:
    template <class Value>
    void add(const Value& value);
    template <class Member>
    void add_member(const std::type_info& owner, std::size_t number, const Member& member);
    // Adds the member to `path_`, and returns the size that it had before.
    std::size_t enter(const std::type_info& owner, std::size_t number);
    void add_number(std::uint64_t number);
    void add_text(std::string_view text);
    void mix(std::uint64_t number) { value_ = (value_ ^ number ^ (value_ >> 32U)) * 0x100000001b3U; }
    void end_step();

    std::uint64_t value_ = 0;
    std::uint64_t step_ = 0;

    std::ostream* out_ = nullptr;
    std::uint64_t detailed_step_ = 0;
    bool is_detailed_ = false;  // The present step is that one.
    std::string heading_;  // Of the present step.
    std::string path_;  // To the value that is being added: "Announce #1 > Announcement #6".
};

}  // namespace bellwether::sim
