#include "node/config/secret.hpp"

#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <zmq.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <optional>
#include <utility>

#include "node/exit_status.hpp"
#include "node/os/descriptor.hpp"
#include "node/os/read_error.hpp"

namespace bellwether::node {

namespace {

std::string user_name(uid_t uid) {
    const passwd* user = ::getpwuid(uid);
    return user == nullptr ? std::to_string(uid) : user->pw_name;
}

constexpr const char* missing_hint =
    ": copy it from where the keys were made, or give the node a new key, as docs/security.md says";

// The content of a secret file. It is wiped on every return path.
struct Content {
    Content() = default;
    ~Content() { ::explicit_bzero(bytes.data(), bytes.size()); }
    Content(const Content&) = delete;
    Content& operator=(const Content&) = delete;

    std::array<char, 4 * key_characters> bytes{};  // A file that fills it is too long.
    std::size_t size{};
};

std::string mode_of(const struct stat& status) {
    std::array<char, 8> text{};
    (void)std::snprintf(text.data(), text.size(), "%04o", status.st_mode & 07777U);
    return text.data();
}

// Returns nothing if only `owner` can read the file, or if root owns it and lets a group read it. Containers and
// service managers provide secrets in the second way.
std::optional<std::string> exposure_of(const struct stat& status, uid_t owner) {
    if (!S_ISREG(status.st_mode)) return "is not a regular file: it must hold the secret key";
    const bool is_lent = status.st_uid == 0 && (status.st_mode & S_IRGRP) != 0;
    if (is_lent && (status.st_mode & 0037U) == 0) return std::nullopt;
    if (is_lent && owner != 0) {
        return "belongs to root, and its mode is " + mode_of(status) +
               ": it must be 0440, with a group that the user " + user_name(owner) + " is in";
    }
    if (status.st_uid != owner) {
        return "belongs to the user " + user_name(status.st_uid) + ": it must belong to the user that runs the node, " +
               user_name(owner);
    }
    if ((status.st_mode & 0077U) != 0) {
        return "may be read or written by others, its mode is " + mode_of(status) +
               ": it must be 0600; if another user may have read it, make a new key";
    }
    return std::nullopt;
}

// Explains why the file cannot be opened. A wrong owner or mode is a more useful reason than "permission denied".
std::string hindrance(const std::filesystem::path& file, uid_t owner, int error) {
    struct stat status{};
    if (error == EACCES && ::stat(file.c_str(), &status) == 0) {
        if (const auto exposure = exposure_of(status, owner))
            return *exposure + "; only its owner and root can read it";
    }
    std::string hint = error == ENOENT ? missing_hint : "";
    if (error == EACCES) hint = ": the user " + user_name(owner) + " must own it and have access to its directory";
    return std::string{"cannot be opened: "} + std::strerror(error) + hint;
}

// Reads the file into `content`, or returns the end of a sentence that begins with the name of the file.
std::optional<std::string> read(const std::filesystem::path& file, uid_t owner, Content& content) {
    // O_NONBLOCK: opening a pipe must not block.
    const Descriptor opened{::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)};
    struct stat status{};
    if (!opened || ::fstat(opened.get(), &status) != 0) {
        if (is_failure_of_host(errno)) throw ReadError{file, errno};
        return hindrance(file, owner, errno);
    }
    if (auto exposure = exposure_of(status, owner)) return exposure;
    const ssize_t size = ::read(opened.get(), content.bytes.data(), content.bytes.size());
    if (size < 0) throw ReadError{file, errno};
    content.size = static_cast<std::size_t>(size);
    return std::nullopt;
}

// Editors and templates add a byte order mark, CRLF or blank lines.
std::optional<SecretKey> key_in(const Content& content) {
    std::string_view text{content.bytes.data(), content.size};
    constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
    constexpr std::string_view blanks = " \t\r\n";
    if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
    text.remove_prefix(std::min(text.find_first_not_of(blanks), text.size()));
    text = text.substr(0, text.find_last_not_of(blanks) + 1);
    if (text.size() != key_characters || content.size == content.bytes.size()) return std::nullopt;
    return SecretKey{std::span<const char, key_characters>{text.data(), key_characters}};
}

// Returns nothing if the 40 characters are not a valid key.
std::optional<std::string> public_key_of(const SecretKey& secret) {
    std::array<char, key_characters + 1> key{};
    if (zmq_curve_public(key.data(), secret.z85()) != 0) return std::nullopt;
    return key.data();
}

std::expected<KeyPair, std::string> pair_or_sentence(const auto& require) {
    try {
        return require();
    } catch (const std::runtime_error& refusal) {
        return std::unexpected{refusal.what()};
    }
}

}  // namespace

SecretKey::SecretKey(std::span<const char, key_characters> z85) { std::ranges::copy(z85, characters_.begin()); }

SecretKey::~SecretKey() { ::explicit_bzero(characters_.data(), characters_.size()); }

SecretKey::SecretKey(SecretKey&& other) noexcept { *this = std::move(other); }

SecretKey& SecretKey::operator=(SecretKey&& other) noexcept {
    if (this == &other) return *this;
    characters_ = other.characters_;
    ::explicit_bzero(other.characters_.data(), other.characters_.size());
    return *this;
}

std::filesystem::path secret_file(const Config& config, const NodeConfig& self) {
    return config.security.secret_key_dir / (self.name + ".secret");
}

std::filesystem::path workers_secret_file(const Config& config) {
    return config.security.secret_key_dir / (std::string{workers_key_name} + ".secret");
}

KeyPair require_key_pair(const std::filesystem::path& file, uid_t owner) {
    const std::string name = file.string() + ": ";
    Content content;
    if (const auto wrong = read(file, owner, content)) throw WrongCall{name + *wrong};
    auto secret = key_in(content);
    auto public_key = secret ? public_key_of(*secret) : std::nullopt;
    if (!public_key)
        throw WrongCall{name +
                        "holds no secret key: 40 characters of Z85 and a newline, as `bellwether keygen` makes it"};
    return KeyPair{.secret = *std::move(secret), .public_key = *std::move(public_key)};
}

KeyPair require_key_pair_of(const Config& config, const NodeConfig& self, uid_t owner) {
    const std::filesystem::path file = secret_file(config, self);
    KeyPair pair = require_key_pair(file, owner);
    const auto& listed = self.public_keys;
    if (std::ranges::contains(listed, pair.public_key)) return pair;
    throw WrongCall{file.string() + ": its public key is " + quote(pair.public_key) + ", which is no public_key of " +
                    self.name + " in " + config.file.string() +
                    ": add it there, or put the secret of one that is there into the file"};
}

std::expected<KeyPair, std::string> read_key_pair(const std::filesystem::path& file, uid_t owner) {
    return pair_or_sentence([&] { return require_key_pair(file, owner); });
}

std::expected<KeyPair, std::string> read_key_pair_of(const Config& config, const NodeConfig& self, uid_t owner) {
    return pair_or_sentence([&] { return require_key_pair_of(config, self, owner); });
}

}  // namespace bellwether::node
