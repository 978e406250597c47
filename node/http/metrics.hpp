// What Prometheus reads at /metrics. docs/alerts.md lists the metrics.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/http/leader_changes.hpp"
#include "protocol/history/change.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::node {

// Writes the text format of Prometheus.
class Exposition {
public:
    using Labels = std::vector<std::pair<std::string_view, std::string_view>>;

    // The samples that follow are of this metric. A name with a suffix, as summaries have, is given with the sample.
    void begin(std::string_view name, std::string_view type, std::string_view help);
    void add(const Labels& labels, double value, std::string_view suffix = {});

    [[nodiscard]] std::string text() && { return std::move(text_); }

private:
    std::string name_;
    std::string text_;
};

struct Measured {
    const protocol::Status& status;
    const LeaderChanges& leader_changes;
    const std::vector<protocol::Change>& changes;  // Newest first.
};

[[nodiscard]] std::string metrics_of(const Measured& measured);

}  // namespace bellwether::node
