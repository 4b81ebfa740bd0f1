#include "connect/herder/core/record_format.hpp"

#include <algorithm>
#include <array>
#include <limits>

#include "base/json/value.hpp"
#include "base/text/utf8.hpp"

namespace weir::connect::herder::core {
namespace {

using json = base::json::value;

constexpr std::int64_t format_version = 1;
constexpr std::size_t depth_max = 8;
constexpr std::size_t scope_bytes_max = 255;
constexpr std::size_t task_text_bytes_max = 16'384;
constexpr time_ms session_timeout_ms_max = 600'000;

struct key_shape {
    std::string_view prefix;
    bool has_scope = false;
    bool has_name = false;
};

// In the order of record_type.
constexpr std::array<key_shape, 15> key_shapes = {{
    {.prefix = "connector/", .has_name = true},
    {.prefix = "target/", .has_name = true},
    {.prefix = "restart/", .has_name = true},
    {.prefix = "logger/", .has_name = true},
    {.prefix = "member/", .has_scope = true},
    {.prefix = "offer/", .has_scope = true, .has_name = true},
    {.prefix = "history/", .has_name = true},
    {.prefix = "masks/", .has_name = true},
    {.prefix = "refusal/", .has_scope = true, .has_name = true},
    {.prefix = "assignment/", .has_name = true},
    {.prefix = "balance"},
    {.prefix = "heartbeat/", .has_scope = true},
    {.prefix = "report/", .has_scope = true, .has_name = true},
    {.prefix = "topic/", .has_scope = true, .has_name = true},
    {.prefix = "call/", .has_scope = true, .has_name = true},
}};

json versioned_object() {
    auto out = json::object();
    out.set("version", format_version);
    return out;
}

std::string write_field(std::string_view name, json content) {
    auto out = versioned_object();
    out.set(name, std::move(content));
    return out.dump();
}

// Null if the text is unreadable, so that every field is missing.
json parse_value(std::string_view text) {
    if (text.size() > value_bytes_max) return {};
    auto parsed = json::parse(text, depth_max);
    if (!parsed || (*parsed)["version"].integer() != format_version) return {};
    return std::move(*parsed);
}

// -1 unless it is an integer from 0 to `max`.
std::int32_t count_of(const json& number, std::int32_t max) {
    const auto count = number.integer().value_or(-1);
    return count < 0 || count > max ? -1 : static_cast<std::int32_t>(count);
}

bool is_task_list(const json& list) {
    return list.is_array() && list.items().size() <= tasks_max;
}

json pair_of(std::string_view first, std::string_view second) {
    auto out = json::array();
    out.push_back(first);
    out.push_back(second);
    return out;
}

bool is_pair(const json& pair) {
    const auto items = pair.items();
    return items.size() == 2 && items[0].is_string() && items[1].is_string();
}

// A state that a later release adds is shown as UNASSIGNED.
task_state state_named(std::string_view name) {
    using enum task_state;
    for (const auto each : {running, paused, stopped, failed, restarting}) {
        if (state_name(each) == name) return each;
    }
    return unassigned;
}

std::string write_report_within(const component_report& report, std::size_t text_bytes) {
    auto tasks = json::array();
    for (const auto& each : report.tasks) {
        auto task = json::object();
        task.set("task", each.task);
        task.set("state", state_name(each.state));
        std::string_view problem = each.problem;
        if (problem.size() > text_bytes) problem = base::first_characters(problem, text_bytes);
        task.set("problem", problem);
        if (each.figures.size() <= text_bytes) task.set("figures", each.figures);
        tasks.push_back(std::move(task));
    }
    auto out = versioned_object();
    out.set("performed", report.performed);
    out.set("tasks", std::move(tasks));
    return out.dump();
}

}  // namespace

bool is_valid_name(std::string_view name) {
    if (name.empty() || name.size() > name_bytes_max || !base::is_utf8(name)) return false;
    return std::ranges::none_of(name, [](unsigned char each) { return each < ' '; });
}

bool is_valid_scope(std::string_view scope) {
    return scope.size() <= scope_bytes_max && is_valid_name(scope) && !scope.contains('/');
}

std::string write_key(const record_key& key) {
    const auto& shape = key_shapes[static_cast<std::size_t>(key.type)];
    std::string out(shape.prefix);
    out += key.scope;
    if (shape.has_scope && shape.has_name) out += '/';
    out += key.name;
    return out;
}

std::optional<record_key> read_key(std::string_view text) {
    const auto* shape = std::ranges::find_if(
        key_shapes, [text](const key_shape& each) { return text.starts_with(each.prefix); });
    if (shape == key_shapes.end()) return std::nullopt;
    record_key key{.type = static_cast<record_type>(shape - key_shapes.begin())};
    text.remove_prefix(shape->prefix.size());
    if (shape->has_scope) {
        key.scope = shape->has_name ? text.substr(0, text.find('/')) : text;
        if (!is_valid_scope(key.scope)) return std::nullopt;
        text.remove_prefix(std::min(text.size(), key.scope.size() + 1));
    }
    if (shape->has_name ? !is_valid_name(text) : !text.empty()) return std::nullopt;
    key.name = text;
    return key;
}

void add_record(records& out, const record_key& key, std::string_view value) {
    auto& added = out.emplace_back();
    added.key = write_key(key);
    if (!value.empty()) added.value.emplace(value);
}

std::string write_definition(const definition& component) {
    auto config = json::array();
    for (const auto& [key, value] : component.config)
        config.push_back(pair_of(key, value));
    auto out = versioned_object();
    out.set("kind", component.kind);
    out.set("type", component.type);
    out.set("tasks", component.tasks);
    out.set("config", std::move(config));
    if (!component.file.empty()) {
        out.set("file", component.file);
        out.set("checksum", component.checksum);
    }
    if (!component.fingerprint.empty()) out.set("fingerprint", component.fingerprint);
    if (!component.was.empty()) out.set("was", component.was);
    if (component.is_disposable) out.set("disposable", true);
    if (!component.server.empty()) out.set("server", component.server);
    return out.dump();
}

std::optional<definition> read_definition(std::string_view text) {
    const auto in = parse_value(text);
    definition out;
    out.kind = in["kind"].string();
    out.type = in["type"].string();
    out.tasks = count_of(in["tasks"], tasks_max);
    out.file = in["file"].string();
    out.checksum = in["checksum"].string();
    out.fingerprint = in["fingerprint"].string();
    out.was = in["was"].string();
    out.is_disposable = in["disposable"].is_true();
    out.server = in["server"].string();
    if (out.kind != "source" && out.kind != "sink" && out.kind != "transform") return std::nullopt;
    if (out.tasks < 1 || !in["config"].is_array()) return std::nullopt;
    for (const auto& each : in["config"].items()) {
        if (!is_pair(each)) return std::nullopt;
        out.config.emplace_back(each.items()[0].string(), each.items()[1].string());
    }
    return out;
}

std::string write_target(target_state target) {
    if (target == target_state::running) return {};
    return write_field("state", target == target_state::paused ? "PAUSED" : "STOPPED");
}

std::optional<target_state> read_target(std::string_view text) {
    const auto state = state_named(parse_value(text)["state"].string());
    if (state == task_state::paused) return target_state::paused;
    if (state == task_state::stopped) return target_state::stopped;
    return std::nullopt;
}

std::string write_restarts(const std::vector<std::int32_t>& counts) {
    return write_field("counts", json::array_of(counts));
}

std::optional<std::vector<std::int32_t>> read_restarts(std::string_view text) {
    const auto in = parse_value(text);
    if (!is_task_list(in["counts"])) return std::nullopt;
    std::vector<std::int32_t> counts;
    for (const auto& each : in["counts"].items()) {
        const auto count = count_of(each, std::numeric_limits<std::int32_t>::max());
        if (count < 0) return std::nullopt;
        counts.push_back(count);
    }
    return counts;
}

std::string write_level(std::string_view level) {
    return write_field("level", level);
}

std::optional<std::string> read_level(std::string_view text) {
    std::string level(parse_value(text)["level"].string());
    if (!is_valid_scope(level)) return std::nullopt;
    return level;
}

std::string write_member(const member_record& member) {
    auto out = versioned_object();
    out.set("incarnation", member.incarnation);
    out.set("address", member.address);
    out.set("present", member.is_present);
    out.set("drained", member.is_drained);
    if (member.session_timeout_ms > 0) out.set("session_ms", member.session_timeout_ms);
    if (!member.converters.empty()) out.set("converters", member.converters);
    if (member.keeps_history) out.set("history", true);
    return out.dump();
}

std::optional<member_record> read_member(std::string_view text) {
    const auto in = parse_value(text);
    member_record out;
    out.incarnation = in["incarnation"].string();
    out.address = in["address"].string();
    out.is_present = in["present"].is_true();
    out.is_drained = in["drained"].is_true();
    out.session_timeout_ms =
        std::clamp<time_ms>(in["session_ms"].integer().value_or(0), 0, session_timeout_ms_max);
    out.converters = in["converters"].string();
    out.keeps_history = in["history"].is_true();
    if (!is_valid_scope(out.incarnation) || !is_valid_name(out.address)) return std::nullopt;
    return out;
}

std::string write_history(const history& known) {
    auto editions = json::array();
    for (const auto& each : known.editions)
        editions.push_back(pair_of(each.checksum, each.fingerprint));
    auto out = versioned_object();
    out.set("editions", std::move(editions));
    out.set("modified_ms", known.modified_ms);
    out.set("kind", known.kind);
    if (!known.was.empty()) out.set("was", known.was);
    auto edits = json::array();
    for (const auto& each : known.server_edits)
        edits.push_back(pair_of(each.former, each.next));
    if (!known.server_edits.empty()) out.set("servers", std::move(edits));
    return out.dump();
}

std::optional<history> read_history(std::string_view text) {
    const auto in = parse_value(text);
    const auto editions = in["editions"].items();
    if (editions.empty() || editions.size() > editions_max) return std::nullopt;
    history out;
    for (const auto& each : editions) {
        if (!is_pair(each)) return std::nullopt;
        auto& added = out.editions.emplace_back();
        added.checksum = each.items()[0].string();
        added.fingerprint = each.items()[1].string();
    }
    out.modified_ms = in["modified_ms"].integer().value_or(0);
    out.kind = in["kind"].string();
    out.was = in["was"].string();
    for (const auto& each : in["servers"].items()) {
        if (!is_pair(each)) return std::nullopt;
        auto& added = out.server_edits.emplace_back();
        added.former = each.items()[0].string();
        added.next = each.items()[1].string();
    }
    return out;
}

std::string write_masks(std::string_view text) {
    return write_field("masks", text);
}

std::string read_masks(std::string_view value) {
    return std::string(parse_value(value)["masks"].string());
}

std::string write_assignment(const std::vector<slot>& slots, std::string_view was) {
    if (slots.empty()) return {};
    auto tasks = json::array();
    for (const auto& each : slots)
        tasks.push_back(pair_of(each.owner, each.next));
    auto out = versioned_object();
    out.set("tasks", std::move(tasks));
    if (!was.empty()) out.set("was", was);
    return out.dump();
}

std::optional<std::vector<slot>> read_assignment(std::string_view text) {
    const auto in = parse_value(text);
    if (!is_task_list(in["tasks"]) || in["tasks"].items().empty()) return std::nullopt;
    std::vector<slot> slots;
    for (const auto& each : in["tasks"].items()) {
        if (!is_pair(each)) return std::nullopt;
        auto& added = slots.emplace_back();
        added.owner = each.items()[0].string();
        added.next = each.items()[1].string();
    }
    return slots;
}

std::string read_assignment_was(std::string_view text) {
    return std::string(parse_value(text)["was"].string());
}

std::string write_marker() {
    return versioned_object().dump();
}

std::string write_heartbeat(time_ms sent_at) {
    return write_field("sent", sent_at);
}

std::optional<time_ms> read_heartbeat(std::string_view text) {
    return parse_value(text)["sent"].integer();
}

std::string write_report(const component_report& report) {
    for (auto text_bytes = task_text_bytes_max;; text_bytes /= 4) {
        auto text = write_report_within(report, text_bytes);
        if (text.size() <= value_bytes_max || text_bytes == 0) return text;
    }
}

std::optional<component_report> read_report(std::string_view text) {
    const auto in = parse_value(text);
    if (!is_task_list(in["tasks"])) return std::nullopt;
    component_report out;
    out.performed = in["performed"].integer().value_or(-1);
    std::int32_t previous = -1;
    for (const auto& each : in["tasks"].items()) {
        auto& task = out.tasks.emplace_back();
        task.task = count_of(each["task"], tasks_max - 1);
        task.state = state_named(each["state"].string());
        task.problem = each["problem"].string();
        task.figures = each["figures"].string();
        if (task.task < 0 || task.task < previous) return std::nullopt;
        previous = task.task;
    }
    return out;
}

std::string write_call(const call_record& message) {
    auto out = versioned_object();
    out.set("to", message.to);
    out.set("body", message.body);
    return out.dump();
}

std::optional<call_record> read_call(std::string_view text) {
    const auto in = parse_value(text);
    if (!in["to"].is_string() || !in["body"].is_string()) return std::nullopt;
    return call_record{.to = std::string(in["to"].string()),
                       .body = std::string(in["body"].string())};
}

}  // namespace weir::connect::herder::core
