#include "connectors/postgres/verify/common_form.hpp"

#include <algorithm>

#include "base/text/lists.hpp"

namespace weir::connectors::postgres::verify {
namespace {

// In a pattern, @ stands for the value.
using pattern = std::optional<std::string_view>;
constexpr std::string_view unchanged = "@";
constexpr std::string_view without_scale = "trim_scale(@::numeric)";
constexpr std::string_view only_finite =
    "CASE WHEN @::text NOT IN ('NaN', 'Infinity', '-Infinity') THEN trim_scale(@::numeric) END";
constexpr std::string_view without_padding = "rtrim(@::text)";

class type_pair {
  public:
    explicit type_pair(const column_pair& columns) : source_(columns.source), copy_(columns.copy) {}

    // For events that have each value as it was.
    pattern lossless() const {
        if (source_.type == copy_.type || both("int2 int4 int8 oid")) return unchanged;
        if (either("bpchar")) return without_padding;
        if (copy_.category == 'S') return unchanged;
        if (both(numbers) && either("float4")) return "@::float4";
        if (both(numbers)) return either("float8") ? "@::float8" : without_scale;
        if (source_.element == copy_.element || copy_.category == 'E') return unchanged;
        if (both("json jsonb")) return "@::jsonb";
        if (both("date timestamp timestamptz")) return "@::timestamptz";
        return std::nullopt;
    }

    // For Debezium's encoding.
    pattern encoded(const value_options& values) const {
        if (is(source_, "numeric money")) {
            if (!is(copy_, numbers) && !is(copy_, "money text")) return std::nullopt;
            const bool is_rounded = values.decimal == decimal_mode::as_double || either("float8");
            if (is_rounded) return either("money") ? "@::numeric::float8" : "@::float8";
            return either("float4") ? "@::float4" : only_finite;
        }
        if (is(source_, "interval")) {
            if (!both("interval text")) return std::nullopt;
            // A month has 30.4375 days in an event, and 30 in extract(), unless it is part of a
            // year.
            return "round(extract(epoch FROM @::interval)::numeric + "
                   "extract(month FROM @::interval)::int * 37800, 6)";
        }
        if (is(source_, "timetz") && both("timetz time text")) return "timezone('UTC', @::timetz)";
        if (both("bit varbit")) return "ltrim(@::text, '0')";
        if (is(source_, "bit") && is(copy_, "bool")) return "@::int";
        if (values.time == time_mode::connect && both("time"))
            return "date_trunc('milliseconds', @::interval)";
        if (values.time == time_mode::connect && is(source_, "timestamp") && copy_.category == 'D')
            return "date_trunc('milliseconds', @::timestamp)";
        const bool is_reshaped =
            source_.category == 'D' || is(source_,
                                          "bool float4 float8 bytea bit varbit hstore point "
                                          "geometry geography vector halfvec sparsevec");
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

std::string applied(std::string_view form, std::string_view value) {
    return base::join(base::split(form, '@'), value);
}

}  // namespace

std::optional<common_form> common_form_of(const column_pair& columns, const event_options& events) {
    const auto& [source, copy] = columns;
    const bool is_exact = events.format == event_format::exact;
    const auto name = "t." + connection::identifier(source.name);
    const auto copy_name = "t." + connection::identifier(copy.name);
    if (source.is_array != copy.is_array) {
        if (!is_exact || copy.is_array || copy.category != 'S') return std::nullopt;
        return common_form{name, copy_name, true};
    }
    const type_pair types(columns);
    const auto element = is_exact ? types.lossless() : types.encoded(events.values);
    if (!element) return std::nullopt;
    std::string form(*element);
    // This drops the bounds, as Debezium's encoding does.
    if (source.is_array && (!is_exact || form != unchanged)) {
        form = "CASE WHEN @ IS NOT NULL THEN ARRAY(SELECT " + applied(form, "u.e") +
               " FROM (SELECT unnest(@) AS e) u) END";
    }
    const bool are_decimals = source.element == "numeric" && copy.element == "numeric" &&
                              (form == without_scale || form == only_finite);
    return common_form{applied(form, name), applied(form, copy_name),
                       form == unchanged || are_decimals};
}

}  // namespace weir::connectors::postgres::verify
