// Writes the seeds of each fuzzer to DIRECTORY/FUZZER/NAME. The build runs it.
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string_view>

#include "tests/fuzz/seeds.hpp"

namespace {

namespace fs = std::filesystem;
using bellwether::fuzz::Input;

void write(const fs::path& file, const Input& bytes) {
    fs::create_directories(file.parent_path());
    std::ofstream stream{file, std::ios::binary};
    stream.write(reinterpret_cast<const char*>(bytes.data()), static_cast<std::streamsize>(bytes.size()));
    stream.exceptions(std::ios::failbit | std::ios::badbit);
    stream.close();
}

}  // namespace

int main(int argc, char** argv) {
    const std::string_view word = argc == 2 ? argv[1] : "-";
    if (word.starts_with('-')) {
        const bool is_asked_for = word == "--help";
        std::fprintf(is_asked_for ? stdout : stderr, "usage: fuzz-seeds DIRECTORY\nExample: fuzz-seeds /tmp/corpus\n");
        return is_asked_for ? 0 : 2;
    }
    for (const auto& [fuzzer, seeds] : bellwether::fuzz::all_seeds()) {
        for (const auto& [name, bytes] : seeds) write(fs::path{word} / fuzzer / name, bytes);
    }
    return 0;
}
