// A mesh of real daemons on this host, in a temporary directory. Its processes and the directory go with it.
#pragma once

#include <chrono>
#include <cstddef>
#include <expected>
#include <filesystem>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "protocol/base/types.hpp"
#include "tools/cli/bench/plan.hpp"
#include "tools/cli/bench/process.hpp"

namespace bellwether::bench {

inline constexpr std::chrono::seconds patience{30};

struct Leadership {
    std::string leader;
    protocol::Token token{};
    friend bool operator==(const Leadership&, const Leadership&) = default;
};

// The mesh has not settled on a leader in time; the text says why.
struct Unsettled : std::runtime_error {
    using std::runtime_error::runtime_error;
};

class Directory {
public:
    Directory();  // Below $TMPDIR. Throws Failure.
    ~Directory();
    Directory(const Directory&) = delete;
    Directory& operator=(const Directory&) = delete;
    [[nodiscard]] const std::filesystem::path& path() const { return path_; }

private:
    std::filesystem::path path_;
};

class Mesh {
public:
    // Starts all nodes. Throws Failure if the configuration has errors or the files have no place.
    explicit Mesh(const Plan& plan);

    [[nodiscard]] const std::vector<std::string>& voters() const { return voters_; }
    [[nodiscard]] const std::vector<std::string>& observers() const { return observers_; }
    [[nodiscard]] const std::vector<std::string>& candidates() const { return candidates_; }  // Voters that may lead.
    [[nodiscard]] protocol::Duration lease() const { return lease_; }
    [[nodiscard]] std::filesystem::path run_dir(const std::string& node) const;
    [[nodiscard]] std::filesystem::path log(const std::string& node) const;
    [[nodiscard]] Process& process(const std::string& node) const { return *processes_.at(node); }

    void start(const std::string& node);

    // Waits until all voters vote, hear each other and name the same leader. With `processes`, a process stands on each
    // that may lead, too. Throws Unsettled, and Failure if a daemon has ended. The four leases of a first boot are
    // added to `within`.
    [[nodiscard]] Leadership settle(const protocol::ElectionName& election, bool processes = false,
                                    std::chrono::milliseconds within = patience) const;

private:
    void require_life() const;
    // What all voters say now, or what is not yet as it should be.
    [[nodiscard]] std::expected<Leadership, std::string> look(const protocol::ElectionName& election,
                                                              bool processes) const;

    Directory directory_;
    std::filesystem::path daemon_;
    std::filesystem::path config_;
    std::string cluster_;
    protocol::Duration lease_{};
    std::vector<std::string> voters_;
    std::vector<std::string> observers_;
    std::vector<std::string> candidates_;
    std::map<std::string, std::unique_ptr<Process>> processes_;
};

}  // namespace bellwether::bench
