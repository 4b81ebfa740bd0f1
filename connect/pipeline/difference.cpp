#include "connect/pipeline/difference.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "connect/pipeline/reader.hpp"
#include "connect/pipeline/shared_options.hpp"

#include "base/crc32c.hpp"
#include "config/broker_file.hpp"
#include "config/http_config.hpp"
#include "config/setting_changes.hpp"
#include "config/substitution.hpp"
#include "connect/sdk/avro_output.hpp"

namespace weir::connect::pipeline {
namespace {

constexpr const char* skipped_files_key = "files of sinks that it skips";

// A key of a component: what is compared, and what is shown of it.
struct described {
    std::string identity;
    std::string shown;
};
using description = std::map<std::string, described>;

class describer {
  public:
    description take(const component& of) {
        add("type", of.type);
        if (!of.was.empty()) add("was", of.was);
        add("topic", of.topic);
        add("partitions", std::to_string(of.partitions));
        add("compact", fmt::to_string(of.compact));
        add("delivery",
            of.delivery == delivery_mode::exactly_once ? "exactly_once" : "at_least_once");
        add("commit_interval", fmt::format("{}ms", of.commit_interval.count()));
        add("record_bytes_max", fmt::to_string(of.record_bytes_max));
        add("from", fmt::format("{}", fmt::join(of.from, ",")));
        add("topics.regex", of.from_regex);
        add("producer.override.compression.type", of.compression);
        add_topic_groups(of);
        add("group", of.group);
        add("start", of.from_beginning ? "beginning" : "end");
        if (!of.start_offsets.empty()) add("start_offsets", of.start_offsets);
        add("tasks", std::to_string(of.tasks));
        add("key_converter", converter(of.key_converter));
        add("converter", converter(of.value_converter));
        add_avro("key.converter.*", of.key_converter);
        add_avro("value.converter.*", of.value_converter);
        add("dlq", of.errors.dead_letter_topic);
        add("tolerance", of.errors.tolerated == tolerance::all ? "all" : "none");
        add("retry.for", fmt::format("{}ms", of.errors.retry_for.count()));
        add("retry.backoff", fmt::format("{}ms..{}ms", of.errors.retry_backoff_min.count(),
                                         of.errors.retry_backoff_max.count()));
        add("log_errors", of.errors.log ? "true" : "false");
        add("log_records", of.errors.log_with_message ? "true" : "false");
        // Only output that its paths may match is a reason to restart a source.
        std::set<std::string_view> skipped;
        for (const auto& each : of.settings.own_files()) {
            if (may_read_files(of, each)) skipped.insert(each);
        }
        add(skipped_files_key, fmt::format("{}", fmt::join(skipped, ",")));
        add("assignment", of.assignment);
        add("types_header", of.types_header ? fmt::to_string(*of.types_header) : "");
        if (of.aligns_inputs) add("align_inputs", fmt::to_string(*of.aligns_inputs));
        if (of.has_connect_headers) add("header_format", "connect");
        if (of.kind == component_kind::transform) add_stream(of.stream);
        for (auto& [name, value] : state_options(of))
            add(name, std::move(value));
        add_steps(of);
        const auto shown = of.settings.shown();
        for (std::size_t index = 0; index < of.settings.all().size(); ++index) {
            const auto& each = of.settings.all()[index];
            if (each.name.starts_with(sdk::key_settings_prefix)) continue;
            auto identity = fmt::format("{} {} {} {}", static_cast<int>(each.type), each.integer,
                                        each.real, each.text);
            for (const auto& item : each.items)
                identity += fmt::format(" {}:{}", item.size(), item);
            out_[each.name] = {std::move(identity), shown[index].second};
        }
        return std::move(out_);
    }

