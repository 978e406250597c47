// The guards of the steps take, write, go_by, begin_wait and take_step of a change of the voters.
#pragma once

#include <map>

#include "tests/virtual/guards/life.hpp"

namespace bellwether::guards {

class ListGuards {
public:
    void begin(const Step& step);
    void check(Step& step, const protocol::Action& action);

private:
    void take(Step& step, const protocol::Durable& record, const protocol::Heartbeat& shown);
    void take_step(Step& step, const protocol::Durable& record) const;
    void go_by(Step& step);

    // For each voter that has shown the list in use, while it was linked and intact: when its earlier promises end.
    std::map<NodeId, Time> settled_from_;
    Time used_since_ = protocol::long_ago;
    Term floor_of_newest_{};  // What came with that list.
    Term floor_to_show_{};
};

}  // namespace bellwether::guards
