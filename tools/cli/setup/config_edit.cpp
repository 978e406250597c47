#include "tools/cli/setup/config_edit.hpp"

#include <algorithm>
#include <cstddef>
#include <ranges>
#include <set>
#include <utility>
#include <variant>

#include "node/config/document.hpp"

namespace bellwether::cli {

namespace {

using node::Array;
using node::Entry;
using node::Place;
using node::Table;
using node::Value;

constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";

bool is_blank(std::string_view text) { return text.find_first_not_of(" \t\r") == std::string_view::npos; }

// Collects changes to a text and applies them all at once.
class Editor {
public:
    explicit Editor(std::string_view text)
        : text_(text), line_break_(text.find("\r\n") == std::string_view::npos ? "\n" : "\r\n") {}

    [[nodiscard]] std::size_t offset(Place place) const {
        std::size_t at = 0;
        for (int line = 1; line < place.line; ++line) at = std::min(text_.find('\n', at), text_.size() - 1) + 1;
        if (place.line == 1 && text_.starts_with(byte_order_mark)) at += byte_order_mark.size();
        // Columns count characters, so skip the remaining bytes of each UTF-8 character.
        for (int column = 1; column < place.column && at < text_.size(); ++column) {
            ++at;
            while (at < text_.size() && (static_cast<unsigned char>(text_[at]) & 0xC0U) == 0x80U) ++at;
        }
        return at;
    }

    [[nodiscard]] std::string_view between(std::size_t begin, std::size_t end) const {
        return text_.substr(begin, end - begin);
    }
    [[nodiscard]] bool is_inline(const Value& value) const { return text_.substr(offset(value.place), 1) == "{"; }

    [[nodiscard]] std::size_t line_begin(std::size_t at) const {
        const std::size_t before = at == 0 ? std::string_view::npos : text_.rfind('\n', at - 1);
        return before == std::string_view::npos ? 0 : before + 1;
    }
    // Returns the position before the line break.
    [[nodiscard]] std::size_t line_end(std::size_t at) const {
        const std::size_t end = std::min(text_.find('\n', at), text_.size());
        return end > at && text_[end - 1] == '\r' ? end - 1 : end;
    }

    void insert(std::size_t at, std::string words) { changes_.push_back({at, at, std::move(words)}); }
    void replace(std::size_t begin, std::size_t end, std::string words) {
        changes_.push_back({begin, end, std::move(words)});
    }
    void add_line_after(std::size_t at, const std::string& line) { insert(line_end(at), line_break_ + line); }
    void add_lines(std::size_t at, const std::vector<std::string>& lines) {
        std::string all;
        for (const std::string& line : lines) all += line + line_break_;
        insert(at, std::move(all));
    }
    void append_lines(std::vector<std::string> lines) {
        if (!text_.ends_with('\n')) lines.insert(lines.begin(), "");
        add_lines(text_.size(), lines);
    }
    void remove_line(std::size_t begin) { replace(begin, std::min(text_.find('\n', begin), text_.size() - 1) + 1, ""); }

    // Returns where the comments directly above this position begin. If other text stands before it on its line, it has
    // no comments of its own.
    [[nodiscard]] std::size_t begin_with_comments(std::size_t at) const {
        std::size_t begin = line_begin(at);
        if (!is_blank(between(begin, at))) return at;
        while (begin > 0) {
            const std::size_t above = line_begin(begin - 1);
            const std::string_view line = between(above, begin);
            const std::size_t first = line.find_first_not_of(" \t");
            if (first == std::string_view::npos || line[first] != '#') break;
            begin = above;
        }
        return begin;
    }

    [[nodiscard]] std::string_view text() const { return text_; }

    // Applies the changes from the last to the first, so that none of them moves another one.
    [[nodiscard]] std::string result() {
        std::stable_sort(changes_.begin(), changes_.end(),
                         [](const Change& a, const Change& b) { return a.begin < b.begin; });
        std::string result{text_};
        for (const Change& change : std::views::reverse(changes_)) {
            result.replace(change.begin, change.end - change.begin, change.words);
        }
        return result;
    }

private:
    struct Change {
        std::size_t begin{};
        std::size_t end{};
        std::string words;
    };

