#include "connect/worker/source/captured_topics.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/pipeline/view_check.hpp"
#include "connect/sdk/host_settings.hpp"
#include "connect/stores/position_survey.hpp"
#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/topics/table_records.hpp"
#include "connect/worker/topics/topic_watch.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::int64_t topic_check_interval_ms = 3000;
constexpr milliseconds range_timeout{3000};

// Without snapshots, a topic has only changes, and nothing could bring them back. A router
// that uses the time spreads a table over many topics.
bool keeps_tables(const pipeline::component& source) {
    const auto mode = source.settings.text("snapshot.mode");
    return mode != "never" && mode != "no_data" &&
           std::ranges::none_of(
               source.smt, [](const auto& each) { return each.type.contains("TimestampRouter"); });
}

base::json::value table_details_in(const weir_batch& batch) {
    for (const auto& each : std::span(batch.positions, batch.position_count)) {
        if (data::view(each.partition) == sdk::table_details_partition)
            return base::json::value::parse(data::view(each.offset)).value_or(base::json::value());
    }
    return {};
}

core::topic_list names_in(const base::json::value& list) {
    core::topic_list out;
    for (const auto& each : list.items())
        out.emplace_back(each.string());
    return out;
}

}  // namespace

kafka::client_result<std::map<std::string, core::table_topics>> read_all_table_topics(
    stores::read_options options) {
    auto found = stores::survey_positions(std::move(options), core::ledger_partition_prefix);
    if (!found) return std::unexpected(found.error());
    std::map<std::string, core::table_topics> out;
    for (auto& [name, stored] : *found)
        out[name] = core::table_topics::take_from(stored);
    return out;
}

std::vector<pipeline::former_topic> former_topics_of(
    const std::string& source, const std::map<std::string, core::table_topics>& ledgers) {
    std::vector<pipeline::former_topic> out;
    const bool has_run = ledgers.contains(source) && !ledgers.at(source).routes(false).empty();
    for (const auto& [name, ledger] : ledgers) {
        if (has_run && name != source) continue;
        for (auto& each : ledger.routes(false))
            out.push_back({std::move(each.name), std::move(each.topic), has_run});
    }
    return out;
}

std::expected<std::map<std::string, core::table_topics>, run_end> captured_topics::read_ledgers()
    const {
    auto out = read_all_table_topics({.client = client_options_of(setup_, "positions"),
                                      .component = {},
                                      .timeout = setup_.options->request_timeout,
                                      .stop = [&] { return setup_.control->is_ending(); }});
    if (setup_.control->is_ending()) return std::unexpected(asked());
    if (!out) return std::unexpected(may_heal(out.error().text));
    return std::move(*out);
}

// A new source may be a renamed one, whose default prefix has changed with its name.
write_result captured_topics::check_reader_masks() const {
    const auto& source = *setup_.component;
    const auto& check = setup_.options->check_reader_masks;
    if (!check || !source.traits.captures_database) return {};
    const auto ledgers =
        is_first_run_ ? read_ledgers() : std::map{std::pair{source.state_name(), ledger_}};
    if (!ledgers) return std::unexpected(ledgers.error());
    auto why = check(source, {.topics = former_topics_of(source.state_name(), *ledgers)});
    if (!why.empty()) return std::unexpected(cannot_heal(std::move(why)));
    return {};
}

void captured_topics::take_position(stores::positions& stored) {
    is_first_run_ = stored.empty();
    adopts_topics_ = !is_first_run_ && !stored.contains(core::ledger_partition);
    ledger_ = core::table_topics::take_from(stored);
}

void captured_topics::add_position(std::vector<core::position>& positions) {
    for (auto& [partition, offset] : ledger_.take_positions())
        positions.push_back({partition, std::move(offset)});
}

void captured_topics::check_ids() {
    if (const auto ids = question_.take()) {
        ledger_.compare(*ids);
        describe_problem();
    }
    const bool is_due = !question_.is_open() && base::steady_ms() >= check_at_ms_;
    if (!is_due) return;
    check_at_ms_ = base::steady_ms() + topic_check_interval_ms;
    truncates_.check();
    if (keeps_tables(*setup_.component)) twins_.check();
    find_stale_reader(ledger_.topics(false));
    auto topics =
        keeps_tables(*setup_.component) ? ledger_.topics(true) : ledger_.superseded_topics();
    ask_for_ids(setup_, std::move(topics), question_);
}

