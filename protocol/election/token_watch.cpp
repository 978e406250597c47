#include "protocol/election/token_watch.hpp"

#include <algorithm>

namespace bellwether::protocol {

void TokenWatch::note(Token token, Sent last_sent) {
    if (token > highest_) {
        highest_ = token;
        known_since_ = last_sent;
    }
}

bool TokenWatch::is_lower(const ElectionView& view) const {
    return view.stands == Stands::leading && view.term < term_of(highest_);
}

Token TokenWatch::fallen_from(const Host& host, const Others& others) const {
    for (const auto& [id, node] : others.all()) {
        if (is_lower(node.view) && host.is_linked(id) && host.liveness.find(id)->echoed > known_since_) return highest_;
    }
    return {};
}

bool TokenWatch::may_have_fallen(const Host& host, const Others& others) const {
    return std::ranges::any_of(
        others.all(), [&](const auto& entry) { return is_lower(entry.second.view) && host.is_linked(entry.first); });
}

}  // namespace bellwether::protocol
