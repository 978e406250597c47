// The workers that have lately fallen silent without a word. For people only: a worker that is gone is in no table.
#pragma once

#include <deque>
#include <string>
#include <string_view>
#include <utility>

#include "protocol/base/params.hpp"
#include "protocol/status/status.hpp"

namespace bellwether::protocol {

class LostLives {
public:
    struct Lost {
        Incarnation life{};
        std::string name{};
        Time at{};  // Its lease has ended then.
        Time heard_at{};
    };

    void note(Lost lost) {
        while (!lost_.empty() && (lost_.size() >= most_workers || lost_.front().at + crash_memory <= lost.at))
            lost_.pop_front();
        lost_.push_back(std::move(lost));
    }
    // It was only cut off, or stood still.
    void note_return(Incarnation life) {
        std::erase_if(lost_, [&](const Lost& each) { return each.life == life; });
    }
    // A clean stop ends the count of its name, as it does for a node.
    void note_stop(std::string_view name, Time now) {
        std::erase_if(lost_, [&](const Lost& each) { return each.name == name; });
        stopped_at_ = now;
    }

    [[nodiscard]] const std::deque<Lost>& all() const { return lost_; }  // Oldest first.
    [[nodiscard]] Time last_stop() const { return stopped_at_; }

private:
    std::deque<Lost> lost_;
    Time stopped_at_ = long_ago;
};

}  // namespace bellwether::protocol
