#include "connectors/mysql/tables/key_effects.hpp"

#include <algorithm>
#include <ranges>

#include "base/text/ascii.hpp"
#include "base/text/unicode_case.hpp"
#include "base/text/utf8.hpp"
#include "connectors/mysql/server/catalog.hpp"
#include "connectors/mysql/tables/definition.hpp"

namespace weir::connectors::mysql {
namespace {

bool modifies(const statement& parsed, const column_definition& column) {
    return (parsed.converts_text && !column.charset.empty()) ||
           base::contains_in_any_case(parsed.modified_columns, column.name);
}

// information_schema shows ? for a character beyond U+FFFF.
bool is_unclear_label(const std::string& label) {
    return label.find_first_of("?\xf0\xf1\xf2\xf3\xf4") != label.npos;
}

// Whether the statement changes only the column's type, and only to a wider integer.
bool widens_integer(const statement& parsed, const column_definition& column) {
    const auto& types = parsed.integer_columns;
    const auto type = std::ranges::find(types, column.name, &column_definition::name);
    return type != types.end() && keeps_key_values(column, *type);
}

// A rebuild parses an expression again, with the session's settings and the table's default
// collation. These words and symbols are known to ignore both.
constexpr std::string_view stable_tokens =
    "( ) , . + - * % abs and as cast char char_length coalesce concat concat_ws convert decimal "
    "false if ifnull is json_extract json_length json_unquote json_value left lpad ltrim mod not "
    "null or returning reverse right rpad rtrim signed substr substring true unsigned xor";
// These are stable only for a text column, which has its own collation.
constexpr std::string_view text_functions =
    "crc32 hex lcase length lower md5 octet_length sha sha1 trim ucase upper";

const column_definition* find_column(const table_state& table, std::string_view name) {
    if (!table.definition) return nullptr;
    const auto& columns = table.definition->columns;
    const auto found = std::ranges::find_if(
        columns, [&](const auto& each) { return base::equals_in_any_case(each.name, name); });
    return found == columns.end() ? nullptr : &*found;
}

// Settings affect times, the padding of a CHAR, and the bytes of a string.
bool is_unstable(const column_definition* column) {
    using enum column_kind;
    constexpr column_kind kinds[] = {date, time, datetime, timestamp, binary};
    return column != nullptr && (column->is_padded || std::ranges::count(kinds, column->kind) > 0);
}

// Takes the parentheses of a call if they hold only a stable text column.
bool accept_text_column(token_reader& tokens, const table_state& table) {
    if (!tokens.accept("(") || tokens.peek().is != token_reader::kind::quoted_name) return false;
    const auto* column = find_column(table, tokens.take().text);
    return column != nullptr && column->kind == column_kind::text && !is_unstable(column) &&
           tokens.accept(")");
}

// Another character set may lack other letters, and another sql_mode has no escapes.
bool has_unstable_text(const generated_column& generated) {
    const auto& expression = generated.expression;
    return base::ascii_size(expression) != expression.size() || expression.contains('\\');
}

bool depends_on_session(const generated_column& generated, const table_state& table) {
    using enum token_reader::kind;
    if (has_unstable_text(generated) || is_unstable(find_column(table, generated.name)))
        return true;
    token_reader tokens(generated.expression, 0, "");
    while (!tokens.at_end()) {
        if (tokens.accept("charset collate using") && !tokens.is("binary")) tokens.take();
        if (tokens.at_end() || tokens.accept(stable_tokens)) continue;
        if (tokens.accept(text_functions)) {
            if (!accept_text_column(tokens, table)) return true;
            continue;
        }
        const auto [is, text] = tokens.take();
        // A word that begins with an underscore names the character set of a string.
        if (is == word && !text.starts_with('_') && !base::is_digit(text.front())) return true;
        if (is == symbol || (is == quoted_name && is_unstable(find_column(table, text))))
            return true;
    }
    return tokens.has_open_quote();
}

}  // namespace

// Integers keep their values in a strict mode, and migrations often widen them in several steps.
bool modifies_key(const table_state& table, key_columns key, const statement& parsed) {
    return std::ranges::any_of(key, [&](std::size_t index) {
        const auto& column = table.definition->columns[index];
        const bool stays_integer = column.kind == column_kind::integer &&
                                   parsed.integer_columns.size() == parsed.modified_columns.size();
        if (stays_integer && parsed.is_strict && !table.ddl.is_key_modified) return false;
        return modifies(parsed, column);
    });
}

// Definitions do not show a rounding, or the order of a SET's labels. Without a strict mode, the
// server also clips values, and definitions show the limits of only three kinds.
bool renews_keys(const table_state& table, key_columns key, const statement& parsed) {
    using enum column_kind;
    if (!parsed.renumbered_columns.empty() && table.topic.key_values.has_zero) return true;
    return std::ranges::any_of(key, [&](std::size_t index) {
        const auto& column = table.definition->columns[index];
        const auto kind = column.kind;
        const bool shows_limits =
            kind == integer ||
            (kind == enumeration && std::ranges::none_of(column.labels, is_unclear_label)) ||
            (kind == text && !parsed.sets_text_type);
        const bool is_real = kind == float32 || kind == float64;
        // The former partitions may have held 0 and -0 as two rows.
        if (is_real && parsed.repartitions) return true;
        const bool may_change = is_real || kind == set || (!parsed.is_strict && !shows_limits);
        return may_change && modifies(parsed, column);
    });
}

result<row_effect> effect_on_generated_columns(session& server, const table_state& table,
                                               key_columns key, const statement& parsed) {
    const auto generated = list_generated_columns(server, table.name);
    if (!generated) return pass(generated);
    const bool changes_inputs = !parsed.modified_columns.empty() || parsed.converts_text;
    // A stored column may be computed from another generated one.
    const bool has_unstable = std::ranges::any_of(
        *generated, [&](const auto& each) { return depends_on_session(each, table); });
    // A virtual column changes only if its expression gets another meaning.
    const bool may_change_virtual =
        (parsed.sets_charset && has_unstable) || std::ranges::any_of(*generated, has_unstable_text);
    auto out = row_effect::none;
    for (const auto& each : *generated) {
        const bool reads_default = base::lower(each.expression).contains("default(");
        const bool may_change = each.is_stored ? has_unstable : may_change_virtual;
        if (!changes_inputs && !reads_default && !may_change) continue;
        const auto is_same = [&](std::size_t index) {
            return table.definition->columns[index].name == each.name;
        };
        if (std::ranges::any_of(key, is_same)) return row_effect::replaces_rows;
        out = row_effect::changes_values;
    }
    return out;
}

// The catalog does not show that the index was missing during a backlog; see follow_key_problem().
row_effect effect_of_unique_index(const table_state& table, key_columns key,
                                  const statement& parsed) {
    // A dropped column leaves a shorter index.
    const auto may_be_indexed = [&](const std::string& name) {
        return !table.constraints || base::contains_in_any_case(table.constraints->keyed, name);
    };
    const bool adds_index =
        parsed.adds_unique_index || std::ranges::any_of(parsed.dropped_columns, may_be_indexed);
    if (!adds_index || key.empty()) return row_effect::none;
    const auto& own = table.definition->key;
    const auto is_in_key = [&](auto index) { return std::ranges::count(key, index) > 0; };
    const bool may_have_duplicates = own.empty() || !std::ranges::all_of(own, is_in_key);
    return may_have_duplicates ? row_effect::changes_values : row_effect::none;
}

bool may_violate_constraint(const table_state& table, key_columns key,
                            const std::optional<constrained_columns>& constraints,
                            const statement& parsed) {
    // The tool's session computes and checks the values again, and may have another time zone.
    const auto is_zoned = [&](const std::string& name) {
        const auto* column = find_column(table, name);
        return column != nullptr && column->kind == column_kind::timestamp;
    };
    if (constraints &&
        (constraints->has_computed || std::ranges::any_of(constraints->checked, is_zoned)))
        return true;
    // An added column gets its default in each row, and MariaDB checks that if it is JSON.
    const auto is_added = [&](const std::string& name) {
        return find_column(table, name) == nullptr;
    };
    if (std::ranges::any_of(parsed.defaulted_columns, is_added)) return true;
    // The tools may leave a renamed column out of their copy, so it loses its values too.
    auto emptied = parsed.dropped_columns;
    for (const auto& [former, name] : parsed.renamed_columns) {
        if (former != name) emptied.push_back(former);
    }
    if (emptied.empty() && parsed.modified_columns.empty() && !parsed.sets_charset) return false;
    if (!table.definition || !constraints) return true;
    const auto& columns = table.definition->columns;
    // gh-ost also leaves a column out if the statement writes its name in another case.
    const auto is_unknown = [&](const std::string& name) {
        return std::ranges::count(columns, name, &column_definition::name) == 0;
    };
    if (std::ranges::any_of(parsed.modified_columns, is_unknown) ||
        std::ranges::any_of(emptied, is_unknown))
        return true;
    for (std::size_t index = 0; index < columns.size(); ++index) {
        const auto& column = columns[index];
        const bool is_emptied = base::contains_in_any_case(emptied, column.name);
        if (!is_emptied && !modifies(parsed, column)) continue;
        if (base::contains_in_any_case(constraints->checked, column.name)) return true;
        const bool is_key = std::ranges::count(key, index) > 0;
        if (!is_key && !base::contains_in_any_case(constraints->keyed, column.name)) continue;
        if (is_emptied || !widens_integer(parsed, column)) return true;
        // A new number for a 0 may be a duplicate. Only the record key is known to have no 0.
        if (!is_key && base::contains_in_any_case(parsed.renumbered_columns, column.name))
            return true;
    }
    return false;
}

}  // namespace weir::connectors::mysql
