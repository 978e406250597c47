// What the tests of the four calls share: a fake daemon, and a call on a thread of its own.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>

#include "client/bellwether.hpp"
#include "client/fake_node.hpp"
#include "tests/support/patience.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::calls {

using namespace std::chrono_literals;
namespace session = protocol::session;

class Calling : public ::testing::Test {
protected:
    // With the fake daemon, the stop and the log of the test.
    [[nodiscard]] Options with(Options options = {}) {
        options.run_dir = directory_.path();
        options.stop = stop_.get_token();
        options.log = [this](std::string_view line) {
            const std::lock_guard locked{mutex_};
            logged_ += std::string{line} + '\n';
        };
        return options;
    }
    [[nodiscard]] std::string logged() {
        const std::lock_guard locked{mutex_};
        return logged_;
    }

    template <class Function>
    [[nodiscard]] static auto start(Function call) {
        return std::async(std::launch::async, std::move(call));
    }
    template <class Message>
    std::optional<Message> await(std::string_view election) {
        return node_->election(election).await<Message>(tests::patience);
    }
    // The report of an end that keeps the token.
    std::optional<session::Alive> await_report(std::string_view election) {
        auto alive = await<session::Alive>(election);
        while (alive && !alive->exit_status) alive = await<session::Alive>(election);
        return alive;
    }
    session::Campaign grant(std::string_view election, protocol::Token token, protocol::Duration span = 1h) {
        const session::Campaign campaign = await<session::Campaign>(election).value();
        node_->election(election).grant(token, span);
        return campaign;
    }

    tests::TemporaryDirectory directory_;
    std::optional<client::FakeNode> node_{std::in_place, directory_.path()};
    std::stop_source stop_;

private:
    std::mutex mutex_;
    std::string logged_;
};

inline void work_until_told(const Leadership& lead) {
    while (lead.wait(1h)) continue;
}

}  // namespace bellwether::calls
