// How long a test waits for what must come. Only a test that fails waits so long. A timer of the product that is not
// the subject of a test is set to an hour instead, so it cannot expire first.
#pragma once

#include <chrono>

namespace bellwether::tests {

// More than anything here takes, on a machine that stands still now and then.
inline constexpr std::chrono::seconds patience{60};
inline constexpr int patience_ms = std::chrono::milliseconds{patience}.count();

}  // namespace bellwether::tests
