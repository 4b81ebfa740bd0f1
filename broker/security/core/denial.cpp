#include "broker/security/core/denial.hpp"

#include <fmt/core.h>

#include "base/refusal_log.hpp"
#include "base/text/ascii.hpp"
#include "broker/protocol/own_topics.hpp"

namespace weir::broker::security {

namespace {

std::string shell_word(std::string_view name) {
    auto shown = base::shown_name(name);
    constexpr std::string_view plain =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-:=,@/";
    if (!shown.empty() && shown.find_first_not_of(plain) == std::string::npos) return shown;
    std::string quoted = "'";
    for (const char each : shown) {
        quoted += each;
        if (each == '\'') quoted += "\\''";
    }
    return quoted + "'";
}

// kafka-acls.sh spells DESCRIBE_CONFIGS as DescribeConfigs.
std::string operation_argument(acl_operation operation) {
    std::string argument;
    bool starts_word = true;
    for (const char each : to_text(operation)) {
        if (each != '_') argument += starts_word ? each : base::lower(each);
        starts_word = each == '_';
    }
    return argument;
}

std::string resource_words(resource_type type, std::string_view name) {
    if (type == resource_type::cluster) return "cluster";
    if (type == resource_type::topic) return "topic " + shell_word(name);
    return (type == resource_type::group ? "group " : "transactional-id ") + shell_word(name);
}

// A client could otherwise choose a name that makes the command grant more than it was denied.
bool names_only_itself(std::string_view name) {
    if (name.empty() || name == wildcard || name == wildcard_principal) return false;
    if (name.front() == '-' || name.front() == ' ' || name.back() == ' ') return false;
    return base::shown_name(name) == name;
}

// Clients describe a resource before they use it, so DESCRIBE alone would not let them in.
std::string grant_advice(const acl_request& request) {
    auto operation = request.operation;
    auto resource = resource_words(request.resource, request.name);
    std::string_view client = "it";
    std::string_view others;
    if (operation == acl_operation::idempotent_write) {
        operation = acl_operation::write;
        resource = "topic TOPIC";
    } else if (operation == acl_operation::describe && request.resource != resource_type::cluster) {
        const bool is_group = request.resource == resource_type::group;
        operation = is_group ? acl_operation::read : acl_operation::write;
        client = is_group ? "a consumer" : "a producer";
        others = request.resource == resource_type::topic
                     ? " (a consumer needs Read instead, a monitor Describe)"
                     : " (a monitor needs only Describe)";
    }
    return fmt::format(
        "; allow {}{} with kafka-acls.sh --add --allow-principal {} --operation {} --{}", client,
        others, shell_word(request.principal), operation_argument(operation), resource);
}

}  // namespace

std::string describe_denial(const acl_request& request, const acl_binding* deny_rule) {
    const auto principal = shell_word(request.principal);
    const auto resource = resource_words(request.resource, request.name);
    auto line = fmt::format("{} may not {} {}", principal, to_text(request.operation), resource);
    if (deny_rule) {
        line += fmt::format(
            "; a rule denies it; remove the rule with kafka-acls.sh --remove --deny-principal {} "
            "--deny-host {} --operation {} --{}",
            shell_word(deny_rule->principal), shell_word(deny_rule->host),
            operation_argument(deny_rule->operation),
            resource_words(deny_rule->resource, deny_rule->name));
        if (deny_rule->pattern == pattern_type::prefixed)
            line += " --resource-pattern-type prefixed";
    } else if (request.operation == acl_operation::cluster_action) {
        line += "; if it is a node of this cluster, add it to super.users";
    } else if (names_only_itself(request.principal) && names_only_itself(request.name)) {
        if (request.resource == resource_type::topic && is_connector_config_topic(request.name))
            line += "; it holds the secrets of connectors, so rules for all topics do not cover it";
        line += grant_advice(request);
    }
    return line;
}

}  // namespace weir::broker::security
