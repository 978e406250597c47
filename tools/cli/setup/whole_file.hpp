// Writes files so that after a power failure they are either complete or do not exist. If a directory cannot be
// synced, a function that creates throws std::system_error, and one that has replaced a file only prints a warning.
#pragma once

#include <filesystem>
#include <string_view>

namespace bellwether::cli {

// Creates a file with mode 0600, whatever the umask. If root calls this, the owner is that of the directory. Throws
// Failure, also if the file exists.
void create_private_file(const std::filesystem::path& file, std::string_view content);

// Replaces a file, and keeps its mode, owner and access control list. A symbolic link stays one. Throws Failure, and
// then the old file is unchanged.
void replace_file(const std::filesystem::path& file, std::string_view content);

// Gives `file` the owner and the group of `other`, if that exists: a file that replaces another one must be readable by
// the same user. Throws Failure if this user may not change the owner.
void belong_like(const std::filesystem::path& file, const std::filesystem::path& other);

// Renames a file within its directory, and replaces a file that has the new name. Throws Failure.
void rename_file(const std::filesystem::path& from, const std::filesystem::path& to);

// Creates the directory with mode 0700 if it does not exist, and returns whether it was created. Throws Failure.
bool make_private_directory(const std::filesystem::path& directory);

}  // namespace bellwether::cli
