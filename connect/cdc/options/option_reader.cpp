#include "connect/cdc/options/option_reader.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "connect/sdk/avro_output.hpp"

namespace weir::connect::cdc {
namespace {

std::optional<std::uint32_t> number_of(std::string_view text) {
    const auto number = base::parse_number<std::uint32_t>(text);
    return number && *number <= 1'000'000 ? number : std::nullopt;
}

// Between `before` and `after`; nothing when the text has another form.
std::optional<std::string_view> between(std::string_view text, std::string_view before,
                                        std::string_view after) {
    if (!text.starts_with(before)) return std::nullopt;
    text.remove_prefix(before.size());
    const auto end = text.rfind(after);
    if (end == text.npos || end + after.size() != text.size()) return std::nullopt;
    return text.substr(0, end);
}

// Without what may be a salt.
std::string rule_name(std::string_view name) {
    return std::string(name.substr(0, name.find(".salt")));
}

std::optional<column_change> change_of(std::string_view name) {
    using enum column_change::kind;
    if (const auto text = between(name, "mask.with.", ".chars")) {
        const auto count = number_of(*text);
        return count ? std::optional(column_change{.is = mask, .characters = *count})
                     : std::nullopt;
    }
    if (const auto text = between(name, "truncate.to.", ".chars")) {
        const auto count = number_of(*text);
        return count ? std::optional(column_change{.is = truncate, .characters = *count})
                     : std::nullopt;
    }
    constexpr std::string_view begin = "mask.hash.";
    constexpr std::string_view second = "v2.";
    constexpr std::string_view middle = ".with.salt.";
    if (!name.starts_with(begin)) return std::nullopt;
    name.remove_prefix(begin.size());
    const bool is_second = name.starts_with(second);
    if (is_second) name.remove_prefix(second.size());
    const auto at = name.find(middle);
    if (at == name.npos) return std::nullopt;
    return column_change{.is = hash,
                         .algorithm = std::string(name.substr(0, at)),
                         .salt = std::string(name.substr(at + middle.size())),
                         .second_version = is_second};
}

// One value never stops all tables: without a place for bad records it is null in its event.
lost_value read_lost_value(const sdk::settings& from) {
    const auto word = from.text("event.converting.failure.handling.mode");
    if (word == "skip") return lost_value::skip;
    if (word == "warn") return lost_value::warn;
    const bool refuses = word == "fail" || from.tolerates_bad_records();
    return refuses ? lost_value::refuse : lost_value::warn;
}

// Whether a regular expression has a | outside parentheses and brackets.
bool has_bare_alternative(std::string_view expression) {
    int depth = 0;
    bool is_in_brackets = false;
    bool is_escaped = false;
    for (const char each : expression) {
        if (std::exchange(is_escaped, false)) continue;
        is_escaped = each == '\\';
        if (each == '[' || each == ']') is_in_brackets = each == '[';
        if (is_in_brackets) continue;
        if (each == '(') ++depth;
        if (each == ')') --depth;
        if (each == '|' && depth == 0) return true;
    }
    return false;
}

}  // namespace

bool option_reader::both(std::string_view ours, std::string_view theirs,
                         bool ours_is_default) const {
    if (!from_.has(ours) || !from_.has(theirs) || ours_is_default) return false;
    wrong(theirs, "duplicates " + std::string(ours) + "; remove one of them");
    return true;
}

std::optional<name_pattern> option_reader::pattern(std::string_view option, std::string_view text,
                                                   language of) const {
    auto made = name_pattern::compile(text, of, option);
    if (made) return std::move(*made);
    wrong(option, made.error());
    return std::nullopt;
}

std::vector<std::string> option_reader::expressions(std::string_view option) const {
    std::vector<std::string> out;
    for (const auto& each : from_.list(option)) {
        for (auto& part : split_list(each))
            out.push_back(std::move(part));
    }
    return out;
}

std::string option_reader::qualified(std::string_view glob,
                                     std::ptrdiff_t dots_without_schema) const {
    const bool lacks_schema = !glob.empty() && std::ranges::count(glob, '.') == dots_without_schema;
    return (lacks_schema && !default_schema_.empty() ? default_schema_ + "." : "") +
           std::string(glob);
}

std::string option_reader::column_glob(std::string_view option, std::string_view glob) const {
    const bool is_for_all =
        hides_in_all_schemas_ && option != "columns.include" && std::ranges::count(glob, '.') == 1;
    return is_for_all ? "*." + std::string(glob) : qualified(glob, 1);
}

void option_reader::add_tables(std::string_view option, list_kind kind, table_filter& into) const {
    for (const auto& each : expressions(option)) {
        auto made = pattern(option, each, language::regular_expression);
        if (made) into.add({std::move(*made), kind.of_schema, kind.exclude});
    }
}

void option_reader::read_table_globs(table_filter& into, language of) const {
    for (const auto& each : from_.list("tables")) {
        const bool exclude = each.starts_with('!');
        auto made = pattern("tables", qualified(each.substr(exclude ? 1 : 0), 0), of);
        if (made) into.add({std::move(*made), false, exclude});
    }
    for (const auto* each : {"table.include.list", "table.exclude.list"})
        both("tables", each, false);
    for (const std::string_view of : {"schema", "database", "table", "column"}) {
        const auto include = std::string(of) + ".include.list";
        const auto exclude = std::string(of) + ".exclude.list";
        if (from_.has(include) && from_.has(exclude))
            wrong(exclude, "cannot be combined with " + include + ": choose one");
    }
}

void option_reader::read_table_lists(table_filter& into) const {
    add_tables("table.include.list", {}, into);
    add_tables("table.exclude.list", {.exclude = true}, into);
}

gap_action option_reader::read_gap_action() const {
    const auto word = from_.text("on_gap");
    if (word == "resnapshot") return gap_action::resnapshot;
    return word == "accept" ? gap_action::accept : gap_action::refuse;
}

void option_reader::read_events(event_options& to) const {
    to.prefix = from_.has("topic.prefix") ? from_.text("topic.prefix") : from_.component();
    to.topic = from_.text("topic");
    to.delimiter = from_.text("topic.delimiter");
    to.format = from_.text("format") == "flat" ? event_format::flat : event_format::debezium;
    to.tombstones = from_.boolean("tombstones.on.delete");
    to.skip_unchanged = from_.boolean("skip.messages.without.change");
    to.transaction_metadata = from_.boolean("provide.transaction.metadata");
    to.transaction_topic = to.prefix + to.delimiter + from_.text("topic.transaction");
    to.heartbeat_topic = from_.text("topic.heartbeat.prefix") + to.delimiter + to.prefix;
    to.letters = from_.text("topic.naming.strategy").contains("Unicode")
                     ? topic_letters::unicode
                     : topic_letters::underscore;
    to.lost = read_lost_value(from_);
    to.schema_names = base::name_adjustment_of(from_.text("schema.name.adjustment.mode"));
    to.field_names = base::name_adjustment_of(from_.text("field.name.adjustment.mode"));
    to.avro_keys = from_.boolean(sdk::avro_keys_setting);
    to.avro_values = from_.boolean(sdk::avro_values_setting);
    to.skipped.clear();
    for (const auto& each : split_list(from_.text("skipped.operations"))) {
        if (each == "none") continue;
        const bool known = each.size() == 1 && std::string_view("cudtm").contains(each[0]);
        if (!known) wrong("skipped.operations", "'" + each + "' is not one of c, u, d, t, m");
        if (known) to.skipped += each;
    }
}

void option_reader::read_value_modes(value_options& to) const {
    static constexpr std::array<std::pair<std::string_view, decimal_mode>, 3> decimals = {
        {{"precise", decimal_mode::precise},
         {"double", decimal_mode::as_double},
         {"string", decimal_mode::string}}};
    static constexpr std::array<std::pair<std::string_view, time_mode>, 6> times = {
        {{"adaptive", time_mode::adaptive},
         {"adaptive_time_microseconds", time_mode::adaptive_microseconds},
         {"connect", time_mode::connect},
         {"isostring", time_mode::isostring},
         {"microseconds", time_mode::microseconds},
         {"nanoseconds", time_mode::nanoseconds}}};
    static constexpr std::array<std::pair<std::string_view, binary_mode>, 4> binaries = {
        {{"bytes", binary_mode::bytes},
         {"base64", binary_mode::base64},
         {"base64-url-safe", binary_mode::base64_url_safe},
         {"hex", binary_mode::hex}}};
    if (from_.text("time.precision.mode") == "structured")
        wrong("time.precision.mode",
              "structured is not supported: use isostring, which keeps the whole value in one "
              "string");
    to.decimal = word_of(from_.text("decimal.handling.mode"), decimals, to.decimal);
    to.time = word_of(from_.text("time.precision.mode"), times, to.time);
    to.binary = word_of(from_.text("binary.handling.mode"), binaries, to.binary);
}

void option_reader::add_columns(std::string_view option, language of,
                                std::vector<name_pattern>& into) const {
    const bool is_glob = of != language::regular_expression;
    for (const auto& each : is_glob ? from_.list(option) : expressions(option)) {
        auto made = pattern(option, is_glob ? column_glob(option, each) : each, of);
        if (made) into.push_back(std::move(*made));
    }
}

void option_reader::add_change(std::string_view option, const name_pattern& of,
                               column_change change, column_rules& to) const {
    using enum column_change::kind;
    if (change.is == hash) {
        if (const auto reason = check_algorithm(change.algorithm)) wrong(option, *reason);
    }
    to.changes.push_back({of, std::move(change)});
}

std::optional<bool> option_reader::read_column_rules(event_options& events) const {
    auto& to = events.columns;
    add_columns("columns.include", column_globs_, to.included);
    add_columns("columns.exclude", column_globs_, to.excluded);
    add_columns("column.include.list", language::regular_expression, to.included);
    add_columns("column.exclude.list", language::regular_expression, to.excluded);
    both("columns.include", "column.include.list", false);
    both("columns.exclude", "column.exclude.list", false);
    std::vector<name_pattern> masked;
    add_columns("columns.mask", column_globs_, masked);
    for (const auto& each : masked)
        add_change("columns.mask", each, {.is = column_change::kind::mask, .characters = 4}, to);
    std::vector<name_pattern> hashed;
    add_columns("columns.hash", column_globs_, hashed);
    if (!hashed.empty() && from_.text("columns.hash_salt").empty())
        wrong("columns.hash_salt",
              "is required for columns.hash, because unsalted hashes can be reversed by "
              "guessing values");
    for (const auto& each : hashed)
        add_change("columns.hash_algorithm", each,
                   {.is = column_change::kind::hash,
                    .algorithm = from_.text("columns.hash_algorithm"),
                    .salt = from_.text("columns.hash_salt"),
                    .second_version = true},
                   to);
    std::optional<bool> distinct_keys;
    if (from_.has("columns.distinct_keys")) distinct_keys = from_.boolean("columns.distinct_keys");
    events.has_plain_keys = from_.boolean("columns.plain_keys");
    if (events.has_plain_keys && distinct_keys.value_or(true))
        wrong("columns.plain_keys", "needs columns.distinct_keys = false");
    read_named_rules(to);
    for (const auto& [name, text] : from_.map("columns.truncate")) {
        auto made =
            pattern("columns.truncate", column_glob("columns.truncate", name), column_globs_);
        const auto characters = number_of(text);
        if (!characters)
            wrong("columns.truncate", name + ": the value must be a number of characters");
        if (made && characters)
            add_change("columns.truncate", *made,
                       {.is = column_change::kind::truncate, .characters = *characters}, to);
    }
    read_keys(events.keys);
    return distinct_keys;
}

// Debezium's, whose parameters are in the option's name.
void option_reader::read_named_rules(column_rules& to) const {
    for (const auto& [name, text] : from_.map("column")) {
        const auto change = change_of(name);
        if (!change) {
            wrong("column", "unknown rule column." + rule_name(name) +
                                "; use mask.with.N.chars, truncate.to.N.chars, "
                                "mask.hash.ALGORITHM.with.salt.SALT or mask.hash.v2...");
            continue;
        }
        for (const auto& each : split_list(text)) {
            auto made = pattern("column", each, language::regular_expression);
            if (made) add_change("column", *made, *change, to);
        }
    }
}

// "schema.table:column,column;..."
void option_reader::read_keys(std::vector<key_rule>& to) const {
    const auto all = from_.text("message.key.columns");
    std::string_view rest = all;
    while (!rest.empty()) {
        const auto one = rest.substr(0, rest.find(';'));
        rest.remove_prefix(std::min(one.size() + 1, rest.size()));
        if (base::trim(one, " ").empty()) continue;
        const auto colon = one.rfind(':');
        const auto names =
            colon == one.npos ? std::vector<std::string>() : split_list(one.substr(colon + 1));
        if (names.empty()) {
            wrong("message.key.columns", "must have the form \"schema.table:column,column;...\"");
            return;
        }
        const auto table = split_list(one.substr(0, colon));
        auto made = pattern("message.key.columns", table.empty() ? "" : table.front(),
                            language::regular_expression);
        if (!made) continue;
        key_rule rule = {.table = std::move(*made), .columns = names, .patterns = {}};
        if (table.size() > 1)
            rule.flaw = "the rule for " + table.front() + " does not apply to " + table[1] +
                        "; write one rule for each table, with semicolons between them, and \\, "
                        "for a comma in a pattern";
        else if (has_bare_alternative(one))
            rule.flaw = "the rule " + std::string(base::trim(one, " ")) +
                        " applies to only one "
                        "side of its |; put the alternatives in parentheses";
        for (const auto& each : names) {
            auto column = pattern("message.key.columns", rule.table.text() + "." + each,
                                  language::regular_expression);
            if (column) rule.patterns.push_back(std::move(*column));
        }
        to.push_back(std::move(rule));
    }
}

}  // namespace weir::connect::cdc
