#include "connect/cdc/rules/name_pattern.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "base/text/regex.hpp"
#include "base/text/unicode_case.hpp"

namespace weir::connect::cdc {
namespace {

// What a pattern of fewer parts leaves out: "orders" is of the schema public, "password" a column
// of any table, "*" is everything.
std::string_view missing_part(std::string_view pattern, std::size_t parts) {
    const bool names_table = parts == 2 || pattern.find('.') != pattern.npos;
    return pattern != "*" && names_table ? "public" : "*";
}

// Tries each further dot as the end of the schema's name.
bool matches_dotted(std::string_view pattern, std::span<const std::string_view> parts) {
    for (auto dot = pattern.find('.'); dot != pattern.npos; dot = pattern.find('.', dot + 1)) {
        if (base::glob_matches(pattern.substr(0, dot), parts[0]) &&
            base::glob_matches(pattern.substr(dot + 1), parts[1]))
            return true;
    }
    return false;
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
            if (!base::glob_matches(missing, parts[index])) return false;
            continue;
        }
        const bool is_last = index + 1 == parts.size();
        const auto dot = is_last ? pattern.npos : pattern.find('.');
        if (!base::glob_matches(pattern.substr(0, dot), parts[index])) return false;
        if (dot != pattern.npos) pattern.remove_prefix(dot + 1);
    }
    return true;
}

struct name_pattern::compiled {
    std::string text;
    std::string option;
    std::optional<base::regex> expression;  // none: a glob
    bool ignores_case = false;
    bool allows_dots = false;
};

std::expected<name_pattern, std::string> name_pattern::compile(std::string_view text, language of,
                                                               std::string_view option) {
    auto made = std::make_shared<compiled>();
    made->text = text;
    made->option = option;
    made->ignores_case = of == language::glob_ignoring_case;
    made->allows_dots = of == language::dotted_glob;
    if (text.empty()) return std::unexpected("an empty pattern matches nothing");
    if (of == language::regular_expression) {
        auto expression = base::regex::compile(text, {.ignores_case = true});
        if (!expression)
            return std::unexpected("'" + std::string(text) +
                                   "' is not a valid regular expression (" +
                                   expression.error().message + ")");
        made->expression = std::move(*expression);
    }
    name_pattern out;
    out.compiled_ = std::move(made);
    return out;
}

bool name_pattern::matches(std::span<const std::string_view> parts) const {
    if (compiled_->ignores_case) {
        std::vector<std::string> lower(parts.size());
        std::ranges::transform(parts, lower.begin(), base::unicode_lower);
        return glob_matches(base::unicode_lower(compiled_->text),
                            std::vector<std::string_view>(lower.begin(), lower.end()));
    }
    if (compiled_->allows_dots && parts.size() == 2 && matches_dotted(compiled_->text, parts))
        return true;
    if (!compiled_->expression) return glob_matches(compiled_->text, parts);
    std::string full;
    for (const auto each : parts) {
        if (!full.empty()) full += '.';
        full += each;
    }
    return compiled_->expression->matches_whole(full);
}

const std::string& name_pattern::text() const {
    return compiled_->text;
}

bool name_pattern::is_expression() const {
    return compiled_->expression.has_value();
}

const std::string& name_pattern::option() const {
    return compiled_->option;
}

std::vector<std::string> split_list(std::string_view text) {
    std::vector<std::string> out;
    std::string item;
    const auto add = [&] {
        if (const auto trimmed = base::trim(item); !trimmed.empty()) out.emplace_back(trimmed);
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

std::string without_quotes(std::string_view name) {
    std::string out;
    bool is_quoted = false;
    for (std::size_t at = 0; at < name.size(); ++at) {
        if (name[at] == '"') is_quoted = !is_quoted;
        if (name[at] != '"' || (is_quoted && at > 0 && name[at - 1] == '"')) out += name[at];
    }
    return out;
}

bool table_filter::entry::matches(std::string_view schema, std::string_view table) const {
    const std::string_view parts[] = {schema, table};
    return pattern.matches(std::span(parts).first(of_schema ? 1 : 2));
}

bool table_filter::captures(std::string_view schema, std::string_view table) const {
    return !is_system_schema(schema) && selects(schema, table);
}

bool table_filter::selects(std::string_view schema, std::string_view table) const {
    // Whether there are includes, and whether one of them matches: of schemas, of tables.
    std::array<bool, 2> asked = {};
    std::array<bool, 2> found = {};
    for (const auto& each : entries_) {
        const bool matches = each.matches(schema, table);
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

}  // namespace weir::connect::cdc
