// Creates key pairs. Each secret key is written to a file of its own, and removed again if a later step fails.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <vector>

namespace bellwether::cli {

// Creates a key pair, writes the secret key to `file` and returns the public key. Throws Failure, also if the file
// exists.
[[nodiscard]] std::string create_secret(const std::filesystem::path& file);

// The user that should own a secret key: the caller, or for root the present owner of the file.
[[nodiscard]] uid_t expected_owner(const std::filesystem::path& file);

// Several secret keys, and their directory if it is new, of which either all are kept or none.
class NewSecrets {
public:
    NewSecrets() = default;
    ~NewSecrets();
    NewSecrets(const NewSecrets&) = delete;
    NewSecrets& operator=(const NewSecrets&) = delete;

    void make_directory(const std::filesystem::path& directory);
    [[nodiscard]] std::string create(const std::filesystem::path& file);
    void keep() { made_.clear(); }

private:
    std::vector<std::filesystem::path> made_;
};

}  // namespace bellwether::cli
