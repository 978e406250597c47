#include "client/calls/nest.hpp"

#include <algorithm>
#include <ranges>
#include <thread>
#include <utility>

namespace bellwether::calls {

namespace {

thread_local const Term* lock_of_thread = nullptr;

}  // namespace

Nest::Nest(const std::optional<Leadership>& inside) : of_thread_{lock_of_thread} {
    const auto add = [this](std::shared_ptr<const Term> term) {
        if (term && term->is_at_work() && !std::ranges::contains(around_, term)) around_.push_back(std::move(term));
    };
    const Term* named = inside ? Term::of(*inside).get() : nullptr;
    for (const Term* near : {named, of_thread_}) {
        if (near == nullptr || !near->as_lock) continue;
        outermost_ = near->as_lock->outermost ? near->as_lock->outermost : near->shared_from_this();
        for (const auto& outer : near->as_lock->around) add(outer.lock());
        add(near->shared_from_this());
    }
}

bool Nest::is_inner() const {
    return (of_thread_ != nullptr && of_thread_->is_at_work()) || (outermost_ && outermost_->is_at_work());
}

std::vector<protocol::OuterLock> Nest::locks_around() const {
    std::vector<protocol::OuterLock> locks;
    for (const auto& term : around_) {
        if (!term->is_at_work()) continue;
        if (locks.size() == protocol::max_outer_locks) locks.erase(locks.begin());
        locks.push_back({term->as_lock->name, term->token(), term->as_lock->thread == std::this_thread::get_id()});
    }
    return locks;
}

Nest::Entry::Entry(const Nest& nest, const protocol::ElectionName& name, const std::shared_ptr<Term>& term)
    : before_{lock_of_thread} {
    const bool is_inside = nest.outermost_ && nest.outermost_->is_at_work();
    term->as_lock = {.name = name,
                     .thread = std::this_thread::get_id(),
                     .outermost = is_inside ? nest.outermost_ : nullptr,
                     .around = {std::from_range, nest.around_}};
    lock_of_thread = term.get();
}

Nest::Entry::~Entry() { lock_of_thread = before_; }

}  // namespace bellwether::calls
