#include "tests/virtual/sim/story_files.hpp"

#include <algorithm>
#include <filesystem>
#include <string>

namespace bellwether::sim {

namespace {

std::vector<std::shared_ptr<const Story>> read_all() {
    std::vector<std::shared_ptr<const Story>> stories;
    for (const auto& entry : std::filesystem::directory_iterator{BELLWETHER_STORIES}) {
        if (entry.path().extension() == ".plan") stories.push_back(read_story(entry.path().string()));
    }
    std::ranges::sort(stories, [](const auto& a, const auto& b) { return a->file < b->file; });
    return stories;
}

}  // namespace

const std::vector<std::shared_ptr<const Story>>& all_stories() {
    static const std::vector<std::shared_ptr<const Story>> stories = read_all();
    return stories;
}

std::string_view name_of(const Story& story) {
    std::string_view name = story.file;
    name.remove_prefix(name.rfind('/') + 1);
    return name.substr(0, name.rfind('.'));
}

std::shared_ptr<const Story> story_named(std::string_view name) {
    const auto& stories = all_stories();
    const auto place = std::ranges::find_if(stories, [&](const auto& story) { return name_of(*story) == name; });
    return place == stories.end() ? nullptr : *place;
}

}  // namespace bellwether::sim
