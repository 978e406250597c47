// Output to a pipe whose reader may stop reading, and Ctrl-C as the normal end of an endless output.
#pragma once

#include <string_view>

namespace bellwether::cli {

// Prints our own words, with control characters spelled out, and flushes, so that the reader of a pipe gets them at
// once. Returns false if the reader has closed the pipe, which is no error: it has read all it wanted. Throws Failure
// for any other error, such as a full disk.
[[nodiscard]] bool print_line(std::string_view line);

// The same for what a program reads, such as JSON or metadata. Only on a terminal are control characters spelled out.
[[nodiscard]] bool print_value(std::string_view value);

// The same for whole lines that Screen has made printable.
[[nodiscard]] bool print_shown(std::string_view text);

// Prints our own lines on stderr.
void complain(std::string_view lines);

// Detects without printing that the reader of the pipe, such as `head -1`, has ended.
[[nodiscard]] bool is_output_closed();

// After this call, Ctrl-C and SIGTERM no longer end the process. Instead they interrupt a wait, and interrupted()
// returns true.
void catch_interrupts();
[[nodiscard]] bool interrupted();

}  // namespace bellwether::cli
