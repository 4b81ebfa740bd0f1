#include "transforms/views/operators/deferred_error.hpp"

#include <algorithm>

namespace weir::transforms::views {
namespace {

// `bytes` are the reason, and then the topic and the key. The datum's text is only the reason, and
// the fields of an interval hold the whole size and the position.
sql::datum deferred_over(std::string_view bytes, std::size_t reason_size, int at) {
    auto out = sql::failed_datum(bytes.substr(0, std::min(reason_size, bytes.size())));
    out.months = static_cast<std::int32_t>(bytes.size());
    out.days = at;
    return out;
}

std::string_view bytes_of(const sql::datum& deferred) {
    return {deferred.data, static_cast<std::size_t>(deferred.months)};
}

}  // namespace

sql::datum defer_error(const connect::data::row_error& error, connect::data::arena& memory) {
    auto bytes = error.problem.reason;
    append_bytes(error.topic, bytes);
    append_bytes(error.key, bytes);
    return deferred_over(memory.copy(bytes), error.problem.reason.size(), error.problem.at);
}

connect::data::row_error error_of(const sql::datum& deferred, bool& is_damaged) {
    value_reader origin(bytes_of(deferred).substr(deferred.size), is_damaged);
    return {{deferred.days, std::string(deferred.text())},
            std::string(origin.bytes()),
            std::string(origin.bytes())};
}

void append_deferred(const sql::datum& deferred, std::string& to) {
    append_number(deferred.size, to);
    append_bytes(bytes_of(deferred), to);
}

sql::datum read_deferred(value_reader& from, int at) {
    const auto reason_size = from.count();
    return deferred_over(from.bytes(), reason_size, at);
}

}  // namespace weir::transforms::views
