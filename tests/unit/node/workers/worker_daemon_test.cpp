// A whole worker in this process, whose voter is not up.
#include "node/workers/worker_daemon.hpp"

#include <unistd.h>

#include <csignal>
#include <future>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/mesh_keys.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/patience.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

class AWorkerDaemon : public ::testing::Test {
protected:
    AWorkerDaemon() {
        tests::write_secret(folder.path(), "workers", tests::new_keys());
        before.file.cluster = "test";
        before.file.security.secret_key_dir = folder.path();
        before.file.nodes = {{.name = "alpha",
                              .id = {1},
                              .workers = {"127.0.0.1", tests::free_port()},
                              .public_keys = {tests::new_keys().public_key}}};
    }

    [[nodiscard]] WorkerDaemon start() { return {before, "web", run, signals}; }

    // Runs one until it has answered, as JSON, and then stops it as a service manager would.
    std::string answer_in_one_life(const std::string& type) {
        WorkerDaemon daemon = start();
        auto status = std::async(std::launch::async, [&] { return daemon.run(); });
        zmq::socket_t control{client, ZMQ_DEALER};
        control.set(zmq::sockopt::linger, 0);
        control.set(zmq::sockopt::rcvtimeo, tests::patience_ms);
        control.connect("ipc://" + (run / "control.sock").string());
        const protocol::Frame request = protocol::encode_request({.id = 1, .type = type});
        control.send(zmq::buffer(request.data(), request.size()), zmq::send_flags::none);
        zmq::message_t reply;
        EXPECT_TRUE(control.recv(reply));
        ::kill(::getpid(), SIGTERM);
        EXPECT_EQ(status.get(), ExitStatus::clean);
        before = daemon.bequest();
        return protocol::to_json(protocol::Frame{reply.data<std::byte>(), reply.data<std::byte>() + reply.size()})
            .value_or("");
    }

    tests::TemporaryDirectory folder;
    std::filesystem::path run = folder.path() / "run/test/web";
    Signals signals;
    zmq::context_t client;
    Bequest before;
};

TEST_F(AWorkerDaemon, AnswersWhileItWaitsForItsVoters) {
    const std::string status = answer_in_one_life("status");
    EXPECT_THAT(status, HasSubstr(R"("node":"web")"));
    EXPECT_THAT(status, HasSubstr(R"("worker":true)"));
    EXPECT_THAT(answer_in_one_life("history"), HasSubstr("a worker keeps no history"));
}

TEST_F(AWorkerDaemon, PassesItsDrainOnToItsNextLifeUntilThatIsEnded) {
    EXPECT_THAT(answer_in_one_life("drain"), HasSubstr(R"("type":"done")"));
    EXPECT_THAT(answer_in_one_life("status"), HasSubstr(R"("draining":true)"));
    (void)answer_in_one_life("undrain");
    EXPECT_THAT(answer_in_one_life("status"), ::testing::Not(HasSubstr(R"("draining":true)")));
}

TEST_F(AWorkerDaemon, TellsASecondOneOfItsNameWhatToDo) {
    const WorkerDaemon first = start();
    EXPECT_THAT([&] { (void)start(); },
                ::testing::ThrowsMessage<std::runtime_error>(HasSubstr("--node or a --run-dir")));
}

TEST_F(AWorkerDaemon, LeavesNoFilesWithoutItsKey) {
    std::filesystem::remove(folder.path() / "workers.secret");
    EXPECT_THROW((void)start(), WrongCall);
    EXPECT_FALSE(std::filesystem::exists(folder.path() / "run"));
}

}  // namespace
}  // namespace bellwether::node
