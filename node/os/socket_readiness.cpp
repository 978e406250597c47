#include "node/os/socket_readiness.hpp"

#include <poll.h>

namespace bellwether::node {

bool SocketReadiness::may_be_readable() {
    if (!touched_ && looks_itself_) {
        pollfd readiness{.fd = fd_, .events = POLLIN, .revents = 0};
        touched_ = ::poll(&readiness, 1, 0) != 0;
    }
    return touched_;
}

bool SocketReadiness::has_more() {
    if (touched_) touched_ = (socket_->get(zmq::sockopt::events) & ZMQ_POLLIN) != 0;
    return touched_;
}

}  // namespace bellwether::node
