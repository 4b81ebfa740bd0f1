// to_char, to_timestamp and to_date: times by a template.
#include "transforms/sql/date_format.hpp"
#include "transforms/sql/functions/functions.hpp"

namespace weir::transforms::sql {
namespace {

// The last template of a place in a program: most often the only one.
struct kept_format : call_memory {
    std::string text;
    std::vector<format_node> nodes;
};

const std::vector<format_node>& format_of(call_context& in, std::string_view text) {
    auto* kept = static_cast<kept_format*>(in.kept->get());
    if (kept != nullptr && kept->text == text) return kept->nodes;
    auto made = std::make_unique<kept_format>();
    made->text = text;
    made->nodes = read_date_format(text);
    const auto& out = made->nodes;
    *in.kept = std::move(made);
    return out;
}

bool write(call_context& in, const datum* of, datum& result) {
    if (of[1].size == 0 || is_endless(of[0].integer)) {
        result = null_datum();
        return true;
    }
    result = text_datum(format_moment(format_of(in, of[1].text()), of[0].integer, in.memory));
    return true;
}

bool read(call_context& in, const datum* of, datum& result) {
    const auto found = read_formatted(format_of(in, of[1].text()), of[0].text());
    if (!found) return in.fail(found.error());
    result.integer = *found;
    return true;
}
bool read_date(call_context& in, const datum* of, datum& result) {
    if (!read(in, of, result)) return false;
    result.integer = split_moment(result.integer).days;
    return true;
}

}  // namespace

std::span<const function> time_text_functions() {
    constexpr type text = text_type;
    constexpr type timestamp = {type_id::timestamp};
    constexpr type timestamptz = {type_id::timestamptz};
    static constexpr function rows[] = {
        make_function("to_char", {timestamp, text}, text, write),
        make_function("to_char", {timestamptz, text}, text, write),
        make_function("to_timestamp", {text, text}, timestamptz, read),
        make_function("to_date", {text, text}, {type_id::date}, read_date),
    };
    return rows;
}

std::span<const cast> time_text_casts() {
    return {};
}

}  // namespace weir::transforms::sql
