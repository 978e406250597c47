#include "client/calls/nest.hpp"

#include <utility>

namespace bellwether::calls {

namespace {

thread_local const Term* lock_of_thread = nullptr;

}  // namespace

Nest::Nest(const std::optional<Leadership>& inside) : of_thread_{lock_of_thread} {
    const Term* around = of_thread_ == nullptr && inside ? Term::of(*inside).get() : of_thread_;
    if (around == nullptr || !around->is_lock) return;
    outermost_ = around->outermost_lock ? around->outermost_lock : around->shared_from_this();
}

bool Nest::is_inner() const {
    return (of_thread_ != nullptr && of_thread_->is_at_work()) || (outermost_ && outermost_->is_at_work());
}

Nest::Entry::Entry(const Nest& nest, const std::shared_ptr<Term>& term)
    : before_{std::exchange(lock_of_thread, term.get())} {
    term->is_lock = true;
    if (nest.outermost_ && nest.outermost_->is_at_work()) term->outermost_lock = nest.outermost_;
}

Nest::Entry::~Entry() { lock_of_thread = before_; }

}  // namespace bellwether::calls
