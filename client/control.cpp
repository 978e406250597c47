#include "client/control.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include <zmq.hpp>

#include "client/access.hpp"
#include "client/clock.hpp"
#include "client/connection.hpp"
#include "client/locate.hpp"
#include "client/timeout.hpp"
#include "protocol/base/run_directory.hpp"

namespace bellwether::client {

using std::chrono::milliseconds;

namespace {

// How often to check whether the daemon has ended before it answered.
constexpr milliseconds look_interval{100};

std::filesystem::path socket_in(const std::filesystem::path& run_dir) { return run_dir / protocol::control_socket; }

// Returns the errno of a connection attempt, 0 if a process listens.
int try_connect(const std::filesystem::path& path) {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    const std::string text = path.string();
    if (text.size() >= sizeof address.sun_path) return ENAMETOOLONG;
    std::ranges::copy(text, address.sun_path);
    const int fd = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0) return errno;
    const bool connected = ::connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
    // EAGAIN means that the daemon listens, but that too many connections wait to be accepted.
    const int error = connected || errno == EAGAIN ? 0 : errno;
    ::close(fd);
    return error;
}

std::string seconds_of(milliseconds span) {
    std::string text = std::to_string(span.count() / 1000);
    if (span.count() % 1000 != 0) text += '.' + std::to_string(span.count() % 1000 / 100);
    return text + " s";
}

}  // namespace

std::optional<NoReply> why_not_reachable(const std::filesystem::path& run_dir) {
    const int error = try_connect(socket_in(run_dir));
    if (error == 0) return std::nullopt;
    if (error == EACCES) return NoReply{NoReply::Why::forbidden, why_forbidden(socket_in(run_dir))};
    const std::string path = socket_in(run_dir).string();
    std::string text = "cannot reach the daemon at " + path + ": " + std::strerror(error);
    if (error == ENOENT) text = "no daemon at " + run_dir.string() + ": there is no " + path;
    if (error == ECONNREFUSED) text = "no daemon at " + run_dir.string() + ": no process listens on " + path;
    // The socket may be left over from a trial, while the daemon of the system runs.
    if (const auto closed = error == ECONNREFUSED ? closed_run_directory() : std::nullopt)
        text += ". Another daemon may run where this user cannot look. " + why_forbidden(*closed);
    return NoReply{NoReply::Why::no_daemon, std::move(text)};
}

std::variant<protocol::Frame, NoReply> ask(const std::filesystem::path& run_dir,
                                           const protocol::ControlRequest& request, milliseconds timeout) {
    if (auto hindrance = why_not_reachable(run_dir)) return std::move(*hindrance);
    zmq::context_t context;
    Connection connection{context, run_dir};
    connection.send(protocol::encode_request(request));
    for (protocol::Duration left = clamped(timeout); left > protocol::Duration::zero();) {
        const protocol::Time begin = now();
        connection.wait(std::min(std::chrono::ceil<milliseconds>(left), look_interval));
        // A wait that ends much too late means that this host stood still, so the daemon could not answer meanwhile.
        left -= std::min<protocol::Duration>(now() - begin, 2 * look_interval);
        if (auto frame = connection.receive()) return std::move(*frame);
        if (connection.is_lost()) {
            return NoReply{NoReply::Why::lost, "the daemon at " + run_dir.string() + " ended before it answered"};
        }
    }
    return NoReply{NoReply::Why::late,
                   "the daemon at " + run_dir.string() + " has not answered within " + seconds_of(timeout)};
}

}  // namespace bellwether::client
