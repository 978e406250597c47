#include "node/http/stream.hpp"

#include <algorithm>
#include <cstring>

#include <linux/sockios.h>
#include <microhttpd.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

namespace bellwether::node {

void HttpStream::write(std::string_view text) {
    const std::lock_guard lock{mutex_};
    if (ends_) return;
    if (unread_.size() + text.size() > most_unread_) {
        unread_.clear();
        ends_ = true;
        if (connection_ != nullptr) ::shutdown(descriptor_, SHUT_RDWR);
    } else {
        unread_ += text;
    }
    wake();
}

void HttpStream::end() {
    const std::lock_guard lock{mutex_};
    ends_ = true;
    wake();
}

bool HttpStream::is_read() const {
    const std::lock_guard lock{mutex_};
    int unread = 0;
    return unread_.empty() && connection_ != nullptr && ::ioctl(descriptor_, SIOCOUTQ, &unread) == 0 && unread == 0;
}

bool HttpStream::is_closed() const {
    const std::lock_guard lock{mutex_};
    pollfd item{.fd = descriptor_, .events = 0, .revents = 0};
    return ends_ || (connection_ != nullptr && ::poll(&item, 1, 0) == 1 && (item.revents & POLLHUP) != 0);
}

void HttpStream::wake() {
    if (connection_ != nullptr && std::exchange(sleeps_, false)) MHD_resume_connection(connection_);
}

std::ptrdiff_t HttpStream::read(char* to, std::size_t size) {
    const std::lock_guard lock{mutex_};
    if (unread_.empty() && ends_) return MHD_CONTENT_READER_END_OF_STREAM;
    if (unread_.empty()) {
        sleeps_ = true;
        MHD_suspend_connection(connection_);
        return 0;
    }
    const std::size_t count = std::min(size, unread_.size());
    std::memcpy(to, unread_.data(), count);
    unread_.erase(0, count);
    return static_cast<std::ptrdiff_t>(count);
}

void HttpPause::end() {
    const std::lock_guard lock{mutex_};
    if (!std::exchange(is_over_, true) && connection_ != nullptr) MHD_resume_connection(connection_);
}

}  // namespace bellwether::node
