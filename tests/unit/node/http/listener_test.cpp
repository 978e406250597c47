#include "node/http/listener.hpp"

#include <stdexcept>
#include <string>

#include <gtest/gtest.h>
#include <sys/stat.h>

#include "tests/support/http_client.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/no_descriptors.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

TEST(AnHttpListener, ReplacesASocketThatIsThereAndObeysTheUmask) {
    const tests::TemporaryDirectory temporary;
    const auto path = temporary.path() / "http.sock";
    const Descriptor older = listen_at(path);
    const mode_t before = ::umask(0027);
    const Descriptor newer = listen_at(path);
    ::umask(before);
    EXPECT_EQ(tests::mode_of(path), 0750U) << "only the owner may write, and so connect";
    EXPECT_NO_THROW(tests::HttpClient{path});
}

TEST(AnHttpListener, AtAPortThatIsTakenNamesIt) {
    const Endpoint endpoint{"127.0.0.1", tests::free_port()};
    const Descriptor older = listen_at(endpoint);
    try {
        const Descriptor newer = listen_at(endpoint);
        FAIL();
    } catch (const std::runtime_error& error) {
        EXPECT_NE(std::string{error.what()}.find("127.0.0.1:" + std::to_string(endpoint.port)), std::string::npos);
    }
}

TEST(AnHttpListener, SaysThatNoDescriptorIsLeft) {
    try {
        const tests::NoDescriptors none;
        (void)listen_at(Endpoint{"127.0.0.1", 7180});
        FAIL();
    } catch (const std::runtime_error& error) {
        EXPECT_STREQ(error.what(), "cannot answer HTTP at 127.0.0.1:7180: Too many open files");
    }
}

}  // namespace
}  // namespace bellwether::node
