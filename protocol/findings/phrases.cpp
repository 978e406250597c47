#include "protocol/findings/phrases.hpp"

#include <algorithm>
#include <cstddef>

#include "protocol/base/wording.hpp"

namespace bellwether::protocol {

std::string quoted_work(const std::string& label) {
    const bool is_name = !label.contains(' ');
    return is_name ? '"' + label + '"' : label;
}

std::string quoted_work(const Status& status, const std::vector<ElectionName>& names) {
    const std::vector<ElectionGroup> groups = status.grouped(names);
    std::vector<std::string> labels(groups.size());
    std::ranges::transform(groups, labels.begin(), [](const ElectionGroup& each) { return quoted_work(each.label); });
    // A long list ends with "2 more", which should not stand for many shards.
    if (labels.size() > 3)
        std::ranges::stable_partition(labels, [](const std::string& each) { return !each.starts_with('"'); });
    return joined(labels);
}

std::string with_detail(const std::string& sentence, const std::string& detail) {
    if (detail.empty()) return sentence;
    return sentence + (!sentence.contains(": ") ? ": " : "; ") + detail;
}

std::string without_colon(const std::string& detail) {
    const std::size_t colon = detail.find(": ");
    if (colon == std::string::npos) return detail;
    const std::string head = detail.substr(0, colon);
    return (head.ends_with(')') ? head.substr(0, colon - 1) + ", " : head + " (") + detail.substr(colon + 2) + ")";
}

}  // namespace bellwether::protocol
