// The guards of the steps end_quarantine and end_new_state.
#pragma once

#include "tests/virtual/guards/life.hpp"

namespace bellwether::guards {

void check_new_state(Step& step, const protocol::Decision& decision);

}  // namespace bellwether::guards