// The readers change without a restart of the source.
void captured_topics::find_stale_reader(const std::vector<std::string>& written) {
    const auto& ask = setup_.options->stale_reader_of;
    const auto& abandoned = ledger_.abandoned_topics();
    const bool may_have_one = ask && has_table_list_ && !abandoned.empty();
    const auto& name = setup_.component->name;
    stale_reader_ = may_have_one ? ask(name, abandoned, written) : "";
    if (!stale_reader_.empty()) {
        stale_reader_ +=
            ", which this source no longer writes, so those rows are no longer updated; capture "
            "the table in that topic again, or change or remove the reader";
    } else if (const auto former = ledger_.superseded_topics(); may_have_one && !former.empty()) {
        stale_reader_ = ask(name, former, {});
        if (!stale_reader_.empty())
            stale_reader_ +=
                ", whose table now has another topic, so a load can bring back outdated rows; "
                "first leave that topic out of the reader's pattern, and then reset the reader";
    }
    describe_problem();
}

std::expected<captured_topics::partition_map, run_end> captured_topics::with_records(
    const core::topic_list& topics) const {
    partition_map out;
    if (topics.empty() || !setup_.topics) return out;
    const auto listing = setup_.topics->list([&] { return setup_.control->is_ending(); });
    if (!listing) return std::unexpected(asked());
    if (listing->error) return std::unexpected(may_heal(listing->error->text));
    std::unique_ptr<kafka::consumer> client;
    for (const auto& topic : listing->topics) {
        if (!std::ranges::binary_search(topics, topic.name)) continue;
        if (!client) {
            auto made =
                kafka::consumer::create(query_client_options(*setup_.options, "weir-topics"), {});
            if (!made) return std::unexpected(may_heal(made.error().text));
            client = std::move(*made);
        }
        for (const auto partition : topic.partitions) {
            const auto range =
                kafka::offset_range_of(*client, topic.name, partition, range_timeout);
            if (!range) return std::unexpected(may_heal(range.error().text));
            if (range->end == 0) continue;
            out[topic.name] = partition;
            break;
        }
    }
    return out;
}

// Whether the last records of a partition show that a Weir source has written it.
std::expected<bool, run_end> captured_topics::ends_with_captured_row(
    const core::partition_name& partition) const {
    constexpr std::int64_t tail_offsets = 20;
    const auto& [topic, index] = partition;
    const auto client =
        kafka::consumer::create(query_client_options(*setup_.options, "weir-topics"), {});
    if (!client) return std::unexpected(may_heal(client.error().text));
    const auto range = kafka::offset_range_of(**client, topic, index, range_timeout);
    if (!range) return std::unexpected(may_heal(range.error().text));
    bool out = false;
    const auto visit = [&](const kafka::message& message) {
        if (message.value) out = is_captured(message);
        return true;
    };
    // A source may lack Read on its topics, so ignore a failed scan.
    (void)kafka::scan_partition(
        {.topic = topic,
         .partition = index,
         .range = {std::max(range->begin, range->end - tail_offsets), range->end},
         .is_stopping = [&] { return setup_.control->is_ending(); },
         .open_wait_ms = 0},
        scan_access_of(setup_, **client), visit);
    return out;
}

// Records alone are no problem: they may be those of another shard, or of a Debezium connector that
// has run until now.
write_result captured_topics::find_inherited(const suspects& found) {
    auto topics = found.interrupted;
    for (const auto& each : found.unknown)
        core::add_topic(topics, each.topic);
    const auto used = with_records(topics);
    if (!used) return std::unexpected(used.error());
    if (used->empty()) return {};
    auto interrupted = found.interrupted;
    const auto ledgers = read_ledgers();
    if (!ledgers) return std::unexpected(ledgers.error());
    std::set<std::pair<std::string, std::uint32_t>> written;
    auto unclaimed = is_first_run_ ? *used : partition_map();
    for (const auto& [name, ledger] : *ledgers) {
        if (name == setup_.component->state_name()) continue;
        for (const auto& each : ledger.routes(true)) {
            written.emplace(each.topic, each.table);
            unclaimed.erase(each.topic);
        }
    }
    // If no source lists a topic that Weir has written, its source has lost its positions.
    constexpr std::size_t sampled_topics = 5;
    for (const auto& each : unclaimed | std::views::take(sampled_topics)) {
        const auto is_orphaned = ends_with_captured_row(each);
        if (!is_orphaned) return std::unexpected(is_orphaned.error());
        if (*is_orphaned) core::add_topic(interrupted, each.first);
    }
    for (const auto& each : found.unknown) {
        if (each.table != 0 && written.contains({each.topic, each.table}))
            core::add_topic(interrupted, each.topic);
    }
    const auto stale = std::ranges::find_first_of(interrupted, std::views::keys(*used));
    if (stale != interrupted.end()) {
        ledger_.set_inherited_topic(*stale);
        return {};
    }
    base::log_warn(
        "{}: the topic {} already has records. If they are of the same table, and rows were "
        "deleted while nothing captured it, run `weir reset {}`",
        task_name(setup_), used->begin()->first, setup_.component->name);
    return {};
}

