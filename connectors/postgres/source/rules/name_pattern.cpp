#include "connectors/postgres/source/rules/name_pattern.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>

namespace weir::connectors::postgres {
namespace {

// One part of a name. The last * takes as little as it can, and more when the rest does not fit.
bool part_matches(std::string_view pattern, std::string_view name) {
    std::size_t at = 0;
    std::size_t in = 0;
    std::size_t star = std::string_view::npos;
    std::size_t after = 0;  // where in the name the text behind the star was tried
    while (in < name.size()) {
        if (at < pattern.size() && pattern[at] == '*') {
            star = at++;
            after = in;
        } else if (at < pattern.size() && (pattern[at] == '?' || pattern[at] == name[in])) {
            ++at;
            ++in;
        } else if (star != pattern.npos) {
            at = star + 1;
            in = ++after;
        } else {
            return false;
        }
    }
    return pattern.find_first_not_of('*', at) == pattern.npos;
}

// What a pattern of fewer parts leaves out: "orders" is of the schema public, "password" a column
// of any table, "*" is everything.
std::string_view missing_part(std::string_view pattern, std::size_t parts) {
    const bool names_table = parts == 2 || pattern.find('.') != pattern.npos;
    return pattern != "*" && names_table ? "public" : "*";
}

bool is_system_schema(std::string_view name) {
    return name == "pg_catalog" || name == "information_schema" || name.starts_with("pg_toast") ||
           name.starts_with("pg_temp_");
}

}  // namespace

bool glob_matches(std::string_view pattern, std::span<const std::string_view> parts) {
    const auto dots = static_cast<std::size_t>(std::count(pattern.begin(), pattern.end(), '.'));
    const auto given = std::min(dots + 1, parts.size());
    const auto missing = missing_part(pattern, parts.size());
    for (std::size_t index = 0; index < parts.size(); ++index) {
        if (index + given < parts.size()) {
            if (!part_matches(missing, parts[index])) return false;
            continue;
        }
        const bool is_last = index + 1 == parts.size();
        const auto dot = is_last ? pattern.npos : pattern.find('.');
        if (!part_matches(pattern.substr(0, dot), parts[index])) return false;
        if (dot != pattern.npos) pattern.remove_prefix(dot + 1);
    }
    return true;
}

struct name_pattern::compiled {
    std::string text;
    std::unique_ptr<re2::RE2> expression;  // null: a glob
};

std::expected<name_pattern, std::string> name_pattern::compile(std::string_view text, language of) {
    auto made = std::make_shared<compiled>();
    made->text = text;
    if (text.empty()) return std::unexpected("an empty pattern matches nothing");
    if (of == language::regular_expression) {
        re2::RE2::Options options;
        options.set_log_errors(false);
        options.set_case_sensitive(false);
        made->expression =
            std::make_unique<re2::RE2>(re2::StringPiece(text.data(), text.size()), options);
        if (!made->expression->ok())
            return std::unexpected("'" + std::string(text) +
                                   "' is not a valid regular expression (" +
                                   made->expression->error() + ")");
    }
    name_pattern out;
    out.compiled_ = std::move(made);
    return out;
}

bool name_pattern::matches(std::span<const std::string_view> parts) const {
    if (!compiled_->expression) return glob_matches(compiled_->text, parts);
    std::string full;
    for (const auto each : parts) {
        if (!full.empty()) full += '.';
        full += each;
    }
    return re2::RE2::FullMatch(full, *compiled_->expression);
}

const std::string& name_pattern::text() const {
    return compiled_->text;
}

std::vector<std::string> split_list(std::string_view text) {
    std::vector<std::string> out;
    std::string item;
    const auto add = [&] {
        const auto first = item.find_first_not_of(" \t\n\r");
        if (first != item.npos)
            out.push_back(item.substr(first, item.find_last_not_of(" \t\n\r") - first + 1));
        item.clear();
    };
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] == '\\' && at + 1 < text.size()) {
            if (text[at + 1] != ',') item += '\\';
            item += text[++at];
        } else if (text[at] == ',') {
            add();
        } else {
            item += text[at];
        }
    }
    add();
    return out;
}

bool table_filter::captures(std::string_view schema, std::string_view table) const {
    if (is_system_schema(schema)) return false;
    const std::array<std::string_view, 2> name = {schema, table};
    // Whether there are includes, and whether one of them matches: of schemas, of tables.
    std::array<bool, 2> asked = {};
    std::array<bool, 2> found = {};
    for (const auto& each : entries_) {
        const auto parts = std::span<const std::string_view>(name).first(each.of_schema ? 1 : 2);
        const bool matches = each.pattern.matches(parts);
        if (each.exclude && matches) return false;
        if (each.exclude) continue;
        const std::size_t kind = each.of_schema ? 0 : 1;
        asked[kind] = true;
        found[kind] = found[kind] || matches;
    }
    return (!asked[0] || found[0]) && (!asked[1] || found[1]);
}

std::string table_filter::text() const {
    std::string out;
    for (const auto& each : entries_) {
        out += each.exclude ? '!' : '+';
        out += each.of_schema ? 's' : 't';
        out += each.pattern.text() + '\n';
    }
    return out;
}

}  // namespace weir::connectors::postgres
