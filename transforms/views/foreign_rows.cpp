#include "transforms/views/foreign_rows.hpp"

#include <fmt/format.h>

#include <set>

#include "transforms/streams/marked_key.hpp"

namespace weir::transforms::views {
namespace {

// The value of an entry.
constexpr std::string_view live_row = "r";
constexpr std::string_view touched_key = "t";  // matters only if the transform has that key
// Ends the types header of a result that includes the events of a deleted topic.
constexpr std::string_view deleted_events_item = ";g(0)";

std::string foreign_key(std::string_view topic, std::string_view key = {}) {
    auto out = space_prefix(space::foreign_rows);
    append_bytes(topic, out);
    return out.append(key);
}

std::optional<data::record_role> writer_role(const data::topic_record& record) {
    std::optional<data::record_role> out;
    for (const auto& [name, value] : record.headers) {
        if (name == data::types_header && value) out = data::role_in(*value);
    }
    return out == data::record_role::captured ? std::nullopt : out;
}

bool has_deleted_events_item(const data::record_header& header) {
    const auto& [name, value] = header;
    return name == data::types_header && value && value->ends_with(deleted_events_item);
}

// Keys may have any bytes.
std::string example_of(std::string_view key) {
    const auto is_plain = [](unsigned char each) { return each >= ' ' && each < 0x7f; };
    return std::ranges::all_of(key, is_plain) ? fmt::format(", such as {:.100}", key) : "";
}

}  // namespace

void foreign_rows::check(const data::output_facts& output, std::optional<data::result_kind> kind) {
    auto& table = state_.results.table(output.topic);
    auto& history = table.history;
    state_.is_described = false;
    history.is_shared = output.is_shared;
    const bool is_adopted = std::exchange(history.is_adopted, false);
    if (output.is_shared) {
        forget(table);
        return find_overwritten(table, output);
    }
    overwritten_.erase(table.topic);
    const bool is_own_stream = history.has_published && kind == data::result_kind::stream;
    if (!is_adopted && !is_own_stream) read_output(table, output, kind);
    history.ends = output.ends;
}

void foreign_rows::forget(result_table& table) {
    table.history.ends.clear();
    table.history.has_foreign_results = table.history.counts_deleted_events = false;
    erase_range(state_.context.store, {foreign_key(table.topic)});
}

void foreign_rows::read_output(result_table& table, const data::output_facts& output,
                               std::optional<data::result_kind> kind) {
    auto& store = state_.context.store;
    auto& history = table.history;
    bool has_found = false;
    const auto visit = [&](const data::topic_record& record) {
        const auto role = writer_role(record);
        history.has_foreign_results |= role && !history.has_published;
        if (record.value && role && !history.has_published)
            history.counts_deleted_events =
                std::ranges::any_of(record.headers, has_deleted_events_item);
        if (kind == data::result_kind::stream) return !history.has_foreign_results;
        if (!record.key) return true;
        // Later on, clients may add records, and the transform's own closed windows are unknown.
        const bool counts = !history.has_published || (role && role != data::record_role::result &&
                                                       kind != data::result_kind::windowed);
        store.put(foreign_key(table.topic, *record.key),
                  record.value && counts ? live_row : touched_key);
        has_found = true;
        return !store.has_failed();
    };
    history.ends.resize(output.ends.size());
    for (std::size_t index = 0; index < output.ends.size(); ++index) {
        const auto from = history.ends[index];
        // A transaction's marker follows the transform's last record.
        if (from + (from > 0 ? 1 : 0) < output.ends[index])
            output.read(static_cast<std::int32_t>(index), from, visit);
    }
    if (!has_found) return;
    has_rows_ = true;
    const auto is_affected = [&](std::string_view key) {
        return streams::marked_key(key).is_marked || store.get(foreign_key(table.topic, key));
    };
    table.publish_again(is_affected, false);
    range_scan found(store, {foreign_key(table.topic)});
    while (const auto* each = found.next()) {
        if (each->value == touched_key) store.erase(each->key);
    }
}

// Writers may share a topic if they do not share keys. The newest records are a sample.
void foreign_rows::find_overwritten(result_table& table, const data::output_facts& output) {
    constexpr std::int64_t sample_offsets = 20'000;
    if (!table.history.has_published || state_.definition.options.definition.writes_avro_values)
        return;
    for (std::size_t index = 0; index < output.ends.size(); ++index) {
        std::set<std::string> keys;
        const auto visit = [&](const data::topic_record& record) {
            const auto own = record.key ? table.published_value(*record.key) : std::nullopt;
            if (!own) return true;
            if (*own == record.value.value_or("")) {
                keys.erase(std::string(*record.key));
            } else {
                keys.emplace(*record.key);
            }
            return true;
        };
        const auto from = std::max<std::int64_t>(output.ends[index] - sample_offsets, 0);
        if (output.read(static_cast<std::int32_t>(index), from, visit) && !keys.empty())
            overwritten_[table.topic] = *keys.begin();
    }
}

bool foreign_rows::has_stream_gap() const {
    return std::ranges::any_of(state_.progress.partitions, [](const partition_state& each) {
        return each.is_timed && each.first_offset > std::max(each.start_offset, each.reset_offset);
    });
}

bool foreign_rows::counts_deleted_events() const {
    for (std::size_t index = 0; index < state_.inputs.size(); ++index) {
        if (state_.inputs[index].has_former_events && state_.context.running != nullptr &&
            state_.context.running->inputs[index].needs_history)
            return true;
    }
    return false;
}

result<loss_list> foreign_rows::judge() const {
    loss_list losses;
    const auto& definition = state_.definition;
    const auto reads_backlog = [](const partition_state& each) {
        return each.is_stream && each.start_offset < each.end_offset;
    };
    for (const auto& each : state_.context.running->results) {
        const auto& history = state_.results.table(each.topic).history;
        if (history.has_published || !history.has_foreign_results) continue;
        const bool repeats = each.kind == data::result_kind::stream && !state_.has_published &&
                             std::ranges::any_of(state_.progress.partitions, reads_backlog);
        // A state that has published writes only its open windows, which judge_rebuild() covers.
        const bool has_gap = each.kind != data::result_kind::table && has_stream_gap();
        const bool shrinks = !state_.has_published && (has_gap || history.counts_deleted_events);
        if (each.kind == data::result_kind::stream && !repeats && !shrinks) continue;
        auto what = fmt::format(
            "\"{}\" has results that this transform's state does not know, and {}", each.topic,
            repeats              ? "it would write the results of earlier events again"
            : shrinks && has_gap ? "retention has removed events that they may count"
            : shrinks            ? "their input no longer has all events that they may count"
                                 : "those that it does not compute again stay there");
        const auto remedy =
            fmt::format("{}; otherwise run {} to start anew{}", state_.rename_advice(),
                        definition.reset_command(),
                        each.kind == data::result_kind::stream ? "" : " and delete them");
        const bool is_wanted =
            state_.ledger.is_reset || definition.accepts_gaps() || definition.owner.has_own_group;
        if ((repeats || shrinks) && !is_wanted)
            return refuse(-1, fmt::format("{}; {}", what, remedy));
        if (!state_.ledger.is_reset) losses.push_back({std::move(what), remedy});
    }
    return losses;
}

// Marks results that count a deleted topic, so that a new state does not overwrite them.
bool foreign_rows::pass_on(const data::topic_record& result) {
    if (!result.value || !counts_deleted_events()) return next_.on_result(result);
    std::vector headers(result.headers.begin(), result.headers.end());
    std::string types;
    for (auto& [name, value] : headers) {
        const bool has_columns = name == data::types_header && value && !value->ends_with(':');
        if (has_columns) value = types.assign(*value).append(deleted_events_item);
    }
    auto marked = result;
    marked.headers = headers;
    return next_.on_result(marked);
}

bool foreign_rows::on_result(const data::topic_record& result) {
    const auto key = has_rows_ && result.key ? foreign_key(result.topic, *result.key) : "";
    const bool is_written = pass_on(result);
    if (is_written && !key.empty()) state_.context.store.erase(key);
    return is_written;
}

void foreign_rows::finish_step() {
    static const auto removal = data::write_types_headers({.role = data::record_role::removal});
    auto& store = state_.context.store;
    const bool is_reset = std::exchange(state_.ledger.is_reset, false);
    state_.is_described &= !is_reset;
    leftover_problem_.clear();
    for (const auto& each : state_.context.running->results) {
        auto& history = state_.results.table(each.topic).history;
        const bool is_first = !std::exchange(history.has_published, true);
        if (std::exchange(history.is_former, false) || is_first) state_.is_described = false;
        if (!has_rows_) continue;
        const auto prefix = foreign_key(each.topic);
        // Earlier events and the windows of expired events are history.
        const bool is_history =
            each.kind == data::result_kind::stream ||
            (is_first && each.kind == data::result_kind::windowed && has_stream_gap());
        const data::record_header header{data::types_header, removal.back()};
        range_scan rows(store, {prefix});
        while (const auto* row = rows.next()) {
            const auto key = row->key.substr(prefix.size());
            if (!is_history && !is_reset) {
                leftover_problem_ = fmt::format(
                    "\"{}\" has rows that this transform has not written{}; {}; otherwise run {}, "
                    "which deletes them",
                    each.topic, example_of(key), state_.rename_advice(),
                    state_.definition.reset_command());
                break;
            }
            if (!is_history)
                next_.on_result(
                    {.topic = each.topic, .timestamp_ms = -1, .key = key, .headers = {&header, 1}});
            store.erase(row->key);
        }
    }
    // What remains without a problem belongs to topics that are no longer written.
    const auto is_former = [](const result_table& each) { return each.history.is_former; };
    if (has_rows_ && leftover_problem_.empty() &&
        std::ranges::none_of(state_.results.tables(), is_former))
        erase_range(store, {space_prefix(space::foreign_rows)});
    has_rows_ = !leftover_problem_.empty();
}

std::string foreign_rows::problem() const {
    if (overwritten_.empty()) return leftover_problem_;
    const auto& [topic, key] = *overwritten_.begin();
    return fmt::format(
        "another component overwrites rows of this transform in \"{}\"{}; give one of them another "
        "`to`",
        topic, example_of(key));
}

}  // namespace weir::transforms::views
