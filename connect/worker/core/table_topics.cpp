#include "connect/worker/core/table_topics.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/json/value.hpp"

namespace weir::connect::worker::core {
namespace {

std::string ledger_part_partition(std::size_t part) {
    if (part == 0) return ledger_partition;
    return std::string(ledger_partition_prefix) + R"(,"part":)" + std::to_string(part) + "}";
}

// The name of the entry for a topic that a router no longer gives to this table.
std::string former_route_name(const std::string& name, const std::string& topic) {
    return name + " " + topic;
}

}  // namespace

void table_topics::entry::forget_loss() {
    id = 0;
    is_lost = replaces_loss = false;
    erased_by.clear();
}

void table_topics::entry::begin_load(std::int64_t now_ms) {
    id = 0;
    loaded_ms = now_ms;
    replaces_loss |= std::exchange(is_lost, false);
}

void table_topics::entry::end_load(bool is_finished) {
    is_lost |= std::exchange(replaces_loss, false) && !is_finished;
    if (!is_lost) erased_by.clear();
    if (!is_finished) loaded_ms = 0;
}

table_topics table_topics::take_from(position_map& stored) {
    table_topics out;
    while (const auto part = stored.extract(ledger_part_partition(out.part_count_))) {
        out.read_part(part.mapped());
        ++out.part_count_;
    }
    return out;
}

void table_topics::read_part(std::string_view offset) {
    const auto stored = base::json::value::parse(offset).value_or(base::json::value());
    if (part_count_ == 0) {
        inherited_topic_ = stored["inherited"].string();
        server_ = stored["server"].integer().value_or(0);
        is_after_reset_ = stored["reset"].is_true();
        for (const auto& each : stored["abandoned"].items())
            abandoned_topics_.emplace_back(each.string());
    }
    if (stored["changed"].is_object()) {
        for (const auto& [name, has_delete] : stored["changed"].members())
            changes_[name] = has_delete.is_true();
    }
    if (!stored["topics"].is_object()) return;
    for (const auto& [name, each] : stored["topics"].members()) {
        entries_[name] = {.topic = each["to"].is_string() ? std::string(each["to"].string()) : name,
                          .table = static_cast<std::uint32_t>(each["table"].integer().value_or(0)),
                          .id = static_cast<std::uint32_t>(each["id"].integer().value_or(0)),
                          .erased_by = std::string(each["erased_by"].string()),
                          .loaded_ms = each["loaded_ms"].integer().value_or(0),
                          .truncated_ms = each["truncated_ms"].integer().value_or(0),
                          .truncate_spares = each["spares"].is_true(),
                          .is_loading = each["loading"].is_true(),
                          .replaces_loss = each["replaces"].is_true(),
                          .is_lost = each["lost"].is_true(),
                          .has_left = each["left"].is_true()};
    }
}

table_topics::position_map table_topics::take_positions() {
    using json = base::json::value;
    // A position is limited to 1 MiB.
    constexpr std::size_t part_bytes_max = std::size_t{256} << 10;
    constexpr std::size_t entry_bytes = 160;
    if (!std::exchange(has_changed_, false)) return {};
    struct part_content {
        json topics = json::object();
        json changed = json::object();
    };
    std::vector<part_content> parts(1);
    std::size_t bytes = 0;
    const auto part_for = [&](std::size_t name_bytes) -> part_content& {
        if (bytes > part_bytes_max) {
            parts.emplace_back();
            bytes = 0;
        }
        bytes += name_bytes + entry_bytes;
        return parts.back();
    };
    for (const auto& [name, each] : entries_) {
        auto stored = json::object({{"id", each.id}, {"table", each.table}});
        if (each.topic != name) stored.set("to", each.topic);
        if (each.is_loading) stored.set("loading", true);
        if (each.replaces_loss) stored.set("replaces", true);
        if (each.loaded_ms != 0) stored.set("loaded_ms", each.loaded_ms);
        if (each.truncated_ms != 0) stored.set("truncated_ms", each.truncated_ms);
        if (each.truncated_ms != 0 && each.truncate_spares) stored.set("spares", true);
        if (each.is_lost) stored.set("lost", true);
        if (!each.erased_by.empty()) stored.set("erased_by", each.erased_by);
        if (each.has_left) stored.set("left", true);
        part_for(name.size() + each.topic.size() + each.erased_by.size())
            .topics.set(name, std::move(stored));
    }
    for (const auto& [name, has_delete] : changes_)
        part_for(name.size()).changed.set(name, has_delete);
    position_map out;
    for (std::size_t index = 0; index < parts.size(); ++index) {
        auto part = json::object({{"topics", std::move(parts[index].topics)}});
        if (!changes_.empty()) part.set("changed", std::move(parts[index].changed));
        if (index == 0 && !inherited_topic_.empty()) part.set("inherited", inherited_topic_);
        if (index == 0 && server_ != 0) part.set("server", server_);
        if (index == 0 && !abandoned_topics_.empty())
            part.set("abandoned", json::array_of(abandoned_topics_));
        if (index == 0 && is_after_reset_) part.set("reset", true);
        out[ledger_part_partition(index)] = part.dump();
    }
    for (auto index = parts.size(); index < part_count_; ++index)
        out.try_emplace(ledger_part_partition(index));
    part_count_ = parts.size();
    return out;
}

bool table_topics::add_change(std::string_view name, bool is_delete) {
    const auto known = changes_.find(name);
    if (known != changes_.end() && (known->second || !is_delete)) return false;
    changes_[std::string(name)] = is_delete;
    has_changed_ = true;
    return true;
}

void table_topics::set_inherited_topic(std::string topic) {
    has_changed_ |= topic != inherited_topic_;
    inherited_topic_ = std::move(topic);
}

table_topics::arrival table_topics::follow(const route& table, bool is_watched) {
    const auto [place, is_added] = entries_.try_emplace(table.name, entry{.topic = table.topic});
    auto& known = place->second;
    known.is_followed = true;
    const bool had_left = std::exchange(known.has_left, false);
    const bool has_moved = known.topic != table.topic;
    has_changed_ |= std::erase(abandoned_topics_, table.topic) > 0;
    has_changed_ |= std::exchange(known.table, table.table) != table.table;
    has_changed_ |= is_added || had_left || has_moved;
    const bool has_moved_back = entries_.erase(former_route_name(table.name, table.topic)) > 0;
    if (has_moved) {
        if (is_watched && !had_left && !is_after_reset_) moved_from_.push_back(known.topic);
        if (is_watched) {
            entries_[former_route_name(table.name, known.topic)] = {
                .topic = known.topic, .table = table.table, .has_left = true};
        }
        abandoned_topics_.push_back(std::exchange(known.topic, table.topic));
        known.truncated_ms = 0;
        known.forget_loss();
        known.is_lost = is_watched && !had_left;
    }
    if (has_moved_back) return arrival::returned;
    if (is_added || (had_left && has_moved)) return arrival::added;
    return had_left ? arrival::returned : arrival::known;
}

void table_topics::leave_others() {
    // With the longest names, these take a quarter of a position.
    constexpr std::size_t abandoned_max = 1000;
    has_changed_ |= std::exchange(is_after_reset_, false);
    for (auto& [name, each] : entries_) {
        if (each.is_followed || std::exchange(each.has_left, true)) continue;
        each.forget_loss();
        each.is_loading = false;
        abandoned_topics_.push_back(each.topic);
        has_changed_ = true;
    }
    // A router may merge several tables into one topic.
    const auto written = topics(false);
    std::set<std::string> seen(written.begin(), written.end());
    for (const auto& each : std::exchange(moved_from_, {})) {
        if (seen.contains(each)) set_inherited_topic(each);
    }
    std::erase_if(abandoned_topics_, [&](const auto& each) { return !seen.insert(each).second; });
    if (abandoned_topics_.size() > abandoned_max)
        abandoned_topics_.erase(abandoned_topics_.begin(), abandoned_topics_.end() - abandoned_max);
}

bool table_topics::set_loading(const load_state& now) {
    bool is_other = false;
    const std::set<std::string_view> loading(now.loading.begin(), now.loading.end());
    const std::set<std::string_view> unfinished(now.unfinished.begin(), now.unfinished.end());
    const std::set<std::string_view> partial(now.partial.begin(), now.partial.end());
    for (auto& [name, each] : entries_) {
        // The load of a topic with several tables is partial once the first one is read.
        const bool is_loading =
            loading.contains(name) || (each.is_loading && partial.contains(name));
        if (std::exchange(each.is_loading, is_loading) == is_loading) continue;
        is_other = has_changed_ = true;
        if (is_loading) {
            each.begin_load(now.now_ms);
        } else {
            each.end_load(!unfinished.contains(name));
        }
    }
    return is_other;
}

void table_topics::start_anew(bool is_reset) {
    changes_.clear();
    has_changed_ = true;
    for (auto& [name, each] : entries_) {
        each.is_loading = false;
        if (is_reset) each.forget_loss();
    }
    if (!is_reset) return;
    is_after_reset_ = true;
    inherited_topic_.clear();
}

std::vector<table_topics::route> table_topics::routes(bool includes_left) const {
    std::vector<route> out;
    for (const auto& [name, each] : entries_) {
        if (includes_left || !each.has_left) out.push_back({name, each.topic, each.table});
    }
    return out;
}

std::vector<std::string> table_topics::topics(bool includes_left) const {
    std::set<std::string> out;
    for (const auto& [name, each] : entries_) {
        if (each.is_followed || (includes_left && each.has_left)) out.insert(each.topic);
    }
    return {out.begin(), out.end()};
}

std::vector<std::string> table_topics::superseded_topics() const {
    std::set<std::uint32_t> captured;
    for (const auto& [name, each] : entries_) {
        if (each.is_followed && each.table != 0) captured.insert(each.table);
    }
    const auto written = topics(false);
    std::vector<std::string> out;
    for (const auto& [name, each] : entries_) {
        if (each.has_left && captured.contains(each.table) &&
            !std::ranges::binary_search(written, each.topic))
            out.push_back(each.topic);
    }
    return out;
}

// A broker that has just started may not know a topic yet, so one answer is no proof.
void table_topics::compare(const id_map& ids) {
    std::vector<std::string> forgotten;
    for (auto& [name, each] : entries_) {
        const auto found = ids.find(each.topic);
        if (found == ids.end()) continue;
        const auto id = found->second;
        const bool is_missing = std::exchange(each.was_missing, id == 0) && id == 0;
        if (each.has_left && is_missing) forgotten.push_back(name);
        if (!each.is_followed || id == each.id || each.is_lost) continue;
        if (id == 0 && !is_missing) continue;
        each.is_lost = std::exchange(each.id, id) != 0;
        has_changed_ = true;
    }
    for (const auto& name : forgotten)
        entries_.erase(name);
    has_changed_ |= !forgotten.empty();
}

void table_topics::erase_rows(std::span<const std::string> topics, const std::string& source) {
    const std::set<std::string_view> erased(topics.begin(), topics.end());
    for (auto& [name, each] : entries_) {
        if (each.has_left || !erased.contains(each.topic)) continue;
        each.is_lost = has_changed_ = true;
        each.erased_by = source;
    }
}

void table_topics::note_truncate(const truncate& written) {
    const auto found = entries_.find(written.name);
    if (found == entries_.end()) return;
    found->second.truncated_ms = written.at_ms;
    found->second.truncate_spares = written.spares;
    has_changed_ = true;
}

std::vector<table_topics::truncate> table_topics::truncates() const {
    std::vector<truncate> out;
    for (const auto& [name, each] : entries_) {
        if (each.truncated_ms != 0)
            out.push_back({name, each.truncated_ms, each.truncate_spares, each.topic});
    }
    return out;
}

void table_topics::forget_truncates(const std::string& topic) {
    for (auto& [name, each] : entries_) {
        if (each.topic == topic) has_changed_ |= std::exchange(each.truncated_ms, 0) != 0;
    }
}

table_topics::erasure table_topics::erasure_by(const truncate& written,
                                               bool needs_same_name) const {
    const auto table_of = [](std::string_view name) { return name.substr(name.rfind('.') + 1); };
    auto out = erasure::none;
    for (const auto& [name, each] : entries_) {
        if (each.topic != written.topic || each.has_left) continue;
        if (needs_same_name && table_of(name) != table_of(written.name)) continue;
        if (each.truncated_ms >= written.at_ms && !each.truncate_spares) continue;
        if (each.loaded_ms < written.at_ms) return erasure::lasting;
        if (each.is_loading) out = erasure::reloading;
    }
    return out;
}

table_topics::loss table_topics::first_loss() const {
    const auto is_lost = [](const auto& each) {
        return each.second.is_followed && each.second.is_lost;
    };
    const auto found = std::ranges::find_if(entries_, is_lost);
    if (found == entries_.end()) return {};
    return {.topic = found->second.topic, .erased_by = found->second.erased_by};
}

}  // namespace weir::connect::worker::core
