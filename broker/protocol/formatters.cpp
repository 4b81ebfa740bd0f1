#include "broker/protocol/formatters.hpp"

#include <fmt/format.h>

namespace weir::broker {

template <class T>
const char* compiled_formatter<T>::parse_at_run_time(fmt::format_parse_context& context) {
    return fmt::formatter<T>::parse(context);
}
template struct compiled_formatter<std::int64_t>;
template struct compiled_formatter<fmt::string_view>;

fmt::appender id_formatter::format_id(std::int64_t id, fmt::format_context& context) const {
    return format(id, context);
}

fmt::appender text_formatter::format_text(std::string_view text,
                                          fmt::format_context& context) const {
    return format(text, context);
}

}  // namespace weir::broker
