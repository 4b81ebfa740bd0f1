#include "transforms/views/results/result_topics.hpp"

#include <algorithm>

#include "transforms/views/state/key_range.hpp"

namespace weir::transforms::views {
namespace {

constexpr std::size_t event_bytes_max = std::size_t{15} << 20;

}  // namespace

void result_topics::write(std::string& to) const {
    append_number(std::ssize(tables_), to);
    for (const auto& each : tables_) {
        append_bytes(each.topic, to);
        append_number(each.space, to);
        append_number(each.topic_id, to);
    }
}

void result_topics::read(value_reader& from) {
    for (auto count = from.count(); count > 0; --count) {
        std::string topic(from.bytes());
        tables_.emplace_back(in_, std::move(topic), static_cast<std::uint16_t>(from.number()));
        tables_.back().topic_id = from.number();
    }
}

void result_topics::store_history() {
    std::string bytes;
    append_number(std::ssize(tables_), bytes);
    for (const auto& each : tables_) {
        append_bytes(each.topic, bytes);
        append_number(each.history.has_published ? 1 : 0, bytes);
        const int foreign_results = each.history.counts_deleted_events ? 2 : 1;
        append_number(each.history.has_foreign_results ? foreign_results : 0, bytes);
        append_number(each.history.is_adopted ? 1 : 0, bytes);
        append_number(each.history.is_former ? 1 : 0, bytes);
        append_number(std::ssize(each.history.ends), bytes);
        for (const auto end : each.history.ends)
            append_number(end, bytes);
    }
    in_.store.put(data::outputs_key, bytes);
    bytes.clear();
    for (const auto& each : tables_) {
        if (each.has_published_rows() && !each.history.is_shared)
            bytes.append(each.topic).append(" ").append(std::to_string(each.topic_id)) += '\n';
    }
    if (in_.store.get(data::row_topics_key).value_or("") != bytes)
        in_.store.put(data::row_topics_key, bytes);
}

std::map<std::string, output_history> read_histories(std::string_view bytes, bool& is_damaged) {
    std::map<std::string, output_history> out;
    value_reader from(bytes, is_damaged);
    for (auto count = from.count(); count > 0; --count) {
        auto& into = out[std::string(from.bytes())];
        into.has_published = from.number() != 0;
        const auto foreign_results = from.number();
        into.has_foreign_results = foreign_results != 0;
        into.counts_deleted_events = foreign_results == 2;
        into.is_adopted = from.number() != 0;
        into.is_former = from.number() != 0;
        into.ends.resize(from.count());
        for (auto& each : into.ends)
            each = from.number();
    }
    return out;
}

void result_topics::load_history() {
    const auto bytes = in_.store.get(data::outputs_key);
    if (!bytes) {
        for (auto& each : tables_)
            each.history = {.ends = {}, .has_published = true, .is_adopted = true};
        return;
    }
    for (auto& [topic, history] : read_histories(*bytes, in_.is_damaged))
        table(topic).history = std::move(history);
}

result_table& result_topics::table(std::string_view topic) {
    const auto found = std::ranges::find(tables_, topic, &result_table::topic);
    if (found != tables_.end()) return *found;
    auto free = space::first_result;
    while (std::ranges::count(tables_, free, &result_table::space) > 0)
        free += 2;
    return tables_.emplace_back(in_, std::string(topic), free);
}

void result_topics::add_event(const result_plan& statement, const data::topic_record& record) {
    append_number(static_cast<std::int64_t>(statement.number), events_);
    append_number(record.timestamp_ms, events_);
    append_number(record.key ? 1 : 0, events_);
    if (record.key) append_bytes(*record.key, events_);
    append_bytes(*record.value, events_);
    if (events_.size() > event_bytes_max) save_events();
}

bool result_topics::is_full() const {
    return events_.size() * 4 > event_bytes_max ||
           std::ranges::any_of(tables_, &result_table::is_full);
}

// The bare prefix holds the number of the stored parts.
void result_topics::save_events() {
    if (events_.empty()) return;
    const auto prefix = space_prefix(space::waiting_results);
    const auto stored = in_.store.get(prefix);
    const auto count = stored ? value_reader(*stored, in_.is_damaged).ordered_time() : 0;
    in_.store.put(prefix, timed_key("", count + 1));
    in_.store.put(timed_key(prefix, count), events_);
    events_.clear();
}

void result_topics::save() {
    for (auto& each : tables_)
        each.save();
    save_events();
}

void result_topics::publish_events(std::string_view events, data::result_listener& to) {
    const auto& statements = in_.running->results;
    value_reader from(events, in_.is_damaged);
    while (!from.rest().empty()) {
        const auto number = static_cast<std::size_t>(from.number());
        in_.is_damaged = in_.is_damaged || number >= statements.size();
        if (in_.is_damaged) return;
        const data::record_header header{data::types_header, statements[number].insert_types};
        to.on_result({.topic = statements[number].topic,
                      .timestamp_ms = from.number(),
                      .key = from.number() != 0 ? std::optional(from.bytes()) : std::nullopt,
                      .value = from.bytes(),
                      .headers = {&header, 1}});
    }
}

result<void> result_topics::publish(data::result_listener& to) {
    for (auto& each : tables_) {
        const bool is_written =
            std::ranges::count(in_.running->results, each.topic, &result_plan::topic) > 0;
        if (auto done = is_written ? each.publish(to) : result<void>(); !done) return done;
    }
    const auto prefix = space_prefix(space::waiting_results);
    range_scan stored(in_.store, {prefix});
    while (const auto* each = stored.next()) {
        if (each->key != prefix) publish_events(each->value, to);
        in_.store.erase(each->key);
    }
    publish_events(events_, to);
    events_.clear();
    return {};
}

void result_topics::retract_all(data::result_listener& progress) {
    events_.clear();
    erase_range(in_.store, {space_prefix(space::waiting_results)});
    const auto& statements = in_.running->results;
    tables_.remove_if([&](result_table& each) {
        const auto writer = std::ranges::find(statements, each.topic, &result_plan::topic);
        if (writer == statements.end()) {
            each.drop_waiting();
            each.history.is_former = each.history.has_published;
            if (!each.history.is_former) each.erase();
            return !each.history.is_former;
        }
        each.retract_all(progress);
        return false;
    });
}

}  // namespace weir::transforms::views
