#include "cli/console/pipeline/graph.hpp"

#include <algorithm>
#include <utility>

#include "base/text/glob.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/pipeline/view_check.hpp"
#include "connect/worker/topics/topic_patterns.hpp"

namespace weir::cli::console {
namespace {

using connect::pipeline::has_wildcard;
using connect::pipeline::is_topic_name;

constexpr std::size_t unbundled_topics_max = 24;
constexpr std::size_t bundle_size_min = 3;
constexpr const char* edge_names[] = {"reads", "writes", "dead_letters", "late"};

// Names and patterns.
std::vector<std::string> declared_outputs(const connect::pipeline::component& component) {
    std::vector<std::string> out;
    if (component.kind == connect::pipeline::component_kind::source) {
        // A step of `smt` may change the topic.
        const auto pattern = connect::pipeline::pattern_of_source(component);
        out.push_back(pattern.empty() || !component.smt.empty() ? "*" : pattern);
    }
    for (const auto& route : component.routes)
        out.push_back(route.to.empty() ? "*" : route.to);
    return out;
}

}  // namespace

pipeline_graph::pipeline_graph(component_readings components) : components_(components) {
    for (const auto& component : components) {
        for (const auto& task : component.figures) {
            add_measured(component, edge_kind::reads, task["details"]["reads"]);
            add_measured(component, edge_kind::writes, task["details"]["writes"]);
        }
        if (component.definition) add_named(component);
    }
    for (const auto& component : components) {
        if (!component.definition) continue;
        for (const auto& pattern : declared_outputs(*component.definition))
            add_pattern(component, edge_kind::writes, pattern);
    }
    for (const auto& component : components) {
        if (!component.definition) continue;
        for (const auto& pattern : component.definition->from)
            add_pattern(component, edge_kind::reads, pattern);
    }
}

// A topic's edges are sorted, so that equal sets of them look the same.
pipeline_graph::edge& pipeline_graph::link(const component_reading& component, edge_kind kind,
                                           const std::string& topic) {
    if (kind == edge_kind::writes && component.definition &&
        component.definition->late_topic == topic)
        kind = edge_kind::late;
    auto& edges = topics_[topic].edges;
    const auto at = std::ranges::partition_point(edges, [&](const edge& each) {
        return each.component == &component ? each.kind < kind : each.component < &component;
    });
    if (at != edges.end() && at->component == &component && at->kind == kind) return *at;
    ++size_;
    edge added{.component = &component, .kind = kind};
    // Complete details list every topic that has had a record.
    if (!component.is_partial()) added.records = added.rate = 0;
    return *edges.insert(at, added);
}

void pipeline_graph::add_measured(const component_reading& component, edge_kind kind,
                                  const json& rows) {
    for (auto items = rows.items(); items.size() >= 4; items = items.subspan(4)) {
        if (!is_topic_name(items[0].string())) continue;
        auto& linked = link(component, kind, std::string(items[0].string()));
        for (std::size_t index = 1; auto* sum : {&linked.records, &linked.rate, &linked.lag})
            add_known(*sum, items[index++].real().value_or(unknown_figure));
    }
}

void pipeline_graph::add_named(const component_reading& component) {
    const auto& defined = *component.definition;
    for (const auto& topic : defined.from) {
        if (is_topic_name(topic)) link(component, edge_kind::reads, topic);
    }
    const auto outputs = declared_outputs(defined);
    for (const auto& topic : outputs) {
        if (is_topic_name(topic)) link(component, edge_kind::writes, topic);
    }
    // These outlast a move of the tasks, but also a change of the definition.
    for (const auto& topic : component.used_topics) {
        if (!is_topic_name(topic)) continue;
        if (connect::worker::is_subscribed(topic, defined)) {
            link(component, edge_kind::reads, topic);
        } else if (connect::worker::is_subscribed(topic, outputs, {})) {
            link(component, edge_kind::writes, topic);
        }
    }
    if (!defined.late_topic.empty()) link(component, edge_kind::late, defined.late_topic);
    if (defined.errors.dead_letter_topic.empty()) return;
    auto& letters = link(component, edge_kind::dead_letters, defined.errors.dead_letter_topic);
    letters.records = component.sum("dead_letters", 0);
    letters.rate = component.sum("dead_letter_rate", 0);
}

// A source that has been idle since it started has reported no topic. So a writer's pattern also
// gets the topics without another writer, if it has a fixed beginning.
void pipeline_graph::add_pattern(const component_reading& component, edge_kind kind,
                                 const std::string& pattern) {
    if (!has_wildcard(pattern)) return;
    const auto prefix = pattern.substr(0, pattern.find_first_of("*?"));
    // A connector may name its topics in other ways too, for example with topic.delimiter.
    bool is_resolved = component.view.type == "source" && component.sum("records_out") > 0;
    for (auto at = topics_.lower_bound(prefix);
         at != topics_.end() && at->first.starts_with(prefix); ++at) {
        const auto& [name, topic] = *at;
        if (!base::glob_matches(pattern, name)) continue;
        bool belongs = !prefix.empty() && topic.count > 0;
        if (kind == edge_kind::reads) {
            belongs = connect::worker::is_subscribed(name, *component.definition);
        } else {
            for (const auto& each : topic.edges) {
                if (each.kind != edge_kind::reads) belongs = false;
                if (each.kind == kind && each.component == &component) is_resolved = true;
            }
        }
        if (belongs) link(component, kind, name);
        is_resolved = is_resolved || belongs;
    }
    if (is_resolved) return;
    link(component, kind, pattern);
    topics_[pattern].count = 0;
}

void pipeline_graph::restrict_to(const cli::topic_rights& rights) {
    hidden_count_ += std::erase_if(topics_, [&](const auto& each) {
        return each.second.count > 0 && !rights.may_describe(each.first);
    });
}

std::string pipeline_graph::signature_of(const topic_node& topic) const {
    std::string out;
    for (const auto& each : topic.edges) {
        out += std::to_string(each.component - components_.data());
        out += edge_names[std::to_underlying(each.kind)][0];
    }
    return out;
}

void pipeline_graph::bundle() {
    if (topics_.size() <= unbundled_topics_max) return;
    std::map<std::string, std::vector<std::string>> alike;
    for (const auto& [name, topic] : topics_) {
        if (topic.count > 0 && !topic.is_absent()) alike[signature_of(topic)].push_back(name);
    }
    for (const auto& [signature, names] : alike) {
        if (names.size() < bundle_size_min) continue;
        auto& first = topics_[names.front()];
        first.count = names.size();
        first.prefix_size =
            std::ranges::mismatch(names.front(), names.back()).in1 - names.front().begin();
        for (const auto& name : std::span(names).subspan(1)) {
            const auto merged = topics_.find(name);
            for (auto sum = first.edges.begin(); const auto& each : merged->second.edges) {
                sum->records += each.records;
                sum->rate += each.rate;
                sum->lag += each.lag;
                ++sum;
            }
            topics_.erase(merged);
        }
    }
    if (hidden_count_ == 0) complete_sole_edges();
}

// If the details are incomplete, a component's only input or output still has its totals.
void pipeline_graph::complete_sole_edges() {
    constexpr auto kind_count = std::size(edge_names);
    std::vector<std::size_t> counts(components_.size() * kind_count);
    const auto count_of = [&](const edge& each) -> std::size_t& {
        return counts[(each.component - components_.data()) * kind_count +
                      std::to_underlying(each.kind)];
    };
    for (const auto& [name, topic] : topics_) {
        for (const auto& each : topic.edges)
            ++count_of(each);
    }
    for (auto& [name, topic] : topics_) {
        for (auto& each : topic.edges) {
            if (each.rate >= 0 || each.kind > edge_kind::writes || count_of(each) > 1) continue;
            const bool reads = each.kind == edge_kind::reads;
            each.records = each.component->sum(reads ? "records_in" : "records_out");
            each.rate = each.component->sum(reads ? "in" : "out");
            if (reads) each.lag = each.component->sum("lag");
        }
    }
}

// A running reader knows the lag of every input that exists, also of an empty one.
bool pipeline_graph::topic_node::is_absent() const {
    for (const auto& each : edges) {
        if (each.kind != edge_kind::reads || each.records != 0 || each.lag >= 0) return false;
        for (const auto& task : each.component->view.tasks) {
            if (task.state != "RUNNING" || !task.trace.empty()) return false;
        }
    }
    return true;
}

void pipeline_graph::write(json& into) const {
    auto topics = json::array();
    auto edges = json::array();
    for (const auto& [name, topic] : topics_) {
        auto node = json::object();
        node.set("name", name);
        node.set("count", topic.is_absent() ? 0 : topic.count);
        if (topic.count > 1) node.set("prefix", name.substr(0, topic.prefix_size));
        topics.push_back(std::move(node));
        for (const auto& each : topic.edges) {
            auto out = json::object();
            out.set("component", each.component->view.name);
            out.set("topic", name);
            out.set("kind", edge_names[std::to_underlying(each.kind)]);
            out.set("records", figure_json(each.records));
            out.set("rate", figure_json(each.rate));
            out.set("lag", figure_json(each.lag));
            edges.push_back(std::move(out));
        }
    }
    into.set("topics", std::move(topics));
    into.set("edges", std::move(edges));
    into.set("hidden_topics", hidden_count_);
}

}  // namespace weir::cli::console
