#include "connect/registry/core/requests.hpp"

#include <fmt/format.h>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "connect/registry/core/request_steps.hpp"

namespace weir::connect::registry::core {

int error::http_status() const {
    const auto number = static_cast<int>(code);
    return number < 1000 ? number : number / 100;
}

std::string error::body() const {
    return fmt::format(R"({{"error_code":{},"message":{}}})", static_cast<int>(code),
                       base::json::quoted(message));
}

result<void> request::set_parameter(std::string_view name, std::string_view value) {
    static constexpr std::pair<std::string_view, bool request::*> flags[] = {
        {"deleted", &request::deleted},
        {"deletedOnly", &request::deleted_only},
        {"latestOnly", &request::latest_only},
        {"normalize", &request::normalize},
        {"permanent", &request::permanent},
        {"verbose", &request::verbose},
        {"defaultToGlobal", &request::default_to_global},
        {"force", &request::force}};
    for (const auto& [flag_name, flag] : flags) {
        if (name != flag_name) continue;
        this->*flag = base::equals_ignoring_case(value, "true");
        // Some clients send an unset parameter with an empty value.
        if (this->*flag || value.empty() || base::equals_ignoring_case(value, "false")) return {};
        return refuse(errc::bad_request, "The parameter '{}' must be true or false", name);
    }
    // ":*:" means all contexts, and ":.:" the default context.
    if (name == "subject" && value.starts_with(":.") && !value.starts_with(":.:"))
        return refuse(errc::schema_not_found, "Schema not found: contexts are not supported");
    if (name == "subjectPrefix")
        subject_prefix = value.substr(value.starts_with(":*:") || value.starts_with(":.:") ? 3 : 0);
    if ((name != "offset" && name != "limit") || value.empty()) return {};
    const auto number = base::parse_number<std::int64_t>(value);
    if (!number) return refuse(errc::bad_request, "The parameter '{}' must be an integer", name);
    (name == "offset" ? offset : limit) = *number;
    return {};
}

}  // namespace weir::connect::registry::core
