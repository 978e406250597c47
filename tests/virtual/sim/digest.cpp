#include "tests/virtual/sim/digest.hpp"

#include <cxxabi.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <iomanip>
#include <memory>
#include <type_traits>
#include <utility>

#include "protocol/core/listing.hpp"
#include "tests/virtual/sim/members.hpp"

namespace bellwether::sim {

using namespace protocol;

namespace {

// Without its namespaces.
std::string name_of_type(const std::type_info& type) {
    const std::unique_ptr<char, void (*)(void*)> full{abi::__cxa_demangle(type.name(), nullptr, nullptr, nullptr),
                                                      std::free};
    std::string name = full ? full.get() : type.name();
    name = name.substr(0, name.find('<'));
    return name.substr(name.rfind(':') + 1);
}

template <class Value>
constexpr bool is_strong = false;
template <class Tag, class Rep>
constexpr bool is_strong<Strong<Tag, Rep>> = true;

}  // namespace

template <class Value>
void Digest::add(const Value& value) {
    if constexpr (std::is_integral_v<Value> || std::is_enum_v<Value>) {
        add_number(static_cast<std::uint64_t>(value));
    } else if constexpr (is_strong<Value>) {
        add_number(value.value);
    } else if constexpr (std::is_convertible_v<Value, std::string_view>) {
        add_text(value);
    } else if constexpr (std::is_same_v<Value, ElectionName>) {
        add_text(value.view());
    } else if constexpr (requires { value.time_since_epoch(); }) {
        add(value.time_since_epoch());
    } else if constexpr (requires { typename Value::period; }) {  // A duration.
        add(value.count());
    } else if constexpr (requires { typename Value::first_type; }) {  // An entry of a map.
        add(value.first);
        add(value.second);
    } else if constexpr (requires { sizeof(std::variant_size<Value>); }) {
        add(value.index());
        std::visit([this](const auto& alternative) { this->add(alternative); }, value);
    } else if constexpr (requires { value.value_or(*value); }) {  // An optional.
        add(value.has_value());
        if (value) add(*value);
    } else if constexpr (requires { typename Value::iterator; }) {
        add(value.size());
        for (const auto& element : value) add(element);
    } else {
        with_members(value, [this](const auto&... members) {
            std::size_t number = 0;
            (this->add_member(typeid(Value), ++number, members), ...);
        });
    }
}

template <class Member>
void Digest::add_member(const std::type_info& owner, std::size_t number, const Member& member) {
    if (!is_detailed_) return add(member);
    const std::size_t before = enter(owner, number);
    add(member);
    path_.resize(before);
}

std::size_t Digest::enter(const std::type_info& owner, std::size_t number) {
    const std::size_t before = path_.size();
    path_ += (path_.empty() ? "" : " > ") + name_of_type(owner) + " #" + std::to_string(number);
    return before;
}

void Digest::add_number(std::uint64_t number) {
    mix(number);
    if (is_detailed_) *out_ << (path_.empty() ? "a count or a kind" : path_) << " = " << number << '\n';
}

void Digest::add_text(std::string_view text) {
    mix(fingerprint(text));
    if (is_detailed_) *out_ << path_ << " = " << std::quoted(text) << '\n';
}

void Digest::begin_step(TrueTime when, NodeId node, const Event& cause) {
    end_step();
    ++step_;
    mix(static_cast<std::uint64_t>(when.time_since_epoch().count()));
    mix(node.value);
    mix(cause.index());
    if (out_ == nullptr) return;
    is_detailed_ = step_ == detailed_step_;
    heading_ = "step " + std::to_string(step_) + ", after " + std::to_string(when.time_since_epoch().count()) +
               " ns: node " + std::to_string(node.value) + " takes " +
               std::visit([](const auto& event) { return name_of_type(typeid(event)); }, cause);
}

void Digest::end_step() {
    if (out_ != nullptr && detailed_step_ == 0 && step_ != 0) *out_ << heading_ << "; hash " << value_ << '\n';
}

std::uint64_t Digest::finish() {
    end_step();
    return value_;
}

void Digest::add_effects(const Core::Effects& effects) { add(effects); }

void Digest::add_status(const Status& status, const std::vector<ListedWorker>& workers) {
    add(status);
    add(workers);
}

void Digest::add_frame(std::span<const std::byte> frame) {
    mix(frame.size());
    for (std::size_t at = 0; at < frame.size(); at += sizeof(std::uint64_t)) {
        std::uint64_t word = 0;
        std::memcpy(&word, &frame[at], std::min(sizeof word, frame.size() - at));
        mix(word);
        if (is_detailed_) *out_ << "a frame, from byte " << at << " = " << std::hex << word << std::dec << '\n';
    }
}

}  // namespace bellwether::sim
