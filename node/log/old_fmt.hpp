// The headers of spdlog wrap their own formats in FMT_STRING, which clang cannot compile with a fmt before 11.1.
// For such a pair, cmake/dependencies.cmake includes this file before each source that uses spdlog. The compiler checks
// the formats without that macro, too.
#pragma once

#include <spdlog/common.h>

#undef SPDLOG_FMT_STRING
#define SPDLOG_FMT_STRING(format) format
