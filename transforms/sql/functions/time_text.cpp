// Dates, times and intervals as text: the casts, and to_char, to_timestamp and to_date.
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/time_results.hpp"
#include "transforms/sql/values/date_format.hpp"

namespace weir::transforms::sql {
namespace {

// ---- casts -------------------------------------------------------------------------------------

bool wrong_moment(call_context& in, moment_error why, std::string_view type_name,
                  std::string_view text) {
    const auto value = "\"" + std::string(text) + "\"";
    if (why == moment_error::range) return in.fail("date/time field value out of range: " + value);
    if (why == moment_error::zone) return in.fail("time zone in " + value + " not recognized");
    return in.fail("invalid input syntax for type " + std::string(type_name) + ": " + value);
}

bool date_of_text(call_context& in, const datum* of, datum& result) {
    const auto read = read_moment(of[0].text(), in.now_us);
    if (!read) return wrong_moment(in, read.error(), "date", of[0].text());
    result.integer = read->days;
    return is_endless(read->days) || give_date(in, read->days, result);
}

bool time_of_text(call_context& in, const datum* of, datum& result) {
    const auto read = read_time_of_day(of[0].text(), in.now_us);
    if (!read) return wrong_moment(in, read.error(), "time", of[0].text());
    result.integer = read->time_us;
    return true;
}

template <bool Zoned>
bool moment_of_text(call_context& in, const datum* of, datum& result) {
    const auto read = read_moment(of[0].text(), in.now_us);
    const auto* name = Zoned ? "timestamp with time zone" : "timestamp";
    if (!read) return wrong_moment(in, read.error(), name, of[0].text());
    result.integer = read->days;
    return is_endless(read->days) ||
           give_moment(in, Zoned ? read->utc_us() : read->local_us(), result);
}

bool give_interval_of_text(call_context& in, std::string_view text, std::int64_t qualifier,
                           datum& result) {
    const auto read = read_interval(text, qualifier);
    if (!read) return wrong_moment(in, moment_error::syntax, "interval", text);
    result = *read;
    return true;
}
bool interval_of_text(call_context& in, const datum* of, datum& result) {
    return give_interval_of_text(in, of[0].text(), all_interval_fields, result);
}
bool qualified_interval_of_text(call_context& in, const datum* of, datum& result) {
    return give_interval_of_text(in, of[0].text(), of[1].integer, result);
}

bool text_of_date_value(call_context& in, const datum* of, datum& result) {
    return give_text(in, text_of_date(of[0].integer), result);
}
bool text_of_time_value(call_context& in, const datum* of, datum& result) {
    return give_text(in, text_of_time(of[0].integer), result);
}
bool text_of_moment(call_context& in, const datum* of, datum& result) {
    result = text_datum(text_of_timestamp(of[0].integer, {}, in.memory));
    return true;
}
bool text_of_zoned(call_context& in, const datum* of, datum& result) {
    result = text_datum(text_of_timestamp(of[0].integer, {.zone = "+00"}, in.memory));
    return true;
}
bool text_of_interval_value(call_context& in, const datum* of, datum& result) {
    return give_text(in, text_of_interval(of[0]), result);
}

// ---- templates ---------------------------------------------------------------------------------

// The last template of a place in a program: most often the only one.
struct kept_format : call_memory {
    std::string text;
    std::vector<format_node> nodes;
};

// Null: `in` has the error.
const std::vector<format_node>* format_of(call_context& in, std::string_view text) {
    auto* kept = static_cast<kept_format*>(in.kept->get());
    if (kept != nullptr && kept->text == text) return &kept->nodes;
    if (text.size() > template_bytes_max) {
        (void)in.fail("the template is longer than 1 MiB");
        return nullptr;
    }
    auto made = std::make_unique<kept_format>();
    made->text = text;
    made->nodes = read_date_format(text);
    const auto* out = &made->nodes;
    *in.kept = std::move(made);
    return out;
}

template <bool Zoned>
bool moment_by_template(call_context& in, const datum* of, datum& result) {
    result = null_datum();
    if (of[1].size == 0 || is_endless(of[0].integer)) return true;
    const auto* by = format_of(in, of[1].text());
    if (by == nullptr) return false;
    result = text_datum(format_moment(*by, of[0].integer, Zoned, in.memory));
    return true;
}
bool interval_by_template(call_context& in, const datum* of, datum& result) {
    result = null_datum();
    if (of[1].size == 0) return true;
    const auto* by = format_of(in, of[1].text());
    if (by == nullptr) return false;
    const auto text = format_interval(*by, of[0], in.memory);
    if (!text) return in.fail("invalid format specification for an interval value");
    result = text_datum(*text);
    return true;
}

template <bool DateOnly>
bool read_by_template(call_context& in, const datum* of, datum& result) {
    const auto* by = format_of(in, of[1].text());
    if (by == nullptr) return false;
    const auto found = read_formatted(*by, of[0].text());
    if (!found) return in.fail(found.error());
    if (DateOnly) return give_date(in, found->moment.days, result);
    return give_moment(in, rounded_moment(found->moment.utc_us(), found->fraction_digits), result);
}

}  // namespace

std::span<const function> time_text_functions() {
    constexpr type text = text_type;
    constexpr type timestamp = {type_id::timestamp};
    constexpr type timestamptz = {type_id::timestamptz};
    static constexpr function rows[] = {
        make_function("to_char", {timestamp, text}, text, moment_by_template<false>),
        make_function("to_char", {timestamptz, text}, text, moment_by_template<true>),
        make_function("to_char", {{type_id::interval}, text}, text, interval_by_template),
        make_function("to_timestamp", {text, text}, timestamptz, read_by_template<false>),
        make_function("to_date", {text, text}, {type_id::date}, read_by_template<true>),
        make_function("(text to interval)", {text, {type_id::int4}}, {type_id::interval},
                      qualified_interval_of_text),
    };
    return rows;
}

std::span<const cast> time_text_casts() {
    using id = type_id;
    constexpr auto written = cast_context::written;
    constexpr auto assignment = cast_context::assignment;
    static constexpr cast rows[] = {
        {id::text, id::date, written, date_of_text},
        {id::text, id::time, written, time_of_text},
        {id::text, id::timestamp, written, moment_of_text<false>},
        {id::text, id::timestamptz, written, moment_of_text<true>},
        {id::text, id::interval, written, interval_of_text},
        {id::date, id::text, assignment, text_of_date_value},
        {id::time, id::text, assignment, text_of_time_value},
        {id::timestamp, id::text, assignment, text_of_moment},
        {id::timestamptz, id::text, assignment, text_of_zoned},
        {id::interval, id::text, assignment, text_of_interval_value},
    };
    return rows;
}

}  // namespace weir::transforms::sql
