// A voter's plans for all sets of shards on workers, and which life bids for which.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/workers/spread.hpp"

namespace bellwether::protocol {

class Spreads {
public:
    // Of a believed heartbeat with its whole list.
    void hear(Time now, const WorkerHeartbeat& message);
    // `failed` is as for one set.
    void forget(Incarnation life, Time failed);
    void set_silent(Incarnation life, bool is_silent);

    // Makes the plans that are due. Returns the shards whose advice has changed.
    struct News {
        std::vector<ElectionName> shards;
        std::vector<std::pair<ElectionName, Duration>> demanded_ages;  // Of the sets in which it has risen.
    };
    [[nodiscard]] News plan(Time now, bool can_vote, const std::function<Duration(std::string_view set)>& delay_of);
    [[nodiscard]] Time due() const { return due_; }

    [[nodiscard]] ShardAdvice advice(const ElectionName& shard) const;
    [[nodiscard]] std::vector<ElectionName> trials_for(Incarnation life) const;  // The sets that owe it one (25.7).
    [[nodiscard]] Duration demanded_age(std::string_view set) const;  // 0 if there is no crash loop (22.5).

private:
    [[nodiscard]] Spread* find_or_create(const std::string& set);

    std::map<std::string, Spread, std::less<>> sets_;
    std::map<Incarnation, std::vector<std::string>> sets_of_;
    Time due_ = never;
};

}  // namespace bellwether::protocol