void captured_topics::describe_problem() {
    const auto& source = *setup_.component;
    if (source.settings.text("on_difference") == "accept") ledger_.set_inherited_topic({});
    problem_.clear();
    const auto [lost, erased_by] = ledger_.first_loss();
    if (!erased_by.empty()) {
        problem_ = fmt::format(
            "the topic {0} lacks the rows of this source, because the reset of source.{2} has "
            "truncated it; once that source streams, run `weir snapshot {1} TABLE...` with all "
            "tables of the topic",
            lost, source.name, erased_by);
    } else if (!lost.empty() && ledger_.inherited_topic().empty()) {
        problem_ = fmt::format(
            "the topic {0} lacks the rows of its table, because it was deleted or `smt` has "
            "changed; run `weir reset {1}`, or `weir snapshot {1} TABLE` for that table alone. If "
            "the table is gone, restart the source",
            lost, source.name);
    } else if (!ledger_.inherited_topic().empty()) {
        problem_ = fmt::format(
            "the topic {} had records before this source read its table, or it has rows of a table "
            "that is now routed elsewhere. It lacks their deletes, so views and copies may have "
            "rows "
            "that the table lacks; {}run `weir reset {}`. If other sources share the topic, or to "
            "accept those rows, run it once with on_difference = \"accept\"",
            ledger_.inherited_topic(),
            drops_truncates(source) ? "stop the source, delete its topics and " : "", source.name);
    } else if (!twins_.problem().empty()) {
        problem_ = twins_.problem();
    } else {
        problem_ = truncates_.problem().empty() ? stale_reader_ : truncates_.problem();
    }
}

void captured_topics::add_routed(std::span<const weir_text> topics, core::topic_list& routed) {
    for (const auto each : topics) {
        const auto name = encoder_.routed_topic(each);
        if (pipeline::is_topic_name(name)) core::add_topic(routed, name);
    }
}

captured_topics::suspects captured_topics::follow(const weir_batch& batch,
                                                  const base::json::value& details) {
    using enum core::table_topics::arrival;
    const auto& source = *setup_.component;
    const bool is_watched = keeps_tables(source);
    const bool is_reset = ledger_.is_after_reset();
    const bool is_exact = !is_first_run_ && source.settings.text("format") == "exact";
    const bool load_truncates = (is_reset || is_exact) && !drops_truncates(source);
    std::set<std::string_view> loading;
    for (const auto each : std::span(batch.loading, batch.loading_count))
        loading.insert(data::view(each));
    std::set<std::string_view> untruncated;
    for (const auto& each : details["untruncated"].items())
        untruncated.insert(each.string());
    const auto& ids = details["ids"];
    suspects out;
    for (const auto each : std::span(batch.topics, batch.topic_count)) {
        core::table_topics::route table{.name = std::string(data::view(each)),
                                        .topic = std::string(encoder_.routed_topic(each))};
        if (!pipeline::is_topic_name(table.topic)) continue;
        table.table = static_cast<std::uint32_t>(ids[table.name].integer().value_or(0));
        const auto arrival = ledger_.follow(table, is_watched);
        const bool is_loading = loading.contains(table.name);
        const bool is_replaced = is_loading && load_truncates && !untruncated.contains(table.name);
        if (!is_watched || adopts_topics_ || is_replaced) continue;
        if (arrival == returned || (is_reset && is_loading)) {
            core::add_topic(out.interrupted, table.topic);
        } else if (arrival == added && is_loading) {
            out.unknown.push_back(std::move(table));
        }
    }
    return out;
}

// A view cannot see an update in an unwrapped row, nor a delete that was dropped.
void captured_topics::list_unwrapped_changes(const weir_batch& batch) {
    bool has_news = !std::exchange(has_listed_changes_, true);
    for (const auto& each : std::span(batch.records, batch.record_count)) {
        const auto* op = data::find_field(each.value, "op");
        const auto letter = op != nullptr && op->kind == WEIR_STRING ? data::text(*op) : "";
        if (letter == "u" || letter == "d")
            has_news |= ledger_.add_change(data::view(each.topic), letter == "d");
    }
    if (!has_news) return;
    const bool is_hidden = pipeline::hides_operations(*setup_.component);
    core::unwrapped_changes all;
    for (const auto& [name, has_delete] : ledger_.changes()) {
        const auto topic = data::text_of(name);
        if (is_hidden) add_routed({&topic, 1}, all.changed);
        if (has_delete) add_routed({&topic, 1}, all.deleted);
    }
    cuts_.set_unwrapped(std::move(all));
}

