// The place of one call for a lock among the locks around it. The daemon serves an inner lock even at a drain.
#pragma once

#include <memory>
#include <optional>

#include "client/bellwether.hpp"
#include "client/calls/term.hpp"

namespace bellwether::calls {

// Of the locks of other threads, only the outermost counts. Otherwise threads that begin each other under locks would
// hold up a drain for ever.
class Nest {
public:
    explicit Nest(const std::optional<Leadership>& inside);

    [[nodiscard]] bool is_inner() const;

    // While it exists, this thread holds the lock of that term.
    class Entry {
    public:
        Entry(const Nest& nest, const std::shared_ptr<Term>& term);
        ~Entry();
        Entry(const Entry&) = delete;
        Entry& operator=(const Entry&) = delete;

    private:
        const Term* before_;
    };

private:
    const Term* of_thread_;  // The innermost lock that this thread holds.
    std::shared_ptr<const Term> outermost_;
};

}  // namespace bellwether::calls