  private:
    static std::string converter(const converter_config& of) {
        auto out = of.name;
        if (of.passes_bytes) out += " or bytes";
        if (of.escapes_surrogates) out += " escape.surrogates";
        if (of.decimal_format != "BASE64") out += " " + of.decimal_format;
        if (of.replace_null_with_default)
            out += fmt::format(" replace.null.with.default={}", *of.replace_null_with_default);
        return out;
    }
    void add(const std::string& name, std::string value) { out_[name] = {value, std::move(value)}; }
    // URLs and logins are not shown.
    void add_avro(const char* name, const converter_config& of) {
        const auto& avro = of.avro;
        if (of.registry_urls.empty() && avro == converters::avro_options()) return;
        out_[name] = {
            fmt::format("{} {} {} {} {} {} {} {}", static_cast<int>(avro.strategy),
                        avro.registers_schemas, avro.normalizes_schemas, avro.writes_metadata,
                        avro.scrubs_names, avro.writes_header, of.registry_urls, of.registry_login),
            "..."};
    }
    // The text is too long for a line of the log, and may hold secrets.
    void add_stream(const data::stream_definition& of) {
        out_["sql"] = {of.sql, "..."};
        out_.erase("topic");
        add("to", of.to);
        add("format", of.format == data::stream_format::rows ? "rows" : "debezium");
        add("input", std::string(data::stream_input_names[static_cast<std::size_t>(of.input)]));
        add("missing_columns", of.missing_is_null ? "null" : "error");
    }
    void add_topic_groups(const component& of) {
        auto& [identity, shown] = out_["topic.creation"];
        for (const auto& [include, exclude, spec] : of.topic_groups) {
            shown = "...";
            identity +=
                fmt::format("{} {} {} {}\n", include, exclude, spec.partitions, spec.replication);
            for (const auto& [name, value] : spec.configs)
                identity += fmt::format("{}={}\n", name, value);
        }
    }
    // The options of a step may have secrets in them: only the types are shown.
    void add_steps(const component& of) {
        described steps;
        for (const auto& each : of.smt) {
            steps.shown += steps.shown.empty() ? each.type : ", " + each.type;
            steps.identity += fmt::format("{}|{}|{}|", each.type, each.predicate, each.negate);
            for (const auto* options : {&each.options, &each.predicate_options}) {
                for (const auto& [name, value] : *options)
                    steps.identity +=
                        fmt::format("{}:{}={}:{};", name.size(), name, value.size(), value);
                steps.identity += '|';
            }
        }
        if (!of.smt.empty()) steps.shown = "[" + steps.shown + "]";
        out_["smt"] = std::move(steps);
    }