    std::string_view text_;
    std::string line_break_;
    std::vector<Change> changes_;
};

// Returns the last entry that is written inside the table itself, and not in a separate [table] elsewhere in the file.
const Entry* last_entry(const Editor& editor, const Table& table) {
    const Entry* last = nullptr;
    for (const Entry& entry : table.entries) {
        const bool is_elsewhere = std::holds_alternative<Table>(entry.value.data) && !editor.is_inline(entry.value);
        if (!is_elsewhere && (last == nullptr || last->value.end < entry.value.end)) last = &entry;
    }
    return last;
}

// Adds an entry in the style of the table's other entries.
void add_entry(Editor& editor, const Value& table, const std::string& words) {
    const Entry* last = last_entry(editor, std::get<Table>(table.data));
    const std::size_t begin = editor.offset(table.place);
    if (editor.is_inline(table)) {
        last == nullptr ? editor.replace(begin, editor.offset(table.end), "{ " + words + " }")
                        : editor.insert(editor.offset(last->value.end), ", " + words);
        return;
    }
    // Repeat what stands before the key: blanks, or the name of the table and a dot.
    const std::size_t model = last == nullptr ? begin : editor.offset(last->place);
    const std::string before{editor.between(editor.line_begin(model), model)};
    editor.add_line_after(last == nullptr ? begin : editor.offset(last->value.end), before + words);
}

void set_entry(Editor& editor, const Value& table, const std::string& key, const std::string& value) {
    if (const Entry* old = std::get<Table>(table.data).find(key)) {
        editor.replace(editor.offset(old->value.place), editor.offset(old->value.end), value);
    } else {
        add_entry(editor, table, key + " = " + value);
    }
}

// Adds the table before the first node and the comments above it, or at the end of the file if there are no [[node]]
// tables.
void add_security(Editor& editor, const Value* nodes, const std::string& words) {
    const auto* list = nodes == nullptr ? nullptr : std::get_if<Array>(&nodes->data);
    if (list == nullptr || list->empty() || editor.is_inline(list->front())) {
        editor.append_lines({"", "[security]", words});
        return;
    }
    const std::size_t at = editor.begin_with_comments(editor.offset(list->front().place));
    editor.add_lines(at, {"[security]", words, ""});
}

void set_mode(Editor& editor, const Table& file, node::SecurityMode mode) {
    const std::string word = node::quote(to_string(mode));
    const Entry* security = file.find("security");
    if (security == nullptr) {
        const Entry* nodes = file.find("node");
        add_security(editor, nodes == nullptr ? nullptr : &nodes->value, "mode = " + word);
        return;
    }
    set_entry(editor, security->value, "mode", word);
}

std::string quoted_list(const std::vector<std::string>& keys) {
    std::string list;
    for (const std::string& key : keys) list += (list.empty() ? "" : ", ") + node::quote(key);
    return keys.size() == 1 ? list : "[" + list + "]";
}

std::vector<std::string> texts_of(const Value& value) {
    std::vector<std::string> texts;
    if (const auto* array = std::get_if<Array>(&value.data)) {
        for (const Value& each : *array) texts.push_back(std::get<std::string>(each.data));
    } else {
        texts.push_back(std::get<std::string>(value.data));
    }
    return texts;
}

// Appends an item to an array. It gets a line of its own if the last one has one.
void append_item(Editor& editor, const Value& last, const std::string& item) {
    const std::size_t begin = editor.offset(last.place);
    const std::size_t end = editor.offset(last.end);
    const std::string before{editor.between(editor.line_begin(begin), begin)};
    std::string_view rest = editor.between(end, editor.line_end(end));
    const bool has_comma = rest.starts_with(',');
    if (has_comma) rest.remove_prefix(1);
    const bool ends_line = is_blank(rest) || rest.substr(rest.find_first_not_of(" \t")).starts_with('#');
    if (!ends_line || !is_blank(before)) {
        editor.insert(end, ", " + item);
        return;
    }
    if (!has_comma) editor.insert(end, ",");
    editor.add_line_after(end, before + item + (has_comma ? "," : ""));
}

// Removes the first keys together with their comments. If only the first key has a comment above it, that comment is
// about the whole list and stays.
void drop_first_keys(Editor& editor, const Array& keys, std::size_t kept) {
    const std::size_t first = editor.offset(keys.front().place);
    const std::size_t first_kept = editor.offset((keys.end() - static_cast<std::ptrdiff_t>(kept))->place);
    const std::size_t begin_kept = editor.begin_with_comments(first_kept);
    const bool has_comments = editor.between(begin_kept, first_kept).find('#') != std::string_view::npos;
    has_comments ? editor.replace(editor.begin_with_comments(first), begin_kept, "")
                 : editor.replace(first, first_kept, "");
}

void set_keys(Editor& editor, const Value& old, const std::vector<std::string>& keys) {
    const std::size_t begin = editor.offset(old.place);
    const std::size_t end = editor.offset(old.end);
    const std::vector<std::string> had = texts_of(old);
    const bool has_lines = editor.between(begin, end).find('\n') != std::string_view::npos;
    const auto* array = std::get_if<Array>(&old.data);
    const bool one_more = keys.size() == had.size() + 1 && std::equal(had.begin(), had.end(), keys.begin());
    const bool last_ones = keys.size() < had.size() && std::equal(keys.rbegin(), keys.rend(), had.rbegin());
    if (array != nullptr && has_lines && one_more) {
        append_item(editor, array->back(), node::quote(keys.back()));
    } else if (array != nullptr && has_lines && last_ones) {
        drop_first_keys(editor, *array, keys.size());
    } else {
        editor.replace(begin, end, quoted_list(keys));
    }
}

const Value& list_of_nodes(const Table& file) { return file.find("node")->value; }

const Value& node_named(const Table& file, const std::string& name) {
    return *std::ranges::find_if(std::get<Array>(list_of_nodes(file).data), [&](const Value& each) {
        return std::get<std::string>(std::get<Table>(each.data).find("name")->value.data) == name;
    });
}

void set_keys(Editor& editor, const Table& file, const std::string& name, const std::vector<std::string>& keys) {
    const Value& table = node_named(file, name);
    const Entry* old = std::get<Table>(table.data).find("public_key");
    old == nullptr ? add_entry(editor, table, "public_key = " + quoted_list(keys)) : set_keys(editor, old->value, keys);
}

// Removes an item of an array or of an inline table, with the comma behind it or else the one before it.
void remove_item(Editor& editor, std::size_t begin, std::size_t end) {
    const std::string_view text = editor.text();
    const std::size_t behind = text.find_first_not_of(" \t", end);
    const std::size_t before = text.find_last_not_of(" \t", begin - 1);
    if (text.at(behind) == ',') {
        end = text.find_first_not_of(" \t", behind + 1);
    } else if (text.at(before) == ',') {
        begin = before;
    }
    editor.replace(begin, end, "");
}

// The numbers of the lines that have a part of this value. Those of a table need not follow each other.
void collect_lines(const Editor& editor, const Value& value, std::set<int>& lines) {
    lines.insert(value.place.line);
    const auto* array = std::get_if<Array>(&value.data);
    const auto has_header = [&](const Value& each) {
        return std::holds_alternative<Table>(each.data) && !editor.is_inline(each);
    };
    if (has_header(value)) {
        for (const Entry& entry : std::get<Table>(value.data).entries) collect_lines(editor, entry.value, lines);
    } else if (array != nullptr && std::ranges::any_of(*array, has_header)) {
        for (const Value& each : *array) collect_lines(editor, each, lines);
    } else {
        for (int line = value.place.line; line <= value.end.line; ++line) lines.insert(line);
    }
}

void remove_value(Editor& editor, Place begin, const Value& value, bool is_item) {
    if (is_item) return remove_item(editor, editor.offset(begin), editor.offset(value.end));
    std::set<int> lines;
    collect_lines(editor, value, lines);
    for (const int line : lines) editor.remove_line(editor.offset({line, 1}));
}

void remove_priorities(Editor& editor, const Table& file, const std::string& name) {
    const Entry* elections = file.find("elections");
    if (elections == nullptr) return;
    for (const Entry& election : std::get<Table>(elections->value.data).entries) {
        const Entry* priorities = std::get<Table>(election.value.data).find("priority");
        const Entry* own = priorities == nullptr ? nullptr : std::get<Table>(priorities->value.data).find(name);
        if (own != nullptr) remove_value(editor, own->place, own->value, editor.is_inline(priorities->value));
    }
}

}  // namespace

std::string edited(std::string_view text, const ConfigEdit& edit) {
    const auto document = node::parse_document(text);
    const auto& file = std::get<Table>(document);
    Editor editor{text};
    for (const auto& [name, keys] : edit.public_keys) set_keys(editor, file, name, keys);
    if (edit.mode) set_mode(editor, file, *edit.mode);
    return editor.result();
}

std::string with_node(std::string_view text, const std::vector<std::string>& lines) {
    const auto document = node::parse_document(text);
    const Value& last = std::get<Array>(list_of_nodes(std::get<Table>(document)).data).back();
    Editor editor{text};
    if (editor.is_inline(last)) {
        std::string keys;
        for (const std::string& line : lines) keys += (keys.empty() ? "" : ", ") + line.substr(0, line.find("  #"));
        append_item(editor, last, "{ " + keys + " }");
    } else {
        std::vector<std::string> table{"", "[[node]]"};
        table.insert(table.end(), lines.begin(), lines.end());
        editor.append_lines(std::move(table));
    }
    return editor.result();
}

std::string with_role(std::string_view text, const std::string& name, node::Role role) {
    const auto document = node::parse_document(text);
    Editor editor{text};
    set_entry(editor, node_named(std::get<Table>(document), name), "role", node::quote(to_string(role)));
    return editor.result();
}

std::string without_node(std::string_view text, const std::string& name, const std::string& comment) {
    const auto document = node::parse_document(text);
    const auto& file = std::get<Table>(document);
    const Value& table = node_named(file, name);
    Editor editor{text};
    editor.add_lines(editor.offset({table.place.line, 1}), {comment});
    remove_value(editor, table.place, table, editor.is_inline(table));
    remove_priorities(editor, file, name);
    return editor.result();
}

}  // namespace bellwether::cli
