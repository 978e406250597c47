// The place of one call for a lock among the locks around it. The daemon serves an inner lock even at a drain, and
// finds a deadlock.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "client/bellwether.hpp"
#include "client/calls/term.hpp"
#include "protocol/messages/lock_call.hpp"

namespace bellwether::calls {

// Of the locks of other threads, only the outermost makes a call an inner one. Otherwise threads that begin each other
// under locks would hold up a drain for ever.
class Nest {
public:
    explicit Nest(const std::optional<Leadership>& inside);

    [[nodiscard]] bool is_inner() const;
    [[nodiscard]] std::vector<protocol::OuterLock> locks_around() const;

    // While it exists, this thread holds the lock of that term.
    class Entry {
    public:
        Entry(const Nest& nest, const protocol::ElectionName& name, const std::shared_ptr<Term>& term);
        ~Entry();
        Entry(const Entry&) = delete;
        Entry& operator=(const Entry&) = delete;

    private:
        const Term* before_;
    };

private:
    const Term* of_thread_;  // The innermost lock that this thread holds.
    std::shared_ptr<const Term> outermost_;
    std::vector<std::shared_ptr<const Term>> around_;  // From the outside in.
};

}  // namespace bellwether::calls
