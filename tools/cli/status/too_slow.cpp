#include "tools/cli/status/too_slow.hpp"

#include <cstdint>

namespace bellwether::cli {

namespace {

constexpr std::uint64_t us_per_ms = 1000;

std::string in_ms(std::uint64_t number) { return std::to_string(number) + " ms"; }

// Recommends twice the time that is needed, rounded up to a multiple of 100 ms.
std::string advice(std::uint64_t needed_ms) {
    constexpr std::uint64_t step = 100;
    return "set timing.lease to " + in_ms((2 * needed_ms / step + 1) * step) + " or more on all nodes";
}

}  // namespace

std::vector<std::string> too_slow(const Json& status) {
    std::vector<std::string> sentences;
    const std::uint64_t heartbeat = number_of(status, "heartbeat_ms");
    const std::uint64_t lease = number_of(status, "lease_ms");
    for (const Json& peer : list_of(status, "peers")) {
        // The measured round trip already includes the wait for one heartbeat.
        const std::uint64_t round_trip = number_of(peer, "round_trip_us") / us_per_ms;
        if (!flag_of(peer, "voter") || !is_heard(status, peer) || round_trip + heartbeat < lease) continue;
        sentences.push_back("the round trip to " + text_of(peer, "name") + " takes " + in_ms(round_trip) +
                            ": with a heartbeat every " + in_ms(heartbeat) + ", a lease of " + in_ms(lease) +
                            " expires before it can be renewed; " + advice(round_trip + heartbeat));
    }
    const auto counters = status.find("counters");
    const std::uint64_t write = counters == status.end() ? 0 : number_of(*counters, "store_usual_write_us") / us_per_ms;
    if (write > 0 && write >= lease) {
        sentences.push_back("a disk write on this node takes " + in_ms(write) +
                            ", which is not shorter than the lease of " + in_ms(lease) +
                            ", so its votes come too late; use a faster disk, or " + advice(write));
    }
    return sentences;
}

}  // namespace bellwether::cli
