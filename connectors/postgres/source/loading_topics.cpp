#include "connectors/postgres/source/loading_topics.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "base/json/value.hpp"
#include "base/text/java_hash.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/sdk/host_settings.hpp"
#include "connectors/postgres/source/option_edits.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {
namespace {

// Without the address, which has many spellings and changes at a failover.
std::uint32_t table_identity(const opened_stream& opened, const table_facts& table) {
    return base::java_hash(std::to_string(opened.server.system_id) + " " + opened.server.database +
                           " " + table.name());
}

std::vector<base::json::value> describe_truncates(std::span<const written_truncate> truncates,
                                                  const source_settings& settings,
                                                  const opened_stream& opened) {
    if (truncates.empty()) return {};
    const auto names = events_of(settings, opened);
    topic_tables tables;
    for (const auto* each : captured_tables(opened.captured.tables, opened.captured.via_root))
        tables[topic_of(each->of, names)].push_back({each->name(), each->of.id});
    return connect::cdc::describe_truncates(truncates, tables);
}

}  // namespace

void loading_topics::suspect(std::string topic) {
    suspects_.insert(std::move(topic));
    is_stale_ = true;
}

void loading_topics::add_waiting(const std::set<std::string>& tables) {
    waiting_.insert(tables.begin(), tables.end());
    is_stale_ = true;
}

void loading_topics::note_survey(std::set<std::string> waiting) {
    suspects_.clear();
    waiting_ = std::move(waiting);
    is_stale_ = true;
}

bool loading_topics::lacks_definition(const std::string& table) const {
    if (task_.settings.events.format != event_format::exact) return false;
    return task_.exact ? !task_.exact->has_defined(table) : !task_.stored.layouts.contains(table);
}

bool loading_topics::update() {
    if (task_.phase == source_phase::closed) return false;
    const auto queue = task_.events ? std::string_view(task_.events->reached().backfill) : "";
    if (!std::exchange(is_stale_, false) && queue == queue_) return false;
    queue_ = queue;
    // The writer's options are complete only once the slot exists.
    const auto names = events_of(task_.settings, task_.opened);
    const auto& captured = task_.opened.captured;
    const bool loads_all = task_.opened.claim || !task_.opened.exported.empty();
    auto loading = suspects_;
    auto tables = waiting_;
    const auto kinds = task_.events ? std::string_view(task_.events->reached().backfill_kinds) : "";
    const auto left = backfill_state::from_text(queue, kinds).value_or(backfill_state());
    std::set<std::string> filtered;  // a request with a condition reads only some rows
    for (const auto& each : left.tables) {
        // Readers must not wait for a read that may never be resumed.
        if (each.kind == backfill_kind::paused) continue;
        (each.condition.empty() ? tables : filtered).insert(each.schema + "." + each.name);
    }
    const auto unfinished_names = std::views::keys(task_.stored.earlier.unfinished);
    std::set<std::string> unfinished(unfinished_names.begin(), unfinished_names.end());
    if (captured.via_root) {
        for (const auto& [partition, root] : roots_of(captured.tables)) {
            for (auto* list : {&tables, &filtered, &unfinished}) {
                if (list->contains(partition)) list->insert(root.schema + "." + root.table);
            }
        }
    }
    std::set<std::string> read_topics;
    std::set<std::string> unfinished_topics;
    std::set<std::string> incomplete_topics;  // one of their tables is not read whole
    for (const auto* each : captured_tables(captured.tables, captured.via_root)) {
        const auto topic = topic_of(each->of, names);
        const bool is_whole = loads_all || tables.contains(each->name());
        if (is_whole || filtered.contains(each->name())) read_topics.insert(topic);
        if (!is_whole) incomplete_topics.insert(topic);
        if (unfinished.contains(each->name())) unfinished_topics.insert(topic);
        if (!known_topics_.insert(topic).second) continue;
        due_topics_[topic] = table_identity(task_.opened, *each);
        if (!loads_all && lacks_definition(each->name())) untruncated_.push_back(topic);
    }
    loading.merge(read_topics);
    // A source that has ended has no survey.
    if (task_.phase != source_phase::ended) are_details_due_ |= partitions_.follow(captured, names);
    load_details details = {.unfinished = {unfinished_topics.begin(), unfinished_topics.end()}};
    std::ranges::set_intersection(loading, incomplete_topics, std::back_inserter(details.partial));
    are_details_due_ |= std::exchange(load_details_, details) != details;
    std::vector<std::string> list(loading.begin(), loading.end());
    return std::exchange(list_, list) != list;
}

void loading_topics::give(sdk::source_batch& into) {
    update();
    if (!list_) return;
    into.set_loading(*list_);
    if (task_.events) are_details_due_ |= partitions_.reach(task_.events->reached().at);
    const bool gives_topics = !into.open && !due_topics_.empty();
    const auto truncated =
        task_.writer ? describe_truncates(task_.writer->truncates(), task_.settings, task_.opened)
                     : std::vector<base::json::value>();
    if (!std::exchange(are_details_due_, false) && !gives_topics && truncated.empty()) return;
    auto ids = base::json::value::object();
    std::vector<std::string> untruncated;
    if (gives_topics) {
        untruncated.swap(untruncated_);
        given_topics_.clear();
        for (const auto& [topic, id] : std::exchange(due_topics_, {})) {
            given_topics_.push_back(topic);
            ids.set(topic, id);
        }
        into.create_topics(given_topics_);
    }
    auto details = base::json::value::object(
        {{"ids", std::move(ids)},
         {"untruncated", base::json::value::array_of(untruncated)},
         {"partial", base::json::value::array_of(load_details_.partial)},
         {"unfinished", base::json::value::array_of(load_details_.unfinished)},
         {"truncated", base::json::value::array_of(truncated)}});
    partitions_.describe(details);
    given_details_ = details.dump();
    task_.positions.push_back({sdk::text(sdk::table_details_partition), sdk::text(given_details_)});
}

}  // namespace weir::connectors::postgres
