#include "cli/admin/acl_calls.hpp"

#include <utility>

#include "broker/protocol/messages/create_acls_request.hpp"
#include "broker/protocol/messages/create_acls_response.hpp"
#include "broker/protocol/messages/delete_acls_request.hpp"
#include "broker/protocol/messages/delete_acls_response.hpp"
#include "broker/protocol/messages/describe_acls_request.hpp"
#include "broker/protocol/messages/describe_acls_response.hpp"

namespace weir::cli {
namespace {

namespace protocol = broker::protocol;
namespace security = broker::security;

template <class Filter>
void write_filter(const acl_binding& from, Filter& into) {
    into.resource_type_filter = std::to_underlying(from.resource);
    into.resource_name_filter = from.name;
    if (from.resource == security::resource_type::any) into.resource_name_filter.reset();
    into.pattern_type_filter = std::to_underlying(from.pattern);
    if (from.principal.empty()) {
        into.principal_filter.reset();
        into.host_filter.reset();
        into.operation = std::to_underlying(security::acl_operation::any);
        into.permission_type = std::to_underlying(security::acl_permission::any);
    } else {
        into.principal_filter = from.principal;
        into.host_filter = from.host;
        into.operation = std::to_underlying(from.operation);
        into.permission_type = std::to_underlying(from.permission);
    }
}

tool_result<void> outcome_of(broker::error_code code, const std::optional<std::string>& message) {
    if (code == broker::error_code::none) return {};
    return std::unexpected(in_future(error_of(code, message)));
}

}  // namespace

tool_result<void> describe_acls(admin_client& client, const acl_binding& filter, acl_list& into) {
    protocol::describe_acls_request request;
    write_filter(filter, request);
    const auto reply =
        client.call<protocol::describe_acls_response>(request, {.call_name = "describeAcls"});
    if (!reply) return std::unexpected(in_future(reply.error()));
    for (const auto& resource : (*reply)->resources) {
        for (const auto& each : resource.acls) {
            const acl_binding rule{.resource = security::resource_type{resource.resource_type},
                                   .name = resource.resource_name,
                                   .pattern = security::pattern_type{resource.pattern_type},
                                   .principal = each.principal,
                                   .host = each.host,
                                   .operation = security::acl_operation{each.operation},
                                   .permission = security::acl_permission{each.permission_type}};
            into.push_back(rule);
        }
    }
    return outcome_of((*reply)->error_code, (*reply)->error_message);
}

tool_result<void> create_acls(admin_client& client, const acl_list& rules) {
    protocol::create_acls_request request;
    for (const auto& each : rules) {
        request.creations.push_back({.resource_type = std::to_underlying(each.resource),
                                     .resource_name = each.name,
                                     .resource_pattern_type = std::to_underlying(each.pattern),
                                     .principal = each.principal,
                                     .host = each.host,
                                     .operation = std::to_underlying(each.operation),
                                     .permission_type = std::to_underlying(each.permission)});
    }
    const auto reply =
        client.call<protocol::create_acls_response>(request, {.call_name = "createAcls"});
    if (!reply) return std::unexpected(in_future(reply.error()));
    for (const auto& each : (*reply)->results) {
        if (auto done = outcome_of(each.error_code, each.error_message); !done) return done;
    }
    return {};
}

tool_result<void> delete_acls(admin_client& client, const acl_list& filters) {
    protocol::delete_acls_request request;
    for (const auto& each : filters)
        write_filter(each, request.filters.emplace_back());
    const auto reply =
        client.call<protocol::delete_acls_response>(request, {.call_name = "deleteAcls"});
    if (!reply) return std::unexpected(in_future(reply.error()));
    for (const auto& filter : (*reply)->filter_results) {
        if (auto done = outcome_of(filter.error_code, filter.error_message); !done) return done;
        for (const auto& each : filter.matching_acls) {
            if (auto done = outcome_of(each.error_code, each.error_message); !done) return done;
        }
    }
    return {};
}

}  // namespace weir::cli
