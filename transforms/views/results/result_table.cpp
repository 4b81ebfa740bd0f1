#include "transforms/views/results/result_table.hpp"

#include <fmt/format.h>

#include "transforms/streams/marked_key.hpp"
#include "transforms/views/state/key_range.hpp"

namespace weir::transforms::views {
namespace {

// The first byte of a key.
constexpr char plain_result = 't';
constexpr char windowed_result = 'w';

// Stands for a published value that another writer has replaced.
constexpr std::string_view replaced_value = "?";

std::string_view record_key_of(std::string_view key) {
    const std::size_t head = key.starts_with(windowed_result) ? 1 + sizeof(std::int64_t) : 1;
    return key.substr(std::min(head, key.size()));
}

void merge_change(result_change& into, const result_change& later) {
    const auto weight = into.weight + later.weight;
    // A row may pass from one statement to another, which can be the first to report it.
    if (!later.value.empty() || into.value.empty() || later.statement == into.statement)
        into = later;
    into.weight = weight;
}

std::string rejected_prefix(std::string_view topic) {
    auto out = space_prefix(space::rejected_rows);
    append_bytes(topic, out);
    return out;
}

}  // namespace

result_table::result_table(run_context& in, std::string topic, std::uint16_t space)
    : topic(std::move(topic)),
      space(space),
      in_(in),
      published_(space_prefix(space)),
      waiting_(space_prefix(space + 1)),
      rejected_(rejected_prefix(this->topic)) {}

void result_table::add(std::string_view key, std::optional<std::int64_t> window_us,
                       result_change change) {
    key_.assign(1, window_us ? windowed_result : plain_result);
    if (window_us) append_ordered_time(*window_us, key_);
    const auto number = index_.insert(key_.append(key));
    if (number == changes_.size()) changes_.emplace_back();
    change.value = index_.memory().copy(change.value);
    merge_change(changes_[number], change);
    if (bytes() > in_.cache_bytes_max) save();
}

void result_table::clear() {
    index_.clear();
    changes_.clear();
}

void result_table::encode(const result_change& change) {
    bytes_.clear();
    append_bytes(change.value, bytes_);
    append_number(change.timestamp_ms, bytes_);
    append_number(change.window_end_us, bytes_);
    append_number(change.weight, bytes_);
    append_number(change.statement, bytes_);
}

void result_table::put(std::string_view key, const result_change& change) {
    encode(change);
    in_.store.put(key, bytes_);
}

result_change result_table::read(std::string_view bytes) {
    value_reader from(bytes, in_.is_damaged);
    return {from.bytes(), from.number(), from.number(), static_cast<std::int32_t>(from.number()),
            static_cast<std::int32_t>(from.number())};
}

void result_table::save() {
    for (std::size_t index = 0; index < changes_.size(); ++index) {
        const auto stored = in_.store.get(key_.assign(waiting_).append(index_.key(index)));
        auto change = stored ? read(*stored) : result_change();
        merge_change(change, changes_[index]);
        put(key_, change);
    }
    clear();
}

bool result_table::is_closed(std::string_view key, const result_change& row,
                             std::int64_t by_us) const {
    return key.starts_with(windowed_result) && row.window_end_us <= by_us;
}

void result_table::keep_rejected(std::string_view key, result_change row, std::int64_t bytes_max) {
    row.weight = 0;
    encode(row);
    std::string entry;
    append_number(bytes_max, entry);
    in_.store.put(rejected_ + std::string(key), entry.append(bytes_));
}

void result_table::retry_rejected(data::result_listener& to, bool is_tolerant) {
    if (!first_with(in_.store, rejected_)) return;
    save();
    range_scan rows(in_.store, {rejected_});
    while (const auto* each = rows.next()) {
        const auto key = each->key.substr(rejected_.size());
        value_reader entry(each->value, in_.is_damaged);
        const bool may_fit = to.result_bytes_max(topic) > entry.number();
        if (is_tolerant && !may_fit) continue;
        // A waiting change is newer than the rejected row.
        const bool is_published = in_.store.get(key_.assign(published_).append(key)).has_value();
        if (is_published && !in_.store.get(key_.assign(waiting_).append(key)))
            in_.store.put(key_, entry.rest());
        in_.store.erase(each->key);
    }
}

// A row that the listener has rejected counts as published without a value.
result<void> result_table::publish_key(std::string_view key, result_change change,
                                       data::result_listener& to) {
    static const auto removal = data::write_types_headers({.role = data::record_role::removal});
    const auto stored = in_.store.get(key_.assign(published_).append(key));
    const auto before = stored ? read(*stored) : result_change();
    const bool has_row = !change.value.empty();
    data::record_header header{data::types_header, {}};
    data::topic_record record{
        .topic = topic, .timestamp_ms = -1, .key = record_key_of(key), .headers = {&header, 1}};
    const auto& statements = in_.running->results;
    if ((stored ? 1 : 0) + change.weight != (has_row ? 1 : 0) ||
        std::cmp_greater_equal(change.statement, statements.size()))
        return refuse(-1, fmt::format("two rows of \"{}\" have the key {:.300}; select a unique "
                                      "value AS _key",
                                      topic, streams::marked_key(*record.key).text));
    const bool is_kept = has_row && !is_closed(key, change, in_.watermark_us);
    if (stored && before.value.empty()) in_.store.erase(rejected_ + std::string(key));
    const bool was_written = !before.value.empty();
    if (has_row && before.value != change.value) {
        const auto& statement = statements[static_cast<std::size_t>(change.statement)];
        header.value = was_written ? statement.update_types : statement.insert_types;
        auto row = record;
        row.value = change.value;
        row.timestamp_ms = change.timestamp_ms;
        if (!to.on_result(row)) {
            if (is_kept) keep_rejected(key, change, to.result_bytes_max(topic));
            change.value = {};
        }
    }
    if (change.value.empty() && was_written) {
        header.value = removal.back();
        to.on_result(record);
    }
    if (is_kept) {
        change.weight = 0;
        put(key_, change);
    } else if (stored) {
        in_.store.erase(key_);
    }
    return {};
}

// Tombstones come first: if a rebuild has changed the key's columns, a reader has no rows left
// when it meets the first new one.
result<void> result_table::publish(data::result_listener& to) {
    const bool has_stored = first_with(in_.store, waiting_).has_value();
    if (has_stored) save();
    range_scan stored(in_.store);
    for (const bool removes : {true, false}) {
        for (std::size_t index = 0; index < changes_.size(); ++index) {
            if (changes_[index].value.empty() != removes) continue;
            if (auto done = publish_key(index_.key(index), changes_[index], to); !done) return done;
        }
        if (has_stored) stored.start({waiting_});
        while (const auto* each = stored.next()) {
            const auto change = read(each->value);
            if (change.value.empty() != removes) continue;
            in_.store.erase(each->key);
            if (auto done = publish_key(each->key.substr(waiting_.size()), change, to); !done)
                return done;
        }
    }
    clear();
    if (in_.watermark_us > in_.closed_us) forget_closed();
    return {};
}

void result_table::forget_closed() {
    range_scan rows(in_.store, {published_ + windowed_result});
    while (const auto* each = rows.next()) {
        const auto row = read(each->value);
        if (row.window_end_us > in_.watermark_us) return;
        if (row.value.empty())
            in_.store.erase(rejected_ + std::string(each->key.substr(published_.size())));
        in_.store.erase(each->key);
    }
}

void result_table::drop_waiting() {
    clear();
    erase_range(in_.store, {waiting_});
}

// A window that has closed while the topic was not written has only a partial result there.
void result_table::retract_all(data::result_listener& progress) {
    drop_waiting();
    range_scan rows(in_.store, {published_});
    while (const auto* each = rows.next()) {
        const auto key = each->key.substr(published_.size());
        if (!history.is_former && is_closed(key, read(each->value), in_.closed_us)) {
            in_.store.erase(each->key);
        } else {
            put(key_.assign(waiting_).append(key), {.weight = -1});
        }
        progress.on_safe_point();
    }
}

void result_table::erase() {
    clear();
    erase_range(in_.store, {published_, waiting_});
    erase_range(in_.store, {rejected_});
}

void result_table::publish_again(const std::function<bool(std::string_view)>& is_affected,
                                 bool is_absent) {
    save();
    const auto statements = in_.running == nullptr ? std::size_t{0} : in_.running->results.size();
    range_scan rows(in_.store, {published_});
    while (const auto* each = rows.next()) {
        const auto key = each->key.substr(published_.size());
        auto row = read(each->value);
        if (row.value.empty() || !is_affected(record_key_of(key))) continue;
        // Rows of earlier releases all name the first statement.
        for (auto index = static_cast<std::size_t>(row.statement); index < statements; ++index) {
            if (in_.running->results[index].topic != topic) continue;
            row.statement = static_cast<std::int32_t>(index);
            break;
        }
        if (!in_.store.get(key_.assign(waiting_).append(key))) put(key_, row);
        row.value = is_absent ? "" : replaced_value;
        put(each->key, row);
    }
}

bool result_table::has_published_rows() const {
    return first_with(in_.store, published_).has_value();
}

std::optional<std::string_view> result_table::published_value(std::string_view key) {
    const auto stored = in_.store.get(key_.assign(published_ + plain_result).append(key));
    return stored ? std::optional(read(*stored).value) : std::nullopt;
}

}  // namespace weir::transforms::views
