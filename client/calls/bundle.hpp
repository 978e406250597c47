// The bundle of one set of shards, as a guest of the keeper. It lives as long as one of its seats.
#pragma once

#include "client/calls/keeper.hpp"
#include "client/session_bundle.hpp"

namespace bellwether::calls {

class Bundle final : public Guest {
public:
    explicit Bundle(Keeper& keeper) : Guest{keeper} {}
    ~Bundle() override { alarm().ignore_descriptor(); }

    [[nodiscard]] client::SessionBundle& sessions() { return sessions_; }

    void attend() override {
        sessions_.tend();
        alarm().set(sessions_.next_deadline());
    }

private:
    client::SessionBundle sessions_{alarm()};
};

}  // namespace bellwether::calls
