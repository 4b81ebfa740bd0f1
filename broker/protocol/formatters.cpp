#include "broker/protocol/formatters.hpp"

#include <fmt/format.h>

namespace weir::broker {

fmt::appender id_formatter::format_id(std::int64_t id, fmt::format_context& context) const {
    return format(id, context);
}

fmt::appender text_formatter::format_text(std::string_view text,
                                          fmt::format_context& context) const {
    return format(text, context);
}

}  // namespace weir::broker
