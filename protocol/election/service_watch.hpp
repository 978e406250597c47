#pragma once

// Remembers what kind of work an election has: whether it is a service (work that is meant to run all the time),
// whether that service was stopped on purpose, and into how many shards the work is split. The nodes tell each other,
// so that a node without such a process, or one that has restarted, can still report a missing service
// (docs/internals/rules.md, 16.5).

#include <cstdint>

#include "protocol/election/session.hpp"
#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

class ServiceWatch {
public:
    [[nodiscard]] Service service() const { return service_; }
    [[nodiscard]] std::uint16_t shards() const { return shards_; }

    // Takes the kind of work from a local process that leads, or is about to lead.
    void note(const Session& session) {
        service_ = session.is_service && !session.may_return() ? Service::wanted : Service::no;
        shards_ = session.shards;
        is_recalled_ = false;
    }

    // Restores the number of shards from before a restart. That number may be out of date, so another node's report
    // replaces it.
    void recall(std::uint16_t shards) {
        shards_ = shards;
        is_recalled_ = true;
    }

    void note_stop() { service_ = Service::stopped; }

    // The work of this session has ended, and has not returned by itself.
    void note_loss(const Session& session) {
        if (session.may_return() && service_ == Service::no) service_ = Service::wanted;
    }

    // Takes the kind of work from another node's heartbeat. A leader is always believed. While there is no leader, the
    // node that led last is believed, and any other node only if this one knows nothing.
    void hear(const ElectionView& view, bool is_led, bool has_led_last) {
        const Remarks& said = view.remarks;
        const bool has_news = (said.service != Service::no || said.shards != 0) && !said.waits_for_count;
        const bool knows_nothing = service_ == Service::no && (shards_ == 0 || is_recalled_);
        if (view.stands == Stands::leading || (has_news && !is_led && (has_led_last || knows_nothing))) {
            service_ = said.service;
            shards_ = said.shards;
            is_recalled_ = is_recalled_ && view.stands != Stands::leading;
        }
    }

    friend bool operator==(const ServiceWatch&, const ServiceWatch&) = default;

private:
    Service service_{};
    std::uint16_t shards_{};
    bool is_recalled_{};
};

}  // namespace bellwether::protocol
