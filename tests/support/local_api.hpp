// The interfaces of a daemon for local processes, with real sockets in a directory of their own.
#pragma once

#include <array>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <gtest/gtest.h>
#include <zmq.hpp>

#include "node/config/setup.hpp"
#include "node/local_api.hpp"
#include "protocol/base/run_directory.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {

inline constexpr protocol::Time deadline = protocol::at_ns(9'000'000'000);

inline protocol::Announcement announcement_of(std::string_view election,
                                              std::optional<protocol::Time> valid_until = deadline) {
    protocol::Announcement announcement;
    announcement.cluster = "test";
    announcement.election = *protocol::ElectionName::parse(election);
    announcement.node = "n1";
    announcement.leader = "n1";
    announcement.leader_id = {1};
    announcement.is_leader = valid_until.has_value();
    announcement.token = {1001};
    announcement.valid_until = valid_until;
    announcement.clock = protocol::at_ns(8'900'000'000);
    announcement.incarnation = {7};
    announcement.seq = 1;
    return announcement;
}

struct Heard {
    std::string topic;
    std::optional<protocol::Announcement> announcement;
};

class LocalApiInRealTime : public ::testing::Test {
protected:
    void start() {
        api = std::make_unique<LocalApi>(config, config.nodes.front(), setup, protocol::Incarnation{7}, run_dir());
    }
    [[nodiscard]] std::filesystem::path run_dir() const { return temporary.path() / "run" / "test" / "n1"; }
    [[nodiscard]] std::string ipc(std::string_view name) const { return "ipc://" + (run_dir() / name).string(); }

    void announce(std::string_view election, std::optional<protocol::Time> valid_until = deadline) const {
        api->perform(protocol::Announce{announcement_of(election, valid_until)});
        api->end_turn();
    }

    zmq::socket_t subscriber(const std::string& prefix) {
        zmq::socket_t socket{context, zmq::socket_type::sub};
        socket.set(zmq::sockopt::linger, 0);
        socket.connect(ipc(protocol::leader_socket));
        socket.set(zmq::sockopt::subscribe, prefix);
        return socket;
    }

    static std::optional<Heard> hear(zmq::socket_t& socket) {
        std::array<zmq::message_t, 2> parts;
        const bool heard =
            tests::eventually([&] { return socket.recv(parts[0], zmq::recv_flags::dontwait).has_value(); });
        if (!heard || !parts[0].more() || !socket.recv(parts[1], zmq::recv_flags::dontwait)) return std::nullopt;
        return Heard{parts[0].to_string(),
                     protocol::decode_announcement({parts[1].data<std::byte>(), parts[1].size()})};
    }

    // What the loop is told next, beside whether processes listen.
    template <class Told>
    [[nodiscard]] std::optional<Told> told() const {
        std::vector<LocalNews> news;
        (void)tests::eventually([&] {
            news = api->take();
            std::erase_if(news, [](const LocalNews& one) { return is_about_listeners(one); });
            return !news.empty();
        });
        const auto* one = news.empty() ? nullptr : std::get_if<Told>(&news.front());
        return one == nullptr ? std::nullopt : std::optional{*one};
    }

    [[nodiscard]] static bool is_about_listeners(const LocalNews& news) {
        const auto* event = std::get_if<protocol::Event>(&news);
        return event != nullptr && std::holds_alternative<protocol::Listened>(*event);
    }

    // The last deadline that a subscriber was shown. From then on none is shown.
    [[nodiscard]] protocol::Time shown(std::string_view election) const {
        api->perform(protocol::HideDeadline{*protocol::ElectionName::parse(election), deadline});
        const auto event = told<protocol::Event>();
        if (!event) return protocol::never;
        EXPECT_EQ(std::get<protocol::Hidden>(*event).valid_until, deadline);
        return std::get<protocol::Hidden>(*event).shown_until;
    }

    void await_topics(std::uint64_t topics) const {
        ASSERT_TRUE(tests::eventually([&] { return tests::value_of(api->counters(), "local_topics") == topics; }));
    }

    tests::TemporaryDirectory temporary;
    Config config = tests::mesh_of(1);
    protocol::Setup setup = setup_of(config, config.nodes.front());
    zmq::context_t context;  // Its threads begin with its first socket.
    std::unique_ptr<LocalApi> api;
};

}  // namespace bellwether::node
