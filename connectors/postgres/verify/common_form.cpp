#include "connectors/postgres/verify/common_form.hpp"

#include <algorithm>

#include "base/text/lists.hpp"

namespace weir::connectors::postgres::verify {
namespace {

// In a pattern, @ stands for the value.
using pattern = std::optional<std::string_view>;
constexpr std::string_view unchanged = "@";
constexpr std::string_view without_scale = "trim_scale(@::numeric)";
// A float counts as the shortest decimal that reads back as it, which is what a query shows.
constexpr std::string_view as_decimal = "trim_scale(@::text::numeric)";

class type_pair {
  public:
    explicit type_pair(const column_pair& columns) : source_(columns.source), copy_(columns.copy) {}

    // For events that have each value as it was.
    pattern lossless() const {
        // The output of xml lacks its declaration, which only the cast shows.
        if (is(source_, "xml") && (is(copy_, "xml") || copy_.category == 'S')) return "@::text";
        if (source_.type == copy_.type || both("int2 int4 int8 oid")) return unchanged;
        // Only in Postgres is hexadecimal the text of bytes.
        if (source_.is_foreign && is(source_, "bytea") && !is(copy_, "bytea")) return std::nullopt;
        // The cast removes the spaces at the end only from the copy, which has lost them.
        if (is(copy_, "bpchar") && !is(source_, "bpchar")) return "@::text";
        if (either("bpchar")) return "rtrim(@::text)";
        if (copy_.category == 'S') return unchanged;
        // A real shows as 0.1 too, but is not equal to it.
        if (is(source_, "float8") && is(copy_, "float4")) return "@::float8";
        if (both(numbers)) return either("float4 float8") ? as_decimal : without_scale;
        if (source_.element == copy_.element || copy_.category == 'E') return unchanged;
        if (both("json jsonb")) return "@::jsonb";
        if (both("date timestamp timestamptz")) return "@::timestamptz";
        return std::nullopt;
    }

    // Debezium's encoding writes some equal values in another way.
    pattern encoded() const {
        // 1.5 is shown unlike 1.500, and 24 hours are not a day where the clocks change.
        if (both("numeric") || both("interval")) return unchanged;
        if (is(source_, "numeric money")) {
            if (!is(copy_, numbers) && !is(copy_, "money text")) return std::nullopt;
            return either("float4 float8") && !either("money") ? as_decimal : without_scale;
        }
        if (is(source_, "interval"))
            return both("interval text") ? pattern("justify_interval(@::interval)") : std::nullopt;
        if (is(source_, "timetz") && both("timetz time text")) return "@::timetz";
        if (is(source_, "bit") && is(copy_, "bool")) return "@::int";
        const bool is_reshaped =
            source_.category == 'D' || is(source_,
                                          "bool float4 float8 bytea bit varbit hstore point "
                                          "geometry geography vector halfvec sparsevec");
        if (both("bit varbit")) return unchanged;
        return is_reshaped && copy_.category == 'S' ? std::nullopt : lossless();
    }

  private:
    static constexpr std::string_view numbers = "int2 int4 int8 numeric float4 float8";

    static bool is(const typed_column& column, std::string_view names) {
        return std::ranges::count(base::split(names, ' '), column.element) > 0;
    }
    bool both(std::string_view names) const { return is(source_, names) && is(copy_, names); }
    bool either(std::string_view names) const { return is(source_, names) || is(copy_, names); }

    const typed_column& source_;
    const typed_column& copy_;
};

}  // namespace

std::string applied(std::string_view form, std::string_view value) {
    return base::join(base::split(form, '@'), value);
}

std::optional<common_form> common_form_of(const column_pair& columns, const event_options& events) {
    const auto& [source, copy] = columns;
    const bool is_exact = events.format == event_format::exact;
    const auto name = "t." + connection::identifier(source.name);
    const auto copy_name = "t." + connection::identifier(copy.name);
    if (source.is_hidden) {
        if (source.shown.empty()) return std::nullopt;
        return common_form{applied(source.shown, name), copy_name + "::text"};
    }
    if (source.is_array != copy.is_array) {
        if (!is_exact || copy.is_array || copy.category != 'S') return std::nullopt;
        return common_form{name, copy_name, true};
    }
    const type_pair types(columns);
    const auto element = is_exact ? types.lossless() : types.encoded();
    if (!element) return std::nullopt;
    std::string form(*element);
    if (source.is_array && form != unchanged) {
        form = "CASE WHEN @ IS NOT NULL THEN concat(array_dims(@), ARRAY(SELECT " +
               applied(form, "u.e") + " FROM (SELECT unnest(@) AS e) u)) END";
    }
    const bool are_decimals =
        source.element == "numeric" && copy.element == "numeric" && form == without_scale;
    return common_form{applied(form, name), applied(form, copy_name),
                       form == unchanged || are_decimals};
}

}  // namespace weir::connectors::postgres::verify
