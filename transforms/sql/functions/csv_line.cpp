// parse_csv: one row of CSV (RFC 4180). As in Postgres's COPY, an empty field without quotes is
// null. Pure.
#include <algorithm>

#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/line_reader.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/reused.hpp"

namespace weir::transforms::sql {
namespace {

bool check_csv_delimiter(call_context& in, std::string_view delimiter) {
    const bool is_one = !delimiter.empty() && first_character(delimiter) == delimiter;
    if (is_one && !std::string_view("\"\r\n").contains(delimiter[0])) return true;
    return in.fail(
        "parse_csv: the delimiter must be one character, and no quote or line end; "
        "write a tab as E'\\t'");
}

bool check_csv_columns(call_context& in, std::span<const datum> columns) {
    reused<std::vector<std::string_view>> names;
    for (const auto& each : columns) {
        if (each.is_null) return in.fail("parse_csv: a column name is null");
        names.push_back(each.text());
    }
    std::ranges::sort(names);
    const auto repeated = std::ranges::adjacent_find(names);
    if (repeated == names.end()) return true;
    return in.fail("parse_csv: column \"" + std::string(*repeated) + "\" is named more than once");
}

bool check_csv_options(call_context& in, const datum* of, datum&) {
    for (std::size_t index = 1; index < in.types.size(); ++index) {
        const auto& option = of[index];
        if (option.is_null) continue;
        const bool is_valid = in.types[index].is_array ? check_csv_columns(in, option.array())
                                                       : check_csv_delimiter(in, option.text());
        if (!is_valid) return false;
    }
    return true;
}

bool read_quoted_csv_field(line_reader& line, datum& into) {
    auto end = line.rest.find('"', 1);
    while (end != line.rest.npos && line.rest.substr(end).starts_with("\"\""))
        end = line.rest.find('"', end + 2);
    if (end == line.rest.npos) return line.expected("a closing quote for the field");
    const auto raw = line.take(end + 1).substr(1, end - 1);
    into = text_datum(raw);
    if (!raw.contains('"')) return true;
    reused<std::string> plain;
    for (std::size_t at = 0; at < raw.size(); at += raw[at] == '"' ? 2 : 1)
        plain += raw[at];
    return give_text(line.in, plain, into);
}

bool read_csv_fields(line_reader& line, std::string_view delimiter, std::vector<datum>& into) {
    do {
        if (into.size() == line_fields_max) return line.fail("the row has too many fields");
        auto& field = into.emplace_back();
        if (line.rest.starts_with('"')) {
            if (!read_quoted_csv_field(line, field)) return false;
            continue;
        }
        const auto text = line.take(line.rest.find(delimiter));
        if (text.contains('\n')) return line.fail("the text has more than one row");
        if (!text.empty()) field = text_datum(text);
    } while (line.skip(delimiter));
    return line.rest.empty() || line.expected("a delimiter after the closing quote");
}

bool csv_array(call_context& in, const datum* of, datum& result) {
    line_reader line(in, "parse_csv", of[0].text());
    reused<std::vector<datum>> fields;
    if (!check_csv_delimiter(in, of[1].text()) || !read_csv_fields(line, of[1].text(), fields))
        return false;
    const auto kept = in.memory.take_array<datum>(fields.size());
    std::ranges::copy(fields, kept.begin());
    result = array_datum(kept);
    return true;
}

bool csv_object(call_context& in, const datum* of, datum& result) {
    datum fields;
    const datum row[] = {of[0], in.types.size() > 2 ? of[1] : text_datum(",")};
    if (!csv_array(in, row, fields)) return false;
    const auto columns = of[in.types.size() - 1].array();
    if (fields.size != columns.size())
        return in.fail("parse_csv: expected " + std::to_string(columns.size()) +
                       " fields, but the row has " + std::to_string(fields.size));
    const auto pairs = in.memory.take_array<json>(columns.size() * 2);
    for (std::size_t index = 0; index < columns.size(); ++index) {
        if (columns[index].is_null) return check_csv_columns(in, columns);
        pairs[index * 2] = connect::data::make_string(columns[index].text());
        (void)to_json(in, text_type, fields.items[index], pairs[index * 2 + 1]);
    }
    const auto object = json_object(pairs, in.memory);
    if (object.count < columns.size()) return check_csv_columns(in, columns);
    return give_json(in, object, result);
}

bool csv_members(call_context& in, const datum* of, datum& result) {
    result = of[in.types.size() - 1];
    return true;
}

}  // namespace

std::span<const function> csv_line_functions() {
    constexpr type texts = {type_id::text, true};
    constexpr auto as_array = [&] {
        auto row = make_function("parse_csv", {text_type, text_type}, texts, csv_array);
        row.parameters = "value,delimiter=,";
        row.check = check_csv_options;
        return row;
    }();
    constexpr auto as_object = [&] {
        auto row =
            make_function("parse_csv", {text_type, text_type, texts}, {type_id::jsonb}, csv_object);
        row.parameters = "value,delimiter=,,columns";
        row.check = check_csv_options;
        row.members = csv_members;
        return row;
    }();
    constexpr auto with_commas = [](function row) {
        row.arguments = {text_type, type{type_id::text, true}};
        row.count = 2;
        row.parameters = {};
        return row;
    }(as_object);
    static constexpr function rows[] = {
        with_commas,
        as_array,
        as_object,
        renamed(as_array, "try_parse_csv", parsed_or_null<csv_array, check_csv_options>),
        renamed(as_object, "try_parse_csv", parsed_or_null<csv_object, check_csv_options>),
        renamed(with_commas, "try_parse_csv", parsed_or_null<csv_object, check_csv_options>),
    };
    return rows;
}

}  // namespace weir::transforms::sql
