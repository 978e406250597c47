#include "tools/cli/setup/config_edit.hpp"

#include <algorithm>
#include <cstddef>
#include <ranges>
#include <set>
#include <utility>
#include <variant>

#include "node/config/document.hpp"
#include "tools/cli/setup/editor.hpp"

namespace bellwether::cli {

namespace {

using node::Array;
using node::Entry;
using node::Place;
using node::Table;
using node::Value;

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
void add_table(Editor& editor, const Table& file, const std::string& header, const std::string& words) {
    const Entry* nodes = file.find("node");
    const auto* list = nodes == nullptr ? nullptr : std::get_if<Array>(&nodes->value.data);
    if (list == nullptr || list->empty() || editor.is_inline(list->front())) {
        editor.append_lines({"", header, words});
        return;
    }
    const std::size_t at = editor.begin_with_comments(editor.offset(list->front().place));
    editor.add_lines(at, {header, words, ""});
}

void set_mode(Editor& editor, const Table& file, node::SecurityMode mode) {
    const std::string word = node::quote(to_string(mode));
    const Entry* security = file.find("security");
    security == nullptr ? add_table(editor, file, "[security]", "mode = " + word)
                        : set_entry(editor, security->value, "mode", word);
}

// Unlike node::quote(), this does not cut a long host name.
std::string endpoint_value(const node::Endpoint& endpoint) { return '"' + endpoint.str() + '"'; }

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
    const bool has_comments = editor.between(begin_kept, first_kept).contains('#');
    has_comments ? editor.replace(editor.begin_with_comments(first), begin_kept, "")
                 : editor.replace(first, first_kept, "");
}

void set_keys(Editor& editor, const Value& old, const std::vector<std::string>& keys) {
    const std::size_t begin = editor.offset(old.place);
    const std::size_t end = editor.offset(old.end);
    const std::vector<std::string> had = texts_of(old);
    const bool has_lines = editor.between(begin, end).contains('\n');
    const auto* array = std::get_if<Array>(&old.data);
    const bool one_more = keys.size() == had.size() + 1 && std::ranges::equal(keys | std::views::take(had.size()), had);
    const bool last_ones =
        keys.size() < had.size() && std::ranges::equal(had | std::views::drop(had.size() - keys.size()), keys);
    if (array != nullptr && has_lines && one_more) {
        append_item(editor, array->back(), node::quote(keys.back()));
    } else if (array != nullptr && has_lines && last_ones) {
        drop_first_keys(editor, *array, keys.size());
    } else {
        editor.replace(begin, end, quoted_list(keys));
    }
}

std::string name_of_list(const Table& file) { return file.find("node") != nullptr ? "node" : "voter"; }

const Array& list_of_nodes(const Table& file) { return std::get<Array>(file.find(name_of_list(file))->value.data); }

const Value* find_node(const Table& file, const std::string& name) {
    const Array& nodes = list_of_nodes(file);
    const auto found = std::ranges::find_if(nodes, [&](const Value& each) {
        return std::get<std::string>(std::get<Table>(each.data).find("name")->value.data) == name;
    });
    return found == nodes.end() ? nullptr : &*found;
}

const Value& node_named(const Table& file, const std::string& name) { return *find_node(file, name); }

void set_keys(Editor& editor, const Table& file, const std::string& name, const std::vector<std::string>& keys) {
    const std::string line = "public_key = " + quoted_list(keys);
    const Value* table = find_node(file, name);
    if (table == nullptr) {
        const Entry* workers = file.find("workers");
        if (workers == nullptr) return add_table(editor, file, "[workers]", line);
        table = &workers->value;
    }
    const Entry* old = std::get<Table>(table->data).find("public_key");
    old == nullptr ? add_entry(editor, *table, line) : set_keys(editor, old->value, keys);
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
    const auto& file = document.value();
    Editor editor{text};
    if (edit.mode) set_mode(editor, file, *edit.mode);
    for (const auto& [name, endpoint] : edit.workers)
        set_entry(editor, node_named(file, name), "workers", endpoint_value(endpoint));
    for (const auto& [name, keys] : edit.public_keys) set_keys(editor, file, name, keys);
    return editor.result();
}

std::string with_node(std::string_view text, const std::vector<std::string>& lines) {
    const auto document = node::parse_document(text);
    const auto& file = document.value();
    const Value& last = list_of_nodes(file).back();
    Editor editor{text};
    if (editor.is_inline(last)) {
        std::string keys;
        for (const std::string& line : lines) keys += (keys.empty() ? "" : ", ") + line.substr(0, line.find("  #"));
        append_item(editor, last, "{ " + keys + " }");
    } else {
        std::vector<std::string> table{"", "[[" + name_of_list(file) + "]]"};
        table.append_range(lines);
        editor.append_lines(std::move(table));
    }
    return editor.result();
}

std::string with_role(std::string_view text, const std::string& name, node::Role role) {
    const auto document = node::parse_document(text);
    Editor editor{text};
    set_entry(editor, node_named(document.value(), name), "role", node::quote(to_string(role)));
    return editor.result();
}

std::string without_node(std::string_view text, const std::string& name, const std::string& comment) {
    const auto document = node::parse_document(text);
    const auto& file = document.value();
    const Value& table = node_named(file, name);
    Editor editor{text};
    editor.add_lines(editor.offset({table.place.line, 1}), {comment});
    remove_value(editor, table.place, table, editor.is_inline(table));
    remove_priorities(editor, file, name);
    return editor.result();
}

std::vector<std::string> voter_lines(const node::NodeConfig& voter) {
    return {"name = " + node::quote(voter.name), "id = " + std::to_string(voter.id.value),
            "workers = " + endpoint_value(voter.workers), "public_key = " + quoted_list(voter.public_keys)};
}

std::string with_voter(std::string_view text, const node::NodeConfig& old, const node::NodeConfig& voter) {
    const auto document = node::parse_document(text);
    const auto& file = document.value();
    const Value& table = node_named(file, old.name);
    Editor editor{text};
    if (old.id != voter.id) set_entry(editor, table, "id", std::to_string(voter.id.value));
    if (old.workers != voter.workers) set_entry(editor, table, "workers", endpoint_value(voter.workers));
    if (old.public_keys != voter.public_keys) set_keys(editor, file, old.name, voter.public_keys);
    return editor.result();
}

std::string without_voter(std::string_view text, const std::string& name) {
    const auto document = node::parse_document(text);
    const Value& table = node_named(document.value(), name);
    Editor editor{text};
    remove_value(editor, table.place, table, editor.is_inline(table));
    return editor.result();
}

}  // namespace bellwether::cli
