#include "protocol/workers/list_age.hpp"

#include <gtest/gtest.h>

#include <random>
#include <string>

#include "protocol/base/params.hpp"

namespace bellwether::protocol {
namespace {

constexpr Instance list_sender{{1}, {7}};

std::vector<ElectionView> list_of_size(std::size_t size, std::size_t first = 1000) {
    std::vector<ElectionView> list;
    while (list.size() < size) list.push_back({.name = *ElectionName::parse("e" + std::to_string(first++))});
    return list;
}

Heartbeat acknowledging(Sent heard) {
    return {.acks = {{.peer = list_sender.node, .incarnation = list_sender.incarnation, .heard = heard}}};
}

std::size_t entries_after(const ListAge& age, Sent heard) {
    return age.changed_after(age.since_for(list_sender, acknowledging(heard))).size();
}

TEST(ListAge, AShortMessageHasTheEntriesThatChangedAfterTheAck) {
    std::vector<ElectionView> list = list_of_size(10);
    ListAge age;
    age.note(list, Sent{1});
    list[3].term = {1};
    age.note(list, Sent{2});
    list.push_back(list_of_size(1, 2000).front());
    age.note(list, Sent{3});
    EXPECT_EQ(entries_after(age, {}), 11U);
    EXPECT_EQ(entries_after(age, {1}), 2U);
    EXPECT_EQ(entries_after(age, {2}), 1U);
    EXPECT_EQ(entries_after(age, {3}), 0U);
}

TEST(ListAge, TheListGoesWholeAfterAnEntryHasGone) {
    ListAge age;
    age.note(list_of_size(10), Sent{1});
    age.note(list_of_size(10, 1001), Sent{2});
    EXPECT_EQ(age.since_for(list_sender, acknowledging({1})), Sent{});
    EXPECT_EQ(entries_after(age, {2}), 0U);
}

TEST(ListAge, ShortMessagesCannotMakeAListLongerThanTheLimit) {
    const Heartbeat last{.elections = list_of_size(max_elections)};
    EXPECT_TRUE(with_whole_list({.elections = list_of_size(1)}, last));
    EXPECT_FALSE(with_whole_list({.elections = list_of_size(1, 9000)}, last));
}

TEST(ListAge, TheReceiverHasTheSendersListWhateverMessagesAndAcksAreLost) {
    std::minstd_rand dice{1};
    const std::vector<ElectionView> names = list_of_size(8);
    std::vector<ElectionView> list;
    ListAge age;
    Heartbeat last;
    Sent acknowledged{};
    for (Sent sent{1}; sent.value < 5000; ++sent.value) {
        ElectionView view = names[dice() % names.size()];
        view.term = {dice() % 2};
        auto place = std::ranges::lower_bound(list, view.name, {}, &ElectionView::name);
        if (place != list.end() && place->name == view.name) place = list.erase(place);
        if (dice() % 8 != 0) list.insert(place, view);
        age.note(list, sent);

        const Sent since = age.since_for(list_sender, acknowledging(acknowledged));
        const Heartbeat message{.sent = sent, .elections = age.changed_after(since)};
        if (dice() % 3 == 0) continue;
        ASSERT_TRUE(has_list_of(message, since, last));
        last = since == Sent{} ? message : with_whole_list(message, last).value();
        ASSERT_EQ(last.elections, list) << sent.value;
        if (dice() % 3 == 0) acknowledged = sent;
    }
}

}  // namespace
}  // namespace bellwether::protocol
