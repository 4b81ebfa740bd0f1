// weir check: lists every error in a pipeline without running it.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "broker/server/node_security.hpp"
#include "cli/client/loading.hpp"
#include "cli/client/registry_setup.hpp"
#include "cli/verbs/column_check.hpp"
#include "cli/verbs/numeric_check.hpp"
#include "cli/verbs/verbs.hpp"
#include "config/broker_file.hpp"
#include "connect/kafka/builtin/security.hpp"
#include "connect/kafka/consumer.hpp"
#include "connect/kafka/producer.hpp"
#include "connect/pipeline/cut_reach.hpp"
#include "connect/pipeline/view_check.hpp"

namespace weir::cli {
namespace {

struct check_request {
    std::string path;
    bool connect = false;
    bool json = false;
    bool wrong = false;
};

check_request parse(const arguments& given) {
    check_request out;
    for (const auto& each : given) {
        if (each == "--connect") {
            out.connect = true;
        } else if (each == "--json") {
            out.json = true;
        } else if (each.starts_with("-") || !out.path.empty()) {
            out.wrong = true;
        } else {
            out.path = each;
        }
    }
    if (out.path.empty()) out.path = default_pipeline();
    out.wrong = out.wrong || out.path.empty();
    return out;
}

// The topics named in the file on which the user has no right at all.
void check_topic_rights(connect::pipeline::reading& of, connect::kafka::consumer& client,
                        std::chrono::milliseconds patience) {
    for (const auto& each : of.result.components) {
        const auto check = [&](const std::string& topic, std::string_view right) {
            if (topic.empty() || topic.find_first_of("*?{") != topic.npos) return;
            const auto found = client.topic(topic, patience);
            if (!found || found->error_code != connect::kafka::topic_denied) return;
            of.errors.push_back(
                {.place = each.place,
                 .key = fmt::format("{}.{}", table_of(each.kind), each.name),
                 .reason = fmt::format("access is denied; the user needs {} on the topic {}", right,
                                       topic)});
        };
        for (const auto& topic : each.from)
            check(topic, "Read");
        check(each.topic, "Write");
        check(each.errors.dead_letter_topic, "Write");
    }
}

void check_schemas_topic(connect::pipeline::reading& read, connect::kafka::consumer& client,
                         std::chrono::milliseconds patience) {
    const std::string topic(read.result.registry.settings.text("topic"));
    const auto report = [&](const char* reason) {
        read.errors.push_back({read.result.registry.place, "registry.topic", topic + reason});
    };
    const auto found = client.topic(topic, patience);
    if (found && found->error_code == connect::kafka::topic_denied)
        report(": access is denied; the user needs Create, Read and Write on this topic");
    if (!found || found->error_code != 0) return;
    if (found->partitions.size() > 1) report(" has several partitions; create it again with one");
    if (const auto rules = client.rules_of(topic, patience); rules && rules->has_delete_policy)
        report(" loses records to retention; set its cleanup.policy to compact");
}

// Whether the cluster of [kafka] answers.
void ask_cluster(connect::pipeline::reading& of, const std::string& path) {
    constexpr std::chrono::milliseconds patience{5000};
    const auto& wanted = of.result;
    connect::kafka::client_options options{.settings = wanted.client_settings};
    options.settings.emplace_back("bootstrap.servers", wanted.bootstrap);
    options.settings.emplace_back("allow.auto.create.topics", "false");
    const auto complain = [&](const std::string& text) {
        of.errors.push_back({.place = path,
                             .key = "kafka",
                             .reason = weir::config::without_secrets(text, of.secrets)});
    };
    auto client = connect::kafka::consumer::create(std::move(options), {});
    if (!client) return complain(client.error().text);
    const auto topics = (*client)->all_topics(patience);
    if (!topics && topics.error().is_refusal()) return complain(topics.error().text);
    if (!topics)
        complain(fmt::format("cannot reach any broker of the cluster: {}", topics.error().text));
    if (topics) check_topic_rights(of, **client, patience);
    if (topics && wanted.registry.is_embedded()) check_schemas_topic(of, **client, patience);
    (*client)->abandon();
}

// These are warnings, because the stores may exist only where the pipeline runs.
void check_client_security(connect::pipeline::reading& of, const std::string& path) {
    if (of.result.broker) return;
    for (auto& each : connect::kafka::builtin::security_problems(of.result.client_settings))
        of.warnings.push_back({.place = path, .key = "kafka", .reason = std::move(each)});
}

// Opens the stores of [broker], as its start does.
void check_broker_security(connect::pipeline::reading& of) {
    if (!of.result.broker) return;
    auto found = *of.result.broker;
    const auto config = weir::config::make_broker_config(found);
    if (!found.errors.empty()) return;
    found.warnings.clear();
    broker::server::check_security(config, found);
    for (auto* problems : {&found.errors, &found.warnings}) {
        for (auto& each : *problems) {
            each.key = weir::config::written_name(each.key);
            (problems == &found.errors ? of.errors : of.warnings).push_back(each);
        }
    }
}

std::string problems_json(const std::vector<weir::config::problem>& all) {
    std::string out;
    for (const auto& each : all) {
        out += fmt::format("{}{{\"place\":{},\"key\":{},\"reason\":{}}}", out.empty() ? "" : ",",
                           json_text(each.place), json_text(each.key), json_text(each.reason));
    }
    return "[" + out + "]";
}

std::string counted(std::size_t count, std::string_view what) {
    return fmt::format("{} {}{}", count, what, count == 1 ? "" : "s");
}

void print(const connect::pipeline::reading& of, const check_request& asked) {
    if (asked.json) {
        fmt::print("{{\"ok\":{},\"errors\":{},\"warnings\":{}}}\n", of.errors.empty(),
                   problems_json(of.errors), problems_json(of.warnings));
        return;
    }
    for (const auto& each : of.errors)
        fmt::print("{}\n", each.text());
    for (const auto& each : of.warnings)
        fmt::print("{}: warning: {}: {}\n", each.place, each.key, each.reason);
    if (!of.errors.empty()) {
        fmt::print("{}, {}\n", counted(of.errors.size(), "error"),
                   counted(of.warnings.size(), "warning"));
        return;
    }
    using enum connect::pipeline::component_kind;
    std::vector<std::string> counts;
    for (const auto kind : {source, transform, sink}) {
        const auto count =
            std::ranges::count(of.result.components, kind, &connect::pipeline::component::kind);
        if (count > 0 || kind != transform) counts.push_back(counted(count, table_of(kind)));
    }
    fmt::print("{}: ok: {}\n", asked.path, fmt::join(counts, ", "));
}

}  // namespace

int check_pipeline(const arguments& given) {
    const auto asked = parse(given);
    if (asked.wrong) {
        fmt::print(stderr,
                   "usage: weir check [FILE.toml|DIR] [--connect] [--json]\n"
                   "without a file: weir.toml of this directory\n");
        return exit_usage;
    }
    pipeline_loader loader(asked.path);
    auto read = loader.load(asked.connect);
    check_broker_security(read);
    check_client_security(read, asked.path);
    check_http_certificate(read);
    const bool reachable = asked.connect && read.errors.empty() && !read.result.bootstrap.empty();
    if (reachable) ask_cluster(read, asked.path);
    if (read.errors.empty()) check_registries(read, asked.connect);
    if (read.errors.empty() && asked.connect) check_numerics(read, loader.connectors());
    if (read.errors.empty()) {
        for (const auto& note : check_columns(read, asked.connect))
            fmt::print(stderr, "note: {}\n", note);
        for (const auto& note : connect::pipeline::consistency_notes(read.result))
            fmt::print(stderr, "note: {}\n", note);
    }
    print(read, asked);
    return read.errors.empty() ? exit_ok : exit_usage;
}

}  // namespace weir::cli
