#include "cli/client/topic_rights.hpp"

#include <fmt/format.h>

#include <utility>

#include "base/json/value.hpp"
#include "base/text/glob.hpp"
#include "connect/pipeline/topic_pattern.hpp"

namespace weir::cli {

using broker::security::acl_binding;
using broker::security::acl_operation;
using broker::security::acl_set;
using broker::security::resource_type;

struct topic_rights::rules {
    std::string problem;
    std::string principal;
    std::string host;
    broker::security::authorizer authorizer;
    std::shared_ptr<const acl_set> acls;  // null if no ACL restricts the user

    bool allows(acl_operation operation, std::string_view name,
                resource_type resource = resource_type::topic) const {
        if (!problem.empty()) return false;
        return !acls || authorizer.allows(*acls, {principal, host, operation, resource, name});
    }

    std::expected<void, std::string> check(acl_operation operation, std::string_view topic) const {
        if (allows(operation, topic)) return {};
        if (!problem.empty()) return std::unexpected(problem);
        return std::unexpected(
            fmt::format("access is denied; {} needs {} on the topic {}", principal,
                        operation == acl_operation::read ? "Read" : "Write", topic));
    }

    bool names_user(const acl_binding& rule) const {
        if (rule.host != host && rule.host != broker::security::wildcard) return false;
        return rule.principal == principal ||
               rule.principal == broker::security::wildcard_principal;
    }
};

namespace {

// The pattern matches the usual names of Kafka Connect's config.storage.topic.
bool may_hold_secrets(std::string_view topic) {
    if (topic.starts_with("__")) return connect::pipeline::is_reserved_topic(topic);
    return base::glob_matches("*connect*configs", topic);
}

std::int8_t acl_code(const base::json::value& number) {
    return static_cast<std::int8_t>(number.integer().value_or(0));
}

}  // namespace

topic_rights::rules& topic_rights::restrict() {
    auto made = std::make_shared<rules>();
    rules_ = made;
    return *made;
}

topic_rights topic_rights::without_acls() {
    topic_rights out;
    out.restrict();
    return out;
}

topic_rights topic_rights::from_acls(const broker::security::authorizer& authorizer,
                                     std::shared_ptr<const acl_set> acls, user who) {
    topic_rights out;
    auto& made = out.restrict();
    made.principal.append("User:").append(who.name.empty() ? "ANONYMOUS" : who.name);
    made.host = broker::security::acl_host(who.address);
    made.authorizer.allows_if_no_acl = authorizer.allows_if_no_acl;
    if (!authorizer.is_super_user(made.principal)) made.acls = std::move(acls);
    return out;
}

topic_rights topic_rights::unknown(std::string_view problem) {
    topic_rights out;
    out.restrict()
        .problem.append("access is denied, because the ACLs are unknown: ")
        .append(problem);
    return out;
}

std::string topic_rights::to_text() const {
    using base::json::value;
    auto out = value::object({{"principal", principal()}, {"problem", problem()}});
    if (!rules_ || !rules_->acls) return out.dump();
    const bool allows_if_no_acl = rules_->authorizer.allows_if_no_acl;
    auto listed = value::array();
    for (const auto& [id, rule] : rules_->acls->by_id()) {
        // Another user's rule matters only because it closes a resource that would be open.
        const bool applies = rules_->names_user(*rule);
        if (!applies && !allows_if_no_acl) continue;
        listed.push_back(value::object({{"resource", std::to_underlying(rule->resource)},
                                        {"name", rule->name},
                                        {"pattern", std::to_underlying(rule->pattern)},
                                        {"applies", applies},
                                        {"operation", std::to_underlying(rule->operation)},
                                        {"permission", std::to_underlying(rule->permission)}}));
    }
    out.set("allows_if_no_acl", allows_if_no_acl);
    out.set("acls", std::move(listed));
    return out.dump();
}

topic_rights topic_rights::from_text(std::string_view text) {
    const auto parsed = base::json::value::parse(text).value_or(base::json::value());
    if (!parsed["problem"].is_string()) return unknown("the job has not received them");
    topic_rights out;
    auto& made = out.restrict();
    made.problem = parsed["problem"].string();
    made.principal = parsed["principal"].string();
    if (parsed.find("acls") == nullptr) return out;
    made.authorizer.allows_if_no_acl = parsed["allows_if_no_acl"].is_true();
    auto acls = std::make_shared<acl_set>();
    for (const auto& each : parsed["acls"].items()) {
        acls->add({.low = acls->size()},
                  {.resource = resource_type{acl_code(each["resource"])},
                   .name = std::string(each["name"].string()),
                   .pattern = broker::security::pattern_type{acl_code(each["pattern"])},
                   .principal = made.principal,
                   .host = each["applies"].is_true() ? "*" : "elsewhere",
                   .operation = acl_operation{acl_code(each["operation"])},
                   .permission = broker::security::acl_permission{acl_code(each["permission"])}});
    }
    made.acls = std::move(acls);
    return out;
}

bool topic_rights::may_describe(std::string_view topic) const {
    return !rules_ || rules_->allows(acl_operation::describe, topic);
}

bool topic_rights::may_describe_configs(std::string_view topic) const {
    return !rules_ || rules_->allows(acl_operation::describe_configs, topic);
}

bool topic_rights::may_describe_group(std::string_view group) const {
    return !rules_ || rules_->allows(acl_operation::describe, group, resource_type::group);
}

std::expected<void, std::string> topic_rights::may_read(std::string_view topic) const {
    if (!rules_) return {};
    if (!may_hold_secrets(topic)) return rules_->check(acl_operation::read, topic);
    return std::unexpected(fmt::format(
        "access is denied; the internal topic {} may contain secrets, so read it with weir tap",
        topic));
}

std::expected<void, std::string> topic_rights::may_write(std::string_view topic) const {
    if (!rules_) return {};
    if (!may_hold_secrets(topic) && !connect::pipeline::is_reserved_topic(topic))
        return rules_->check(acl_operation::write, topic);
    return std::unexpected(fmt::format(
        "access is denied; the console does not write to the internal topic {}", topic));
}

std::string_view topic_rights::principal() const {
    return rules_ ? rules_->principal : std::string_view();
}

std::string_view topic_rights::problem() const {
    return rules_ ? rules_->problem : std::string_view();
}

}  // namespace weir::cli
