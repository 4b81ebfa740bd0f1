#include "connect/files/table/column.hpp"

#include <algorithm>
#include <optional>
#include <set>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/nearest_name.hpp"
#include "base/text/numbers.hpp"
#include "connect/files/table/column_batch.hpp"

namespace weir::connect::files {
namespace {

using kind = column_kind;

// Messages use the first name that is listed for a kind.
constexpr std::pair<kind, std::string_view> type_names[] = {
    {kind::boolean, "boolean,bool"},
    {kind::int32, "integer,int,int4,smallint,int2"},
    {kind::int64, "bigint,int8,long"},
    {kind::float32, "real,float4"},
    {kind::float64, "double precision,float8,double,float"},
    {kind::decimal, "numeric,decimal"},
    {kind::date, "date"},
    {kind::timestamp, "timestamp,timestamp without time zone"},
    {kind::timestamptz, "timestamptz,timestamp with time zone"},
    {kind::string,
     "text,string,varchar,character varying,char,character,bpchar,citext,uuid,time,timetz,"
     "time without time zone,time with time zone,interval,inet,cidr,macaddr,xml,money"},
    {kind::json, "jsonb,json"},
    {kind::binary, "bytea,binary"},
};

// The digits before the point, or nothing for another kind than an exact number.
std::optional<int> whole_digits(const column& of) {
    if (of.kind == kind::int32) return 10;
    if (of.kind == kind::int64) return 19;
    return of.kind == kind::decimal ? std::optional(of.precision - of.scale) : std::nullopt;
}

column widened_scalar(const column& first, const column& second) {
    const auto are = [&](kind narrow, kind wide) {
        return std::min(first.kind, second.kind) == narrow &&
               std::max(first.kind, second.kind) == wide;
    };
    if (are(kind::int32, kind::int64)) return {.kind = kind::int64};
    if (are(kind::timestamp, kind::timestamptz)) return {.kind = kind::timestamptz};
    if (are(kind::float32, kind::float64) || are(kind::int32, kind::float64))
        return {.kind = kind::float64};
    const auto left = whole_digits(first);
    const auto right = whole_digits(second);
    if (!left || !right) return {};
    const int scale = std::max(first.scale, second.scale);
    const int precision = std::max(*left, *right) + scale;
    return precision <= precision_max ? decimal_column(precision, scale) : column{};
}

// In lower case, with single spaces, and without what is in brackets.
std::string plain_name(std::string_view text, std::string_view& modifiers) {
    std::string out = base::lower(text);
    const auto open = text.find('(');
    const auto close = text.find(')');
    if (open < close && close != text.npos) {
        modifiers = text.substr(open + 1, close - open - 1);
        out.replace(open, close - open + 1, " ");
    }
    std::ranges::replace_if(out, base::is_whitespace, ' ');
    auto words = base::split(out, ' ');
    std::erase(words, "");
    return base::join(words, " ");
}

std::expected<column, std::string> parse_decimal(std::string_view modifiers, const column& other) {
    if (modifiers.empty()) return other;
    const auto parts = base::split(modifiers, ',');
    const auto precision = base::parse_number<std::int16_t>(base::trim(parts.front()));
    const auto scale =
        base::parse_number<std::int16_t>(parts.size() == 1 ? "0" : base::trim(parts[1]));
    if (!precision || !scale || *precision < 1 || parts.size() > 2)
        return std::unexpected("write a precision and a scale, as in numeric(10,2)");
    const auto out = decimal_column(*precision, *scale);
    return out.precision <= precision_max ? out : other;
}

}  // namespace

std::vector<std::string_view> split_list(std::string_view text) {
    std::vector<std::string_view> out;
    int depth = 0;
    bool is_quoted = false;
    std::size_t begin = 0;
    for (std::size_t at = 0; at <= text.size(); ++at) {
        if (at == text.size() || (text[at] == ',' && depth == 0 && !is_quoted)) {
            out.push_back(base::trim(text.substr(begin, at - begin)));
            begin = at + 1;
        } else if (text[at] == '"') {
            is_quoted = !is_quoted;
        } else if (!is_quoted) {
            depth += (text[at] == '(' ? 1 : 0) - (text[at] == ')' ? 1 : 0);
        }
    }
    if (out.size() > 1 && out.back().empty()) out.pop_back();
    return out;
}

std::string take_name(std::string_view& definition) {
    std::string name;
    if (!definition.starts_with('"')) {
        name = definition.substr(0, definition.find_first_of(base::whitespace));
        definition.remove_prefix(name.size());
        return name;
    }
    while (definition.starts_with('"')) {
        const auto end = definition.find('"', 1);
        if (end == definition.npos) return {};
        name += definition.substr(1, end - 1);
        definition.remove_prefix(end + 1);
        if (definition.starts_with('"')) name += '"';
    }
    return name;
}

column list_of(column element) {
    auto name = std::exchange(element.name, "element");
    return {.name = std::move(name), .kind = kind::list, .children = {std::move(element)}};
}

column decimal_column(int precision, int scale) {
    return {.kind = kind::decimal,
            .precision = scale < 0 ? precision - scale : std::max(precision, scale),
            .scale = std::max(scale, 0)};
}

std::size_t decimal_bytes(int precision) {
    if (precision <= 18) return precision <= 9 ? 4 : 8;
    constexpr int digits_from_9_bytes[] = {21, 23, 26, 28, 31, 33, 35, 38};
    return 9 + static_cast<std::size_t>(std::ranges::lower_bound(digits_from_9_bytes, precision) -
                                        std::begin(digits_from_9_bytes));
}

__int128 unscaled_of(std::string_view big_endian) {
    unsigned __int128 bits = (big_endian.front() & 0x80) != 0 ? -1 : 0;
    for (const char each : big_endian)
        bits = bits << 8 | static_cast<unsigned char>(each);
    return static_cast<__int128>(bits);
}

void append_unscaled(__int128 unscaled, int precision, std::string& out) {
    const auto size = decimal_bytes(precision);
    if (size == 4) append_number(static_cast<std::int32_t>(unscaled), out);
    if (size == 8) append_number(static_cast<std::int64_t>(unscaled), out);
    for (auto index = size > 8 ? size : 0; index-- > 0;)
        out += static_cast<char>(unscaled >> (8 * index));
}

std::string type_name(const column& of) {
    if (of.kind == kind::list) return type_name(of.children.front()) + "[]";
    if (of.kind == kind::map) return "map";
    if (of.kind == kind::record) return "struct";
    if (of.kind == kind::decimal)
        return "numeric(" + std::to_string(of.precision) + "," + std::to_string(of.scale) + ")";
    const auto names = type_names[static_cast<std::size_t>(of.kind)].second;
    return std::string(names.substr(0, names.find(',')));
}

column widened(const column& first, const column& second) {
    auto out = first;
    if (first.kind != second.kind || first.kind == kind::decimal) {
        out = widened_scalar(first, second);
        out.name = first.name;
        return out;
    }
    for (const auto& each : second.children) {
        const auto known = std::ranges::find(out.children, each.name, &column::name);
        if (known == out.children.end())
            out.children.push_back(each);
        else
            *known = widened(*known, each);
    }
    return out;
}

std::expected<column, std::string> parse_type(std::string_view text, const column& numeric) {
    text = base::trim(text);
    if (text.ends_with("[]")) {
        // As in Postgres, the number of dimensions is no part of the type.
        while (text.ends_with("[]"))
            text.remove_suffix(2);
        const auto element = parse_type(text, numeric);
        return element ? list_of(*element) : element;
    }
    std::string_view modifiers;
    const auto name = plain_name(text, modifiers);
    std::vector<std::string_view> all;
    for (const auto& [is, names] : type_names) {
        for (const auto each : base::split(names, ',')) {
            all.push_back(each);
            if (each != name) continue;
            return is == kind::decimal ? parse_decimal(modifiers, numeric) : column{.kind = is};
        }
    }
    if (name.empty())
        return std::unexpected("has no type; write it as in \"id bigint, note text\"");
    const auto nearest = base::nearest_of(all, name);
    return std::unexpected("has the unknown type \"" + std::string(text) + "\"; " +
                           (nearest.empty() ? "write only a type of Postgres, or text"
                                            : "did you mean " + std::string(nearest) + "?"));
}

std::expected<std::vector<column_list_entry>, std::string> parse_columns(std::string_view text,
                                                                         const column& numeric) {
    text = base::trim(text);
    if (text.starts_with('(') && text.ends_with(')')) text = text.substr(1, text.size() - 2);
    std::vector<column_list_entry> out;
    std::set<std::string> names;
    for (auto definition : split_list(text)) {
        const auto name = take_name(definition);
        if (name.empty())
            return std::unexpected("column " + std::to_string(out.size() + 1) + " has no name");
        if (!names.insert(name).second) return std::unexpected("names \"" + name + "\" twice");
        auto type = parse_type(definition, numeric);
        if (!type) return std::unexpected("column \"" + name + "\" " + type.error());
        const bool uses_option = type != parse_type(definition, {.kind = kind::boolean});
        type->name = name;
        out.push_back({std::move(*type), uses_option});
    }
    return out;
}

}  // namespace weir::connect::files
