#include "node/http/server.hpp"

#include <atomic>
#include <chrono>
#include <memory>
#include <stdexcept>
#include <vector>

#include <gtest/gtest.h>

#include "node/http/listener.hpp"
#include "tests/support/http_client.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/surroundings.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using tests::eventually;
using tests::HttpClient;
using tests::status_in;

class AnHttpServer : public ::testing::Test {
protected:
    AnHttpServer() { server.serve(listen_at(path), true); }

    HttpServer::Answer answer(const HttpRequest& request) {
        if (request.path == "/bug") throw std::logic_error{"a bug"};
        if (request.path == "/pause" && !is_known) return pause;
        if (request.path != "/stream") return HttpReply{.text = request.method + request.path + "|" + request.body};
        stream->write("first ");
        return stream;
    }

    tests::TemporaryDirectory temporary;
    const std::filesystem::path path = temporary.path() / "http.sock";
    std::atomic<int> ended{0};
    const std::shared_ptr<HttpStream> stream = std::make_shared<HttpStream>("text/plain", [this] { ++ended; });
    std::atomic<bool> is_known{false};
    const std::shared_ptr<HttpPause> pause = std::make_shared<HttpPause>();
    HttpServer server{[this](const HttpRequest& request) { return answer(request); }, std::chrono::hours{1}};
};

TEST_F(AnHttpServer, AnswersRequestsThatComeTogetherOnOneConnection) {
    HttpClient client{path};
    EXPECT_NE(client.get("/a%20b").find("GET/a b|"), std::string::npos);
    client.ask("POST", "/c", "body");
    client.ask("POST", "/d", "more");
    const std::string both = client.hear("POST/d|more");
    EXPECT_NE(both.find("POST/c|body"), std::string::npos) << both;
}

TEST_F(AnHttpServer, GoesOnWithAStreamUntilOneSideEnds) {
    HttpClient client{path};
    client.ask("GET", "/stream");
    EXPECT_NE(client.hear("first ").find("first "), std::string::npos);
    stream->write("second ");
    EXPECT_NE(client.hear("second ").find("second "), std::string::npos);
    EXPECT_TRUE(eventually([&] { return stream->is_read(); }));
    stream->end();
    EXPECT_NE(client.hear("0\r\n\r\n").find("0\r\n\r\n"), std::string::npos);
    EXPECT_TRUE(eventually([&] { return ended == 1; }));
}

TEST_F(AnHttpServer, HandlesARequestAgainAfterAPause) {
    HttpClient client{path};
    client.ask("POST", "/pause", "body");
    EXPECT_EQ(status_in(HttpClient{path}.get("/")), 200U) << "others do not wait";
    is_known = true;
    pause->end();
    EXPECT_NE(client.hear("|body").find("POST/pause|body"), std::string::npos);
}

TEST_F(AnHttpServer, EndsWhileClientsBeginStreamsAndPauses) {
    auto other = std::make_unique<HttpServer>([this](const HttpRequest& request) -> HttpServer::Answer {
        if (request.path == "/pause") return std::make_shared<HttpPause>();
        return std::make_shared<HttpStream>("text/plain", [this] { ++ended; });
    });
    const auto place = temporary.path() / "other.sock";
    other->serve(listen_at(place), true);
    std::vector<std::unique_ptr<HttpClient>> clients;
    for (int i = 0; i < 200; ++i) {
        clients.push_back(std::make_unique<HttpClient>(place));
        clients.back()->ask("GET", i % 2 == 0 ? "/" : "/pause");
    }
    other.reset();
    SUCCEED() << "libmicrohttpd aborts if a connection sleeps then";
}

TEST_F(AnHttpServer, NoticesAtTheNextLineThatTheClientHasGone) {
    HttpClient client{path};
    client.ask("GET", "/stream");
    client.hear("first ");
    client.hang_up();
    EXPECT_TRUE(eventually([&] {
        stream->write("more");
        return ended == 1;
    }));
}

TEST_F(AnHttpServer, ClosesTheConnectionOfAClientThatDoesNotRead) {
    HttpClient client{path};
    client.ask("GET", "/stream");
    client.hear("first ");
    const std::string line(1000, 'x');
    EXPECT_TRUE(eventually([&] {
        stream->write(line);
        return ended == 1;
    }));
    EXPECT_TRUE(client.is_hung_up_on());
}

TEST_F(AnHttpServer, RefusesWhatIsTooLongOrNoHttp) {
    HttpClient long_body{path};
    long_body.ask("POST", "/", std::string(max_http_body + 1, 'x'));
    EXPECT_EQ(status_in(long_body.hear("4096 bytes")), 413U);
    HttpClient long_head{path};
    long_head.say("GET /" + std::string(100'000, 'x') + " HTTP/1.1\r\n\r\n");
    EXPECT_GE(status_in(long_head.hear("\r\n\r\n")), 400U);
    HttpClient noise{path};
    noise.say(std::string(1000, '\xff') + "\r\n\r\n");
    EXPECT_TRUE(noise.is_hung_up_on());
    EXPECT_EQ(status_in(HttpClient{path}.get("/")), 200U) << "and others are answered";
}

TEST_F(AnHttpServer, ClosesAConnectionOnWhichNothingHappens) {
    HttpServer hasty{[](const HttpRequest&) { return HttpReply{}; }, std::chrono::seconds{1}};
    const auto place = temporary.path() / "hasty.sock";
    hasty.serve(listen_at(place), true);
    EXPECT_TRUE(HttpClient{place}.is_hung_up_on());
}

TEST_F(AnHttpServer, ClosesConnectionsThatAreTooMany) {
    if (!tests::may_open(5000)) GTEST_SKIP() << "needs 5,000 descriptors (ulimit -Hn)";
    std::vector<std::unique_ptr<HttpClient>> clients;
    clients.reserve(max_http_connections);
    for (std::size_t i = 0; i < max_http_connections; ++i) clients.push_back(std::make_unique<HttpClient>(path));
    EXPECT_EQ(status_in(clients.back()->get("/")), 200U);
    EXPECT_TRUE(HttpClient{path}.is_hung_up_on());
    clients.clear();
    EXPECT_TRUE(eventually([&] { return status_in(HttpClient{path}.get("/")) == 200U; }));
}

TEST_F(AnHttpServer, AnswersAGetThatThrowsWith500AndGoesOn) {
    EXPECT_EQ(status_in(HttpClient{path}.get("/bug")), 500U);
    EXPECT_EQ(status_in(HttpClient{path}.get("/")), 200U);
}

TEST_F(AnHttpServer, EndsTheProcessAtAPostThatThrows) {
    GTEST_FLAG_SET(death_test_style, "threadsafe");
    const auto post = [&] {
        HttpClient client{path};
        std::filesystem::remove_all(temporary.path());  // No destructor will.
        client.ask("POST", "/bug");
        (void)client.hear("HTTP");
    };
    EXPECT_EXIT(post(), ::testing::ExitedWithCode(1), "the thread .HTTP. has failed.*: a bug");
}

}  // namespace
}  // namespace bellwether::node
