// The log of one call. A line may block, and Options::log is code of the program, so no thread says one under the
// mutex.
#pragma once

#include <exception>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "client/calls/threads.hpp"

namespace bellwether::calls {

class Voice {
public:
    Voice(std::string_view name, std::function<void(std::string_view)> log) : name_{name}, log_{std::move(log)} {}

    void say(const std::string& text) const noexcept;
    void say(Locked& locked, const std::string& text) const;
    // Adds what the exception says.
    void say(Locked& locked, const std::string& text, const std::exception_ptr& error) const;

    // Does not use Options::log, because the work may hold a mutex that it needs.
    [[noreturn]] void exit_as_stuck(const std::string& text) const noexcept;

private:
    [[nodiscard]] std::string line(const std::string& text) const { return "bellwether: " + name_ + ": " + text; }

    std::string name_;
    std::function<void(std::string_view)> log_;
};

}  // namespace bellwether::calls
