#pragma once

// What the processes of an election are: a service, which may have been stopped cleanly, and one of how many shards.
// The nodes tell each other, so one that has no process, or has restarted, knows it too. docs/internals/rules.md 16.5.

#include <cstdint>

#include "protocol/election/session.hpp"
#include "protocol/messages/messages.hpp"

namespace bellwether::protocol {

class ServiceWatch {
public:
    [[nodiscard]] Service service() const { return service_; }
    [[nodiscard]] std::uint16_t shards() const { return shards_; }

    // Of a process of this host that leads, or is about to.
    void note(const Session& session) {
        service_ = session.is_service ? Service::wanted : Service::no;
        shards_ = session.shards;
        is_recalled_ = false;
    }

    // From before a restart. Any other node may know better.
    void recall(std::uint16_t shards) {
        shards_ = shards;
        is_recalled_ = true;
    }

    void note_stop() { service_ = Service::stopped; }

    // The leader knows best, and after it the node that led last.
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
