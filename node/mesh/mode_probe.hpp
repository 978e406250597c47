// Finds out whether a listener uses keys. Its greeting names its mechanism, but libzmq hangs up before it has sent that
// if the greeting of the caller names another one. So this caller sends only the beginning of a greeting, and listens.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "node/mesh/attempts.hpp"
#include "node/os/descriptor.hpp"

namespace bellwether::node {

class ModeProbe {
public:
    explicit ModeProbe(const Attempt& attempt);  // Throws std::system_error if it cannot begin to connect.

    [[nodiscard]] std::uint64_t number() const { return number_; }
    [[nodiscard]] int fd() const { return socket_.get(); }  // Readable when take_report() has something to do.

    // Nothing until it ends.
    [[nodiscard]] std::optional<Report> take_report();

private:
    [[nodiscard]] Report judge() const;

    std::uint64_t number_;
    bool is_plain_;  // The way on which the listener has hung up.
    Descriptor socket_;
    std::array<char, 64> greeting_{};
    std::size_t size_ = 0;  // So much of it has come.
};

}  // namespace bellwether::node
