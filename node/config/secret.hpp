// Reads the secret key of a node from DIR/NAME.secret: 40 characters of Z85 and a newline, readable by the user that
// runs the node only.
#pragma once

#include <sys/types.h>

#include <array>
#include <cstddef>
#include <expected>
#include <filesystem>
#include <span>
#include <string>

#include "node/config/config.hpp"

namespace bellwether::node {

inline constexpr std::size_t key_characters = 40;

// Wipes its memory when it is destroyed or moved from.
class SecretKey {
public:
    SecretKey() = default;
    explicit SecretKey(std::span<const char, key_characters> z85);
    ~SecretKey();
    SecretKey(SecretKey&& other) noexcept;
    SecretKey& operator=(SecretKey&& other) noexcept;
    SecretKey(const SecretKey&) = delete;
    SecretKey& operator=(const SecretKey&) = delete;

    // Ends with a zero byte, as ZeroMQ expects.
    [[nodiscard]] const char* z85() const { return characters_.data(); }

private:
    std::array<char, key_characters + 1> characters_{};
};

struct KeyPair {
    SecretKey secret;
    std::string public_key;  // Computed from the secret key.
};

[[nodiscard]] std::filesystem::path secret_file(const Config& config, const NodeConfig& self);
// The secret key that all workers share. Both the file of the mesh and that of the workers say where it is.
[[nodiscard]] std::filesystem::path workers_secret_file(const Config& config);

// The file must belong to `owner`. Throws WrongCall with one sentence that begins with the path and says what is wrong
// and what would be right, or ReadError if the host has failed.
[[nodiscard]] KeyPair require_key_pair(const std::filesystem::path& file, uid_t owner);
// The same for a node. The public key must be one of those that the configuration lists for it.
[[nodiscard]] KeyPair require_key_pair_of(const Config& config, const NodeConfig& self, uid_t owner);

// For callers that go on without the key: these two return the sentence instead of throwing it.
[[nodiscard]] std::expected<KeyPair, std::string> read_key_pair(const std::filesystem::path& file, uid_t owner);
[[nodiscard]] std::expected<KeyPair, std::string> read_key_pair_of(const Config& config, const NodeConfig& self,
                                                                   uid_t owner);

}  // namespace bellwether::node
