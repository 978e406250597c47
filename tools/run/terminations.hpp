// A command that ends by SIGTERM or SIGINT was mostly stopped by a person. But one that does so again and again, though
// `run` has had no signal, fails: a wrapper may kill it, or it may exit with 143 by itself.
#pragma once

#include <chrono>
#include <utility>

#include "protocol/base/time.hpp"

namespace bellwether::run {

// One for all shards of a set, because a host on trial gets another shard each time.
class Terminations {
public:
    // A command has ended like that after it ran for `ran`. Returns whether that is a failure. One `pkill` of all
    // commands is none, as none of them began after the first had ended.
    [[nodiscard]] bool is_repeated(protocol::Time now, protocol::Duration ran) {
        if (now >= std::exchange(last_, now) + memory || ran >= steady) first_ = now;
        return now - ran > first_;
    }

private:
    static constexpr protocol::Duration steady = std::chrono::minutes{1};
    static constexpr protocol::Duration memory = std::chrono::minutes{10};

    protocol::Time first_ = protocol::long_ago;
    protocol::Time last_ = protocol::long_ago;
};

}  // namespace bellwether::run
