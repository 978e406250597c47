#include "protocol/workers/list_age.hpp"

#include <algorithm>
#include <iterator>

#include "protocol/base/params.hpp"

namespace bellwether::protocol {

// Both lists are sorted by name.
void ListAge::note(const std::vector<ElectionView>& list, Sent sent) {
    if (since_ != Sent{} && list == list_) return;
    std::vector<Sent> changed(list.size(), sent);
    std::size_t kept = 0;
    for (std::size_t i = 0; i < list.size() && kept < list_.size(); ++i) {
        if (list[i].name != list_[kept].name) continue;
        if (list[i] == list_[kept]) changed[i] = changed_[kept];
        ++kept;
    }
    if (since_ == Sent{} || kept < list_.size() || list.size() < long_list) whole_since_ = sent;
    list_ = list;
    changed_ = std::move(changed);
    since_ = sent;
}

Sent ListAge::since_for(Instance self, const Heartbeat& last) const {
    const Ack* ack = ack_for(self, last);
    return ack != nullptr && ack->heard >= whole_since_ ? std::min(ack->heard, since_) : Sent{};
}

std::vector<ElectionView> ListAge::changed_after(Sent list_since) const {
    if (list_since == Sent{}) return list_;
    std::vector<ElectionView> entries;
    for (std::size_t i = 0; list_since < since_ && i < list_.size(); ++i) {
        if (changed_[i] > list_since) entries.push_back(list_[i]);
    }
    return entries;
}

bool repeats_list(const Heartbeat& message, const Heartbeat& last) {
    return std::ranges::all_of(message.elections, [&](const ElectionView& view) {
        const ElectionView* known = find_view(last, view.name);
        return known != nullptr && *known == view;
    });
}

std::optional<Heartbeat> with_whole_list(const Heartbeat& message, const Heartbeat& last) {
    Heartbeat whole = message;
    whole.elections.clear();
    whole.elections.reserve(last.elections.size());
    // Of two entries with one name, the union has that of the first list.
    std::ranges::set_union(message.elections, last.elections, std::back_inserter(whole.elections), {},
                           &ElectionView::name, &ElectionView::name);
    if (whole.elections.size() > max_elections) return std::nullopt;
    return whole;
}

}  // namespace bellwether::protocol
