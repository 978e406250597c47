#include "protocol/step/durable.hpp"

namespace bellwether::protocol {

Incarnation next_incarnation(Incarnation last, std::uint64_t time_of_day_us, std::uint64_t random) {
    constexpr std::uint64_t few = 1U << 10U;
    constexpr std::uint64_t many = std::uint64_t{1} << 32U;
    const std::uint64_t by_time = time_of_day_us / few * few + random % few;
    return {by_time > last.value ? by_time : last.value + 1 + random % many};
}

}  // namespace bellwether::protocol
