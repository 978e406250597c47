#pragma once

// Whether an election is that of a service, and whether its last process was stopped in order. Only the status goes by
// it: docs/rules.md 16.5. The nodes tell each other, so one that restarts learns it again.

#include "protocol/messages.hpp"

namespace bellwether::protocol {

class ServiceWatch {
public:
    [[nodiscard]] Service service() const { return service_; }

    // Of a process of this host.
    void note(Service service) { service_ = service; }

    // The leader knows best, and after it the node that led last.
    void hear(const ElectionView& view, bool is_led, bool has_led_last) {
        const Service said = view.remarks.service;
        const bool knows_more = said != Service::no && !is_led && (has_led_last || service_ == Service::no);
        if (view.stands == Stands::leading || knows_more) service_ = said;
    }

private:
    Service service_{};
};

}  // namespace bellwether::protocol
