#include "protocol/election/token_watch.hpp"

namespace bellwether::protocol {

void TokenWatch::note(Token token, Sent last_sent) {
    if (token > highest_) {
        highest_ = token;
        known_since_ = last_sent;
    }
}

Token TokenWatch::fallen_from(const Host& host, const Others& others) const {
    for (const auto& [id, node] : others.all()) {
        const bool is_lower = node.view.stands == Stands::leading && node.view.term < term_of(highest_);
        if (is_lower && host.is_linked(id) && host.liveness.find(id)->echoed > known_since_) return highest_;
    }
    return {};
}

}  // namespace bellwether::protocol
