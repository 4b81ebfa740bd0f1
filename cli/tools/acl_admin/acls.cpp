// kafka-acls: lists, adds and removes ACLs. Kafka's tool prints them in an order that depends on
// the JVM; this one lists them sorted.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "base/text/ascii.hpp"
#include "cli/tools/acl_admin/selection.hpp"
#include "cli/tools/connection.hpp"

namespace weir::cli::tools::acl_admin::acls_tool {
namespace {

constexpr option repeated(std::string_view name, std::string_view text) {
    return {.name = name, .text = text, .argument = takes::value, .repeats = true};
}

constexpr option options[] = {
    {"add", "Add ACLs."},
    repeated("allow-host", "An IP address for which --allow-principal applies (default: all)."),
    repeated("allow-principal", "A principal to allow, such as User:app. 'User:*' is everybody."),
    {"bootstrap-controller", "The controllers to connect to first.", takes::value, "String",
     "controller to connect to"},
    {"bootstrap-server", "The brokers to connect to first.", takes::value, "String",
     "server to connect to"},
    {"cluster", "Select the cluster. Ignored unless the pattern type is literal."},
    {"command-config", "A properties file for the client.", takes::value},
    {"consumer", "Select Read and Describe on the topics, and Read on the groups."},
    repeated("delegation-token", "A delegation token, or '*' for all."),
    repeated("deny-host", "An IP address for which --deny-principal applies (default: all)."),
    repeated("deny-principal", "A principal to deny, even if another ACL allows it."),
    {"force", "Remove without asking."},
    repeated("group", "A group, or '*' for all."),
    {"idempotent", "With --producer, also select IdempotentWrite on the cluster."},
    {"list", "List the ACLs of the selected resources, or all ACLs."},
    repeated("operation",
             "All (the default), Read, Write, Create, Delete, Alter, Describe, ClusterAction, "
             "DescribeConfigs, AlterConfigs, IdempotentWrite, CreateTokens, DescribeTokens or "
             "TwoPhaseCommit."),
    {.name = "principal",
     .text = "With --list, show only the ACLs of this principal.",
     .argument = takes::maybe_value,
     .repeats = true},
    {"producer",
     "Select Write, Describe and Create on the topics, and Write and Describe on the "
     "transactional ids."},
    {"remove", "Remove ACLs; without a principal, all ACLs of the selected resources."},
    {.name = "resource-pattern-type",
     .text = "literal or prefixed. --list and --remove also take any (both types) and match (all "
             "ACLs that apply to the name).",
     .argument = takes::value,
     .by_default = "LITERAL"},
    repeated("topic", "A topic, or '*' for all."),
    repeated("transactional-id", "A transactional id, or '*' for all."),
    repeated("user-principal", "A user as the resource of CreateTokens or DescribeTokens."),
    help_option,
    version_option,
};

early_exit check_roles(const command_line& line) {
    for (const auto* role : {"producer", "consumer"}) {
        if (const auto stop = line.exclude(role, {"operation", "deny-principal", "deny-host"}))
            return stop;
    }
    if (line.has("producer") && !line.has("topic"))
        return line.usage("With --producer you must specify a --topic");
    if (line.has("idempotent") && !line.has("producer"))
        return line.usage("The --idempotent option is only available if --producer is set");
    const bool has_extra =
        !line.has("producer") && (line.has("cluster") || line.has("transactional-id"));
    const bool fits_consumer = line.has("topic") && line.has("group") && !has_extra;
    if (!line.has("consumer") || fits_consumer) return std::nullopt;
    return line.usage(
        "With --consumer you must specify a --topic and a --group and no --cluster or "
        "--transactional-id option should be specified.");
}

early_exit check_options(const command_line& line) {
    if (line.has("bootstrap-server") == line.has("bootstrap-controller")) {
        return line.usage(
            fmt::format("{} of --bootstrap-server or --bootstrap-controller must be specified",
                        line.has("bootstrap-server") ? "Only one" : "One"));
    }
    if (int{line.has("list")} + int{line.has("add")} + int{line.has("remove")} != 1)
        return line.usage("Command must include exactly one action: --list, --add, --remove. ");
    const auto stop = line.exclude("list", {"producer", "consumer", "allow-host", "allow-principal",
                                            "deny-host", "deny-principal"});
    if (stop) return stop;
    if (line.has("principal") && !line.has("list"))
        return line.usage("The --principal option is only available if --list is set");
    return check_roles(line);
}

std::string resource_text(const acl_binding& rule) {
    return fmt::format("ResourcePattern(resourceType={}, name={}, patternType={})",
                       to_text(rule.resource), rule.name, to_text(rule.pattern));
}

std::string entry_text(const acl_binding& rule) {
    return fmt::format("(principal={}, host={}, operation={}, permissionType={})", rule.principal,
                       rule.host, to_text(rule.operation), to_text(rule.permission));
}

std::string entry_lines(const acl_list& rules) {
    std::string out;
    for (const auto& each : rules)
        out += fmt::format("\t{}\n", entry_text(each));
    return out;
}

// An empty principal selects all rules.
void print_rules(const acl_list& rules, std::string_view principal) {
    std::map<std::string, std::string> resources;  // by the texts of resource and entry together
    for (const auto& each : rules) {
        if (principal.empty() || each.principal == principal)
            resources[resource_text(each) + entry_text(each)] = resource_text(each);
    }
    std::string_view previous;
    for (const auto& [both, resource] : resources) {
        if (resource != previous)
            fmt::print("{}Current ACLs for resource `{}`:\n", previous.empty() ? "" : "\n",
                       resource);
        fmt::print("\t{}\n", both.substr(resource.size()));
        previous = resource;
    }
    if (!previous.empty()) fmt::print("\n");
}

tool_result<void> list(admin_client& client, const command_line& line, acl_list filters) {
    const auto principals = principals_of(line, "principal");
    if (!principals) return std::unexpected(principals.error());
    const acl_binding everything{.resource = broker::security::resource_type::any,
                                 .pattern = broker::security::pattern_type::any};
    if (filters.empty()) filters.push_back(everything);
    acl_list found;
    for (const auto& each : filters) {
        if (auto done = describe_acls(client, each, found); !done) return done;
    }
    if (principals->empty()) print_rules(found, {});
    for (const auto& each : *principals) {
        fmt::print("ACLs for principal `{}`\n", each);
        print_rules(found, each);
    }
    return {};
}

tool_result<void> add(admin_client& client, const acl_binding& resource, const acl_list& rules) {
    acl_list existing;
    if (auto done = describe_acls(client, resource, existing); !done) return done;
    acl_list missing;
    for (const auto& each : rules) {
        if (std::ranges::count(existing, each) == 0) {
            missing.push_back(each);
        } else {
            fmt::print("Acl (pattern={}, entry={}) already exists.\n", resource_text(each),
                       entry_text(each));
        }
    }
    if (missing.empty()) return {};
    fmt::print("Adding ACLs for resource `{}`: \n {}\n", resource_text(resource),
               entry_lines(missing));
    return create_acls(client, missing);
}

tool_result<bool> confirm_removal(const acl_binding& resource, const acl_list& rules) {
    const auto action = rules.empty() ? "delete all ACLs for"
                                      : fmt::format("remove ACLs: \n {} from", entry_lines(rules));
    fmt::print("Are you sure you want to {} resource filter `{}`? (y/n)\n", action,
               resource_text(resource));
    std::fflush(stdout);
    char answer[256];
    if (std::fgets(answer, sizeof answer, stdin) == nullptr)
        return std::unexpected(
            illegal_argument("No answer; use --force to remove without asking."));
    return base::equals_ignoring_case(base::trim(answer), "y");
}

tool_result<void> remove(admin_client& client, const acl_binding& resource, acl_list rules,
                         bool is_forced) {
    if (!is_forced) {
        const auto is_confirmed = confirm_removal(resource, rules);
        if (!is_confirmed) return std::unexpected(is_confirmed.error());
        if (!*is_confirmed) return {};
    }
    if (rules.empty()) rules.push_back(resource);
    return delete_acls(client, rules);
}

tool_result<void> act(const command_line& line) {
    if (auto read = line.readable(); !read) return read;
    const auto client = admin_of(line);
    if (!client) return std::unexpected(client.error());
    auto resources = resources_of(line);
    if (!resources) return std::unexpected(resources.error());
    const auto pattern = line.value_or("resource-pattern-type", "");
    if (line.has("cluster") && !base::equals_ignoring_case(pattern, "literal"))
        complain("Warning: --cluster is ignored unless --resource-pattern-type is literal.\n");
    if (line.has("list")) return list(**client, line, std::move(*resources));
    // A mistake for one resource must not leave the others changed.
    for (const auto& each : *resources) {
        if (const auto rules = rules_of(line, each); !rules) return std::unexpected(rules.error());
    }
    for (const auto& each : *resources) {
        auto rules = *rules_of(line, each);
        auto done = line.has("add") ? add(**client, each, rules)
                                    : remove(**client, each, std::move(rules), line.has("force"));
        if (!done) return done;
    }
    return {};
}

}  // namespace

int main(const arguments& given) {
    const auto line = command_line::parse(options, given);
    if (!line) return usage_error(options, line.error());
    if (const auto stop = line->help_or_version("This tool helps to manage acls on kafka."))
        return *stop;
    if (const auto stop = check_options(*line)) return *stop;
    const auto done = act(*line);
    if (done) return exit_ok;
    const auto& error = done.error();
    if (error.exception.empty()) return line->usage(error.message);
    // Kafka's tool prints its errors on standard output.
    fmt::print("Error while executing ACL command: {}\n{}\n", error.message, described(error));
    if (!error.cause.empty()) fmt::print("Caused by: {}\n", error.cause);
    fmt::print("\n");
    return exit_failed;
}

}  // namespace weir::cli::tools::acl_admin::acls_tool
