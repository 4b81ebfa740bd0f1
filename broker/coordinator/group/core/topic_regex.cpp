#include "broker/coordinator/group/core/topic_regex.hpp"

namespace weir::broker::coordinator::group {

std::expected<base::regex, std::string> compile_topic_regex(std::string_view pattern) {
    // A client chooses the pattern, so its cost is limited.
    constexpr std::size_t pattern_bytes_max = 16UL * 1024;
    if (pattern.size() > pattern_bytes_max) return std::unexpected("expression too large");
    auto compiled = base::regex::compile(base::with_python_group_names(pattern),
                                         {.memory_bytes_max = 1L << 20});
    if (!compiled) return std::unexpected(compiled.error().java_message);
    return std::move(*compiled);
}

}  // namespace weir::broker::coordinator::group