void captured_topics::take_load_details(const base::json::value& details) {
    ledger_.set_server(details["server"].integer().value_or(0));
    partial_ = names_in(details["partial"]);
    unfinished_ = names_in(details["unfinished"]);
    cuts_.set_unfinished(routed_names(unfinished_));
    core::partition_lists lists;
    for (const auto& [table, topics] : core::partitions_in(details["partitions"])) {
        const auto routed = routed_names(topics);
        // A router may give the partitions the name of their table, or mix them with others.
        for (const auto& name : routed_names({table}))
            lists[name] = routed.size() == topics.size() ? routed : core::topic_list();
    }
    cuts_.set_partitions(std::move(lists), routed_names(names_in(details["unsettled"])));
}

// A table that is not listed yet may turn out to be a new partition of any table.
void captured_topics::list_loading() {
    auto routed = routed_names(loading_);
    const auto& partitions = cuts_.history().partitions();
    auto listed = partitions.empty() ? routed : ledger_.topics(false);
    std::ranges::sort(listed);
    if (!std::ranges::includes(listed, routed)) {
        for (const auto& [table, topics] : partitions)
            core::add_topic(routed, table);
    }
    cuts_.set_loading(std::move(routed));
}

core::topic_list captured_topics::routed_names(const core::topic_list& topics) {
    core::topic_list routed;
    for (const auto& each : topics) {
        const auto name = data::text_of(each);
        add_routed({&name, 1}, routed);
    }
    return routed;
}

write_result captured_topics::take(const weir_batch& batch) {
    if ((batch.loading == nullptr && batch.loading_count > 0) ||
        (batch.topics == nullptr && batch.topic_count > 0)) {
        return std::unexpected(
            cannot_heal("poll() returned a null array with a nonzero count of topics"));
    }
    add_routed({batch.topics, batch.topic_count}, wanted_);
    if ((batch.flags & WEIR_BATCH_CUTS) == 0) return {};
    if (batch.topic_count > 0) cuts_.history().add_topics(wanted_);
    if (pipeline::unwraps_rows(*setup_.component)) list_unwrapped_changes(batch);
    const auto details = table_details_in(batch);
    const auto arrived = batch.topic_count > 0 ? follow(batch, details) : suspects();
    const std::span loading(batch.loading, batch.loading_count);
    const auto is_same = [](weir_text now, const auto& before) {
        return data::view(now) == before;
    };
    const bool is_other = !cuts_.has_loading() || !std::ranges::equal(loading, loading_, is_same);
    if (is_other) {
        loading_.clear();
        for (const auto each : loading)
            loading_.emplace_back(data::view(each));
    }
    if (!is_other && batch.topic_count == 0 && !details.is_object()) return {};
    if (details.is_object()) take_load_details(details);
    list_loading();
    // Only a load of all rows replaces those that a topic has lost.
    auto whole = loading_;
    for (const auto& each : partial_)
        std::erase(whole, each);
    cuts_.history().set_reloading(routed_names(whole));
    const bool has_other_loads = ledger_.set_loading({.loading = whole,
                                                      .unfinished = unfinished_,
                                                      .now_ms = base::wall_ms(),
                                                      .partial = partial_});
    truncates_.take(details["truncated"]);
    if (!is_other && batch.topic_count == 0 && !has_other_loads) return {};
    if (batch.topic_count > 0 && !std::exchange(has_table_list_, true)) {
        ledger_.leave_others();
        if (ledger_.topics(true).size() > ledger_.topics(false).size()) cuts_.repeat_partitions();
        if (auto found = find_inherited(arrived); !found) return found;
    }
    describe_problem();
    question_.cancel();  // its answer may be older than the load
    check_at_ms_ = 0;
    return {};
}

write_result captured_topics::create(const pipeline::component& source, topic_writer& out) {
    for (auto& topic : std::exchange(wanted_, {})) {
        // With `compact`, the first row shows whether the table has a key, so wait for the load.
        if (source.compact && std::ranges::binary_search(cuts_.loading(), topic)) {
            wanted_.push_back(std::move(topic));
            continue;
        }
        if (auto made = out.make_topic({.topic = topic, .key = base::bytes_view()}); !made)
            return made;
    }
    check_ids();
    return {};
}

}  // namespace weir::connect::worker
