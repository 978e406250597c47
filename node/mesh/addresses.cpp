#include "node/mesh/addresses.hpp"

#include <algorithm>
#include <iterator>

namespace bellwether::node {

bool Addresses::has(const Endpoint& address) const { return std::ranges::contains(known_, address); }

bool Addresses::take(const std::vector<std::string>& hosts, std::uint16_t port) {
    known_.clear();
    for (const std::string& host : hosts) known_.push_back({host, port});
    if (former_ && has(*former_)) former_.reset();
    if (former_) known_.push_back(*former_);
    if (known_.empty() || has(present_)) return false;
    present_ = known_.front();
    return true;
}

void Addresses::keep_former(bool present_answers) {
    if (is_known() && (present_answers || !former_)) former_ = present_;
    if (!present_answers) present_ = {};
}

void Addresses::confirm() {
    if (!former_ || is_former(present_)) return;
    std::erase(known_, *former_);
    former_.reset();
}

void Addresses::turn_to_next() {
    const auto present = std::ranges::find(known_, present_);
    const auto next = present == known_.end() ? present : std::next(present);
    present_ = next == known_.end() ? known_.front() : *next;
}

}  // namespace bellwether::node
