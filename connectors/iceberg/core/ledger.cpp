#include "connectors/iceberg/core/ledger.hpp"

#include "base/text/numbers.hpp"

namespace weir::connectors::iceberg {
namespace {

constexpr const char* offsets_property = "weir.offsets";
constexpr const char* state_property = "weir.state";
constexpr const char* head_property = "weir.snapshot";
constexpr const char* definition_property = "weir.definition";
constexpr int definition_version = 1;

json offsets_json(const offset_map& offsets) {
    auto out = json::array();
    for (const auto& [partition, offset] : offsets) {
        out.push_back(json::object({{"topic", partition.first},
                                    {"topic_id", offset.topic_id},
                                    {"partition", partition.second},
                                    {"next_offset", offset.next}}));
    }
    return out;
}

result<> read_progress(const property_map& from, table_ledger& into) {
    const auto text = property_of(from, offsets_property);
    const auto offsets = json::parse(text.empty() ? "[]" : text).value_or(json());
    if (!offsets.is_array()) return refuse("its property weir.offsets is damaged");
    for (const auto& each : offsets.items()) {
        into.offsets[{std::string(each["topic"].string()), int_of(each["partition"])}] = {
            static_cast<std::uint32_t>(each["topic_id"].integer().value_or(0)),
            each["next_offset"].integer().value_or(-1)};
    }
    into.is_loading = property_of(from, state_property) == "loading";
    return {};
}

json by_id_json(const std::map<int, std::string>& texts) {
    auto out = json::object();
    for (const auto& [id, text] : texts)
        out.set(std::to_string(id), text);
    return out;
}

std::map<int, std::string> read_by_id(const json& object) {
    std::map<int, std::string> out;
    for (const auto& [id, text] : object.members())
        out[base::parse_number<int>(id).value_or(0)] = text.string();
    return out;
}

json times_json(const load_times& times) {
    auto out = json::object();
    for (const auto& [topic, ms] : times)
        out.set(topic, ms);
    return out;
}

load_times read_times(const json& from) {
    load_times out;
    for (const auto& [topic, ms] : from.members())
        out[topic] = ms.integer().value_or(0);
    return out;
}

json definition_json(const table_ledger& ledger) {
    auto key = json::object();
    for (const auto& [name, source] : ledger.key_sources) {
        key.set(name, json::object({{"encoding", std::string(1, static_cast<char>(source.is))},
                                    {"scale", source.scale},
                                    {"array", source.is_array},
                                    {"exact", source.is_exact}}));
    }
    auto out = json::object({{"version", definition_version},
                             {"owns_rows", ledger.owns_rows},
                             {"copy", ledger.is_copy},
                             {"origins", by_id_json(ledger.origins)},
                             {"absent", json::array_of(ledger.absent_fields)},
                             {"written", by_id_json(ledger.written)},
                             {"unwritten", properties_json(ledger.unwritten)},
                             {"key", std::move(key)},
                             {"partition_by", ledger.partition_by},
                             {"numeric", ledger.numeric},
                             {"siblings", names_json(ledger.siblings)},
                             {"problem_ms", ledger.problem_ms}});
    if (!ledger.stale_topics.empty()) out.set("stale_topics", json::array_of(ledger.stale_topics));
    if (!ledger.running_loads.empty()) out.set("running_loads", times_json(ledger.running_loads));
    if (!ledger.whole_loads.empty()) out.set("whole_loads", times_json(ledger.whole_loads));
    return out;
}

result<> read_definition(const std::string& text, table_ledger& into) {
    if (text.empty()) return {};
    const auto from = json::parse(text).value_or(json());
    if (from["version"].integer() != definition_version)
        return refuse("its property weir.definition is damaged, or is of a later version of Weir");
    into.owns_rows = from["owns_rows"].is_true();
    into.is_copy = from["copy"].is_true();
    into.origins = read_by_id(from["origins"]);
    for (const auto& [name, source] : from["key"].members()) {
        const auto letter = source["encoding"].string();
        into.key_sources[name] = {
            .is = static_cast<connect::data::encoding>(letter.empty() ? '?' : letter.front()),
            .scale = static_cast<std::int16_t>(int_of(source["scale"])),
            .is_array = source["array"].is_true(),
            .is_exact = source["exact"].is_true()};
    }
    for (const auto& each : from["absent"].items())
        into.absent_fields.insert(int_of(each));
    into.written = read_by_id(from["written"]);
    into.unwritten = read_properties(from["unwritten"]);
    into.partition_by = from["partition_by"].string();
    into.numeric = from["numeric"].string();
    into.siblings = read_names(from["siblings"]);
    for (const auto& each : from["stale_topics"].items())
        into.stale_topics.emplace(each.string());
    into.running_loads = read_times(from["running_loads"]);
    into.whole_loads = read_times(from["whole_loads"]);
    into.problem_ms = from["problem_ms"].integer().value_or(0);
    return {};
}

}  // namespace

json names_json(const std::vector<table_name>& names) {
    auto out = json::array();
    for (const auto& each : names)
        out.push_back(
            json::object({{"namespace", json::array_of(each.space)}, {"name", each.table}}));
    return out;
}

std::vector<table_name> read_names(const json& array) {
    std::vector<table_name> out;
    for (const auto& each : array.items()) {
        auto& name = out.emplace_back(table_name{.table = std::string(each["name"].string())});
        for (const auto& level : each["namespace"].items())
            name.space.emplace_back(level.string());
    }
    return out;
}

void table_ledger::end_load(const std::string& topic, bool is_whole) {
    const auto load = running_loads.extract(topic);
    if (load && is_whole) whole_loads[topic] = load.mapped();
}

void table_ledger::end_problem_if_reloaded(const std::vector<std::string>& topics) {
    const auto is_reloaded = [&](const std::string& topic) {
        if (!stale_topics.empty() && !stale_topics.contains(topic)) return true;
        const auto found = whole_loads.find(topic);
        return found != whole_loads.end() && found->second >= problem_ms;
    };
    if (problem_ms > 0 && std::ranges::all_of(topics, is_reloaded)) {
        problem.clear();
        problem_ms = 0;
    }
    if (problem_ms != 0) return;
    stale_topics.clear();
    whole_loads.clear();
}

property_map ledger_summary(const table_ledger& ledger, const std::string& run) {
    property_map out = {{sink_property, ledger.sink},
                        {run_property, run},
                        {state_property, ledger.is_loading ? "loading" : "streaming"},
                        {offsets_property, offsets_json(ledger.offsets).dump()}};
    if (!ledger.problem.empty()) out[problem_property] = ledger.problem;
    return out;
}

property_map ledger_properties(const table_ledger& ledger, const std::string& run,
                               std::int64_t head) {
    auto out = ledger_summary(ledger, run);
    out[head_property] = std::to_string(head);
    out[definition_property] = definition_json(ledger).dump();
    return out;
}

bool is_replace(const snapshot& of) {
    return property_of(of.summary, "operation") == "replace";
}

result<found_ledger> read_ledger(const table_metadata& table) {
    const auto& properties = table.properties;
    found_ledger out{{.sink = property_of(properties, sink_property),
                      .problem = property_of(properties, problem_property)}};
    if (out.ledger.sink.empty()) return found_ledger();
    auto read = read_definition(property_of(properties, definition_property), out.ledger);
    if (!read) return std::unexpected(read.error());
    const auto head = base::parse_number<std::int64_t>(property_of(properties, head_property))
                          .value_or(no_snapshot);
    const auto* progress = &properties;
    // Without the head among the ancestors, the table was rolled back, or others have expired it.
    bool is_rolled_back = table.find(head) != nullptr;
    for (const auto* each : table.ancestors()) {
        if (each->id == head) {
            is_rolled_back = false;
            break;
        }
        if (property_of(each->summary, sink_property) == out.ledger.sink) {
            progress = &each->summary;
            out.schema_id = each->schema_id;
            out.ledger.written.clear();
            out.ledger.problem = property_of(each->summary, problem_property);
            break;
        }
        out.has_foreign_changes |= !is_replace(*each);
    }
    const bool precedes_sink = is_rolled_back && progress == &properties;
    if (precedes_sink && out.ledger.owns_rows && table.current != no_snapshot)
        return refuse(
            "it was rolled back to a snapshot without offsets; roll back to a snapshot that has "
            "weir.offsets in its summary, or drop the table");
    if (precedes_sink && !out.ledger.owns_rows)
        out.ledger.problem =
            "it was rolled back to before the sink's first commit, so the sink reads its topics "
            "from their beginning, and repeats the rows that Connect has written from them; if "
            "there are none, remove its property weir.problem";
    if (!precedes_sink) read = read_progress(*progress, out.ledger);
    if (!read) return std::unexpected(read.error());
    return out;
}

}  // namespace weir::connectors::iceberg
