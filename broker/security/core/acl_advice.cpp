#include "broker/security/core/acl_advice.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "broker/security/core/operations.hpp"

namespace weir::broker::security {
namespace {

// RFC 2253 escapes a comma within a value, and puts no blank next to a separator.
bool has_blank_at_separator(std::string_view subject) {
    bool is_in_value = false;
    for (std::size_t at = 0; at < subject.size(); ++at) {
        const char letter = subject[at];
        if (letter == '\\') ++at;
        if (letter != ',' && (letter != '=' || is_in_value)) continue;
        is_in_value = letter == '=';
        const auto before = subject.substr(0, at);
        if (subject.substr(at + 1).starts_with(' ')) return true;
        if (before.ends_with(' ') && !before.ends_with("\\ ")) return true;
    }
    return false;
}

std::string advice_on_name(resource_type type, pattern_type pattern, std::string_view name) {
    if (name == wildcard && pattern == pattern_type::literal) return {};
    const bool is_topic = type == resource_type::topic;
    if (name.ends_with('*')) {
        return fmt::format("matches {}; {}",
                           is_topic ? "no topic" : "only names that contain the character *",
                           name == wildcard ? "for all names, use * with the pattern type literal"
                                            : "remove the *, and use the pattern type prefixed");
    }
    constexpr std::string_view legal =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    constexpr std::size_t topic_size_max = 249;
    if (is_topic && (name.find_first_not_of(legal) != name.npos || name.size() > topic_size_max))
        return "matches no topic; a name has up to 249 letters, digits, '.', '_' and '-'";
    if (name.contains('*')) return "matches only names that contain the character *";
    return {};
}

}  // namespace

std::string advice_on_principal(std::string_view principal) {
    constexpr std::string_view type = "User:";
    if (!principal.starts_with(type)) return "a principal must begin with User:";
    const auto name = principal.substr(type.size());
    if (name.empty()) return "write a name after User:";
    if (name != wildcard && name.ends_with('*')) return "only User:* is a wildcard";
    if (name.contains(type)) return "add one rule for each user";
    if (base::trim(name) != name) return "remove the spaces around the name";
    if (!name.contains('=')) return {};
    if (name.starts_with('/')) return "write the subject /O=Shop/CN=app as CN=app,O=Shop";
    if (has_blank_at_separator(name))
        return "write the subject without spaces, as in CN=app,O=Shop";
    return {};
}

std::string advice_on_resource(resource_type type, pattern_type pattern, std::string_view name,
                               acl_operation operation) {
    auto supported = supported_operations(type);
    // DeleteTopics accepts this right, although Kafka does not list it.
    if (type == resource_type::cluster) supported |= operation_bits(acl_operation::remove);
    // The controller rejects rules with unknown codes.
    const bool is_single =
        operation > acl_operation::all && operation <= acl_operation::two_phase_commit;
    if (supported != 0 && is_single && (supported & operation_bits(operation)) == 0) {
        return fmt::format("matches no request; the resource type {} has no operation {}",
                           to_text(type), to_text(operation));
    }
    return advice_on_name(type, pattern, name);
}

}  // namespace weir::broker::security
