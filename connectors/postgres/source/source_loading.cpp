// Reports which topics are loading, and which topics the source's tables have.
#include <algorithm>
#include <ranges>
#include <utility>

#include "base/json/value.hpp"
#include "base/text/java_hash.hpp"
#include "connect/sdk/host_settings.hpp"
#include "connectors/postgres/source/events/record_names.hpp"
#include "connectors/postgres/source/option_edits.hpp"
#include "connectors/postgres/source/source.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {
namespace {

// Without the address, which has many spellings and changes at a failover.
std::uint32_t table_identity(const opened_stream& opened, const table_facts& table) {
    return base::java_hash(std::to_string(opened.server.system_id) + " " + opened.server.database +
                           " " + table.name());
}

// The member `truncated` of sdk::table_details_partition.
std::vector<base::json::value> describe_truncates(std::span<const written_truncate> truncates,
                                                  const source_settings& settings,
                                                  const opened_stream& opened) {
    if (truncates.empty()) return {};
    const auto names = events_of(settings, opened);
    std::map<std::string, int> spared;  // the tables of each topic that have no truncate
    for (const auto* each : captured_tables(opened.captured.tables, opened.captured.via_root))
        ++spared[topic_of(each->of, names)];
    for (const auto& each : truncates)
        --spared[each.topic];
    std::vector<base::json::value> out;
    for (const auto& each : truncates) {
        out.push_back(base::json::value::object(
            {{"topic", each.topic}, {"run", each.run}, {"spares", spared[each.topic] > 0}}));
    }
    return out;
}

}  // namespace

void postgres_source::create_events() {
    if (settings_.events.format == event_format::exact) {
        const auto on_unrepaired = [this](const relation& table) {
            if (settings_.snapshot.repairs || !has_existing_rows(settings_, opened_, table)) return;
            const auto name = table.schema + "." + table.table;
            // After an edit of the key, a later back-fill would lack the truncate event.
            if (const auto form = edit_.forms.find(name); form != edit_.forms.end())
                note_flaw(flaw_of_edit(settings_, stored_, {*form}));
            note_unrepaired(name, false);
        };
        exact_ = std::make_unique<exact_events>(
            exact_events::tools{host_, settings_, opened_, *writer_, types_, columns_,
                                [this](const relation& table) { suspect(table); }, on_unrepaired},
            std::exchange(stored_.layouts, {}));
    }
    const auto on_described = [this](const table_facts& live, const relation& streamed,
                                     lsn commit) {
        if (!stored_.tables) return;
        note_streamed_name(streamed, commit);
        // No survey may have seen that identity, under which a table can do without its key.
        if (streamed.identity == replica_identity::full &&
            live.of.identity != replica_identity::full && !live.of.key.empty()) {
            // The records of a partition may have the name of its root.
            const auto& known = stored_.tables->tables;
            const auto found = std::ranges::find(known, live.of.id, &known_table::id);
            events_->collisions().assume(
                found != known.end() ? found->name : streamed.schema + "." + streamed.table);
        }
        if (const auto* table = table_to_survey(settings_, opened_, *stored_.tables, live))
            suspect(*table);
    };
    const auto on_signal = [this](std::span<const cell> row) { receive_signal(row); };
    events_ = std::make_unique<stream_events>(stream_events::tools{
        host_, &settings_, writer_.get(), &types_, &metrics_, &columns_, exact_.get(), on_described,
        on_signal, std::bind_front(&postgres_source::note_streamed_partition, this)});
    events_->start(opened_.at);
}

// The table counts as loading until a survey has decided whether it needs a back-fill.
void postgres_source::suspect(const relation& table) {
    suspects_.insert(topic_of(table, settings_.events));
    needs_survey_ = true;
    loading_is_stale_ = true;
}

bool postgres_source::lacks_definition(const std::string& table) const {
    if (settings_.events.format != event_format::exact) return false;
    return exact_ ? !exact_->has_defined(table) : !stored_.layouts.contains(table);
}

// Returns whether the list has changed. While the source is closed, the last list holds.
bool postgres_source::update_loading() {
    if (phase_ == phase::closed) return false;
    const auto queue = events_ ? std::string_view(events_->reached().backfill) : "";
    if (!std::exchange(loading_is_stale_, false) && queue == loading_queue_) return false;
    loading_queue_ = queue;
    // The writer's options are complete only once the slot exists.
    const auto names = events_of(settings_, opened_);
    const auto& captured = opened_.captured;
    const bool loads_all = opened_.claim || !opened_.exported.empty();
    auto loading = suspects_;
    auto tables = waiting_;
    const auto kinds = events_ ? std::string_view(events_->reached().backfill_kinds) : "";
    const auto left = backfill_state::from_text(queue, kinds).value_or(backfill_state());
    std::set<std::string> filtered;  // a request with a condition reads only some rows
    for (const auto& each : left.tables) {
        // Readers must not wait for a read that may never be resumed.
        if (each.kind == backfill_kind::paused) continue;
        (each.condition.empty() ? tables : filtered).insert(each.schema + "." + each.name);
    }
    const auto unfinished_names = std::views::keys(stored_.earlier.unfinished);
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
        due_topics_[topic] = table_identity(opened_, *each);
        if (!loads_all && lacks_definition(each->name())) untruncated_.push_back(topic);
    }
    loading.merge(read_topics);
    load_details details = {.unfinished = {unfinished_topics.begin(), unfinished_topics.end()}};
    std::ranges::set_intersection(loading, incomplete_topics, std::back_inserter(details.partial));
    are_details_due_ |= std::exchange(load_details_, details) != details;
    std::vector<std::string> list(loading.begin(), loading.end());
    return std::exchange(loading_, list) != list;
}

void postgres_source::give_loading(sdk::source_batch& into) {
    // An open batch has no position, but the end of a load depends on how its read has ended.
    if (into.open && take_ended_backfills()) has_request_ = true;
    update_loading();
    if (!loading_) return;
    into.set_loading(*loading_);
    const bool gives_topics = !into.open && !due_topics_.empty();
    const auto truncated = writer_ ? describe_truncates(writer_->truncates(), settings_, opened_)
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
    offsets_.details = base::json::value::object(
                           {{"ids", std::move(ids)},
                            {"untruncated", base::json::value::array_of(untruncated)},
                            {"partial", base::json::value::array_of(load_details_.partial)},
                            {"unfinished", base::json::value::array_of(load_details_.unfinished)},
                            {"truncated", base::json::value::array_of(truncated)}})
                           .dump();
    positions_.push_back({sdk::text(sdk::table_details_partition), sdk::text(offsets_.details)});
}

}  // namespace weir::connectors::postgres