    description out_;
};

description describe(const component& of) {
    return describer().take(of);
}

std::string shown_of(const description& in, const std::string& name) {
    const auto found = in.find(name);
    return found == in.end() || found->second.shown.empty() ? "-" : found->second.shown;
}

const component* find(const pipeline& in, const component& like) {
    const auto found = std::ranges::find_if(in.components, [&](const auto& each) {
        return each.kind == like.kind && each.name == like.name;
    });
    return found == in.components.end() ? nullptr : &*found;
}

std::vector<std::string> node_changes(const pipeline& before, const pipeline& now) {
    std::vector<std::string> out;
    const auto compare = [&out](std::string_view name, const auto& was, const auto& is) {
        if (was != is) out.emplace_back(name);
    };
    compare("node.data_dir", before.data_dir, now.data_dir);
    compare("node.http", before.http, now.http);
    compare("node.producer", before.producer, now.producer);
    compare("node.consumer", before.consumer, now.consumer);
    compare("node.memory_budget", before.memory_budget_bytes, now.memory_budget_bytes);
    compare("a converter in [node]", before.connector_defaults, now.connector_defaults);
    compare("[registry]", before.registry.settings.all(), now.registry.settings.all());
    compare("kafka.bootstrap", before.bootstrap, now.bootstrap);
    compare("kafka.group", before.group, now.group);
    compare("kafka.session_timeout", before.session_timeout, now.session_timeout);
    if (!now.broker) compare("kafka", before.client_settings, now.client_settings);
    return out;
}

std::string key_in_file(const std::string& option) {
    const bool is_short = option.starts_with(config::http_prefix) ||
                          option.starts_with("weir.users.") || option.starts_with("weir.tls.");
    return is_short ? config::written_name(option) : "broker." + option;
}

// The broker's settings include those of the HTTP port.
void add_setting_changes(const pipeline& before, const pipeline& now, difference& into) {
    const auto changes =
        config::compare_settings(before.broker ? *before.broker : before.http_settings,
                                 now.broker ? *now.broker : now.http_settings);
    for (const auto& name : changes.needs_restart) {
        if (name != "log.dirs") into.needs_restart.push_back(key_in_file(name));
    }
    for (const auto& name : changes.users)
        into.users.push_back(config::written_name(name));
}

}  // namespace

std::vector<std::string> changed_keys(const component& before, const component& now) {
    const auto left = describe(before);
    const auto right = describe(now);
    std::map<std::string, bool> names;
    for (const auto* each : {&left, &right}) {
        for (const auto& [name, value] : *each)
            names.emplace(name, true);
    }
    std::vector<std::string> out;
    if (before.name != now.name)
        out.push_back(fmt::format("name: {} -> {}", before.name, now.name));
    for (const auto& [name, is_there] : names) {
        const auto was = left.find(name);
        const auto is = right.find(name);
        const bool same =
            was != left.end() && is != right.end() && was->second.identity == is->second.identity;
        if (same) continue;
        const auto before_text = shown_of(left, name);
        const auto now_text = shown_of(right, name);
        // The same text over another value: a secret, or what a step has in it.
        out.push_back(before_text == now_text
                          ? fmt::format("{}: {} (changed)", name, now_text)
                          : fmt::format("{}: {} -> {}", name, before_text, now_text));
    }
    return out;
}

const component* find_successor(const former_component& former, const std::vector<component>& now) {
    const auto found = std::ranges::find_if(now, [&](const component& each) {
        if (each.kind != former.kind || each.name == former.name) return false;
        return each.was == former.name || (!former.was.empty() && each.state_name() == former.was);
    });
    return found == now.end() ? nullptr : &*found;
}

std::string check_former_name(const std::string& former_was, const component& now) {
    if (former_was.empty() || now.state_name() == former_was) return {};
    return fmt::format(
        "its state is stored under its first name; set was = \"{}\" and keep that line. To start "
        "anew without it, remove the component and add it again",
        former_was);
}

bool component::same_as(const component& other) const {
    return kind == other.kind && name == other.name && changed_keys(*this, other).empty();
}

std::string checksum_of(const component& of, const std::vector<std::string>& secrets) {
    auto keys = describe(of);
    keys.erase(skipped_files_key);
    // These are shown only in part.
    for (const auto* name : {"sql", "smt", "topic.creation"})
        keys[name].shown = keys[name].identity;
    std::string text;
    for (const auto& [name, value] : keys)
        text += fmt::format("{}={}\n", name, value.shown);
    text = config::without_secrets(std::move(text), secrets);
    return fmt::format("{:08x}", base::crc32c(base::as_bytes(text)));
}

std::string component_change::text() const {
    constexpr std::string_view marks[] = {"=", "+", "-", "~"};
    auto out = fmt::format("{} {}.{}", marks[static_cast<std::size_t>(kind)], table_of(of), name);
    if (!keys.empty()) out += fmt::format(": {}", fmt::join(keys, "; "));
    return out;
}

bool difference::nothing() const {
    return needs_restart.empty() && users.empty() &&
           std::ranges::all_of(
               components, [](const auto& each) { return each.kind == change_kind::unchanged; });
}

difference difference_of(const pipeline& before, const pipeline& now) {
    difference out;
    out.needs_restart = node_changes(before, now);
    add_setting_changes(before, now, out);
    std::map<const component*, const component*> predecessors;
    for (const auto& each : before.components) {
        if (find(now, each) != nullptr) continue;
        const auto* successor = find_successor({each.kind, each.name, each.was}, now.components);
        if (successor != nullptr && predecessors.emplace(successor, &each).second) continue;
        out.components.push_back(
            {.kind = change_kind::removed, .of = each.kind, .name = each.name});
    }
    for (const auto& each : now.components) {
        component_change change{.kind = change_kind::added, .of = each.kind, .name = each.name};
        if (const auto renamed = predecessors.find(&each); renamed != predecessors.end()) {
            change.former_name = renamed->second->name;
            change.keys = changed_keys(*renamed->second, each);
            change.kind = change_kind::changed;
        } else if (const auto* was = find(before, each)) {
            change.keys = changed_keys(*was, each);
            change.kind = change.keys.empty() ? change_kind::unchanged : change_kind::changed;
        }
        out.components.push_back(std::move(change));
    }
    return out;
}

}  // namespace weir::connect::pipeline
