#include "node/http/listener.hpp"

#include <stdexcept>
#include <string>
#include <system_error>

#include <gtest/gtest.h>
#include <sys/resource.h>

#include "tests/support/http_client.hpp"
#include "tests/support/mesh_sockets.hpp"
#include "tests/support/temporary_directory.hpp"

namespace bellwether::node {
namespace {

TEST(AnHttpListener, ReplacesASocketThatIsThereAndLetsNoOtherUserIn) {
    const tests::TemporaryDirectory temporary;
    const auto path = temporary.path() / "http.sock";
    const Descriptor older = listen_at(path);
    const Descriptor newer = listen_at(path);
    EXPECT_EQ(tests::mode_of(path), 0600U);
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

// As long as it lives, this process can open nothing.
class NoDescriptors {
public:
    NoDescriptors() {
        // UBSan needs a pipe when it first checks a call through a virtual table, such as that for the text of an
        // error.
        (void)std::generic_category().message(EMFILE);
        ::getrlimit(RLIMIT_NOFILE, &before_);
        const rlimit none{.rlim_cur = 0, .rlim_max = before_.rlim_max};
        ::setrlimit(RLIMIT_NOFILE, &none);
    }
    ~NoDescriptors() { ::setrlimit(RLIMIT_NOFILE, &before_); }
    NoDescriptors(const NoDescriptors&) = delete;
    NoDescriptors& operator=(const NoDescriptors&) = delete;

private:
    rlimit before_{};
};

TEST(AnHttpListener, SaysThatNoDescriptorIsLeft) {
    try {
        const NoDescriptors none;
        (void)listen_at(Endpoint{"127.0.0.1", 7180});
        FAIL();
    } catch (const std::runtime_error& error) {
        EXPECT_STREQ(error.what(), "cannot answer HTTP at 127.0.0.1:7180: Too many open files");
    }
}

}  // namespace
}  // namespace bellwether::node
