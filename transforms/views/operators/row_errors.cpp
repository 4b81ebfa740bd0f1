#include "transforms/views/operators/row_errors.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/json/value.hpp"
#include "transforms/views/state/counted_row.hpp"
#include "transforms/views/state/key_range.hpp"

namespace weir::transforms::views {
namespace {

// The parts of the space. An error is `changed` since the last report, with whether it existed
// then.
constexpr std::string_view current_errors = "c";
constexpr std::string_view changed_errors = "d";
constexpr std::size_t error_prefix_bytes = 3;
// In the space of the description.
constexpr std::string_view defers_key = "errors";

std::string error_in(std::string_view part, std::string_view key) {
    return space_prefix(space::errors, part).append(key.substr(error_prefix_bytes));
}

void note_change(data::state_store& store, std::string_view key) {
    const auto changed = error_in(changed_errors, key);
    if (!store.get(changed)) store.put(changed, store.get(key) ? "1" : "0");
}

}  // namespace

bool row_errors::may_defer() {
    const auto key = space_prefix(space::description, defers_key);
    if (in_.store.get(key)) return true;
    if (first_with(in_.store, space_prefix(space::errors, current_errors))) return false;
    in_.store.put(key, "1");
    return true;
}

// The position is no part of the key, because a comment in the SQL moves it without a rebuild.
void row_errors::add(const data::row_error& error, change by) {
    if (in_.is_replaying && by.expiry_us <= in_.closed_us) return;
    // Marks the state before its first error.
    may_defer();
    auto key = timed_key(space_prefix(space::errors, current_errors), by.expiry_us);
    const auto row_at = key.size();
    for (const auto* each : {&error.problem.reason, &error.topic, &error.key})
        append_bytes(*each, key);
    note_change(in_.store, key);
    add_counted(in_.store, {key, row_at, by.weight, error.problem.at}, in_.is_damaged);
    const auto changed = error_in(changed_errors, key);
    if (!in_.store.get(key) && in_.store.get(changed) == "0") in_.store.erase(changed);
}

// Empty if the statement has AS _key.
std::string row_errors::reason_for_repeated_key(int at) const {
    const auto& all = *in_.running;
    const auto key_of = [](const result_plan& each) { return each.projection->key_part(); };
    const auto is_its_key = [&](const result_plan& each) {
        return key_of(each) != nullptr && key_of(each)->at == at;
    };
    if (std::ranges::all_of(all.results, key_of) || std::ranges::any_of(all.results, is_its_key))
        return {};
    const bool has_full_join = std::ranges::any_of(
        all.nodes, [](const plan_node& each) { return each.join.kind == join_kind::full; });
    return fmt::format(
        "two rows of the result have the same key{}select a unique value AS _key",
        has_full_join ? ". In a FULL JOIN, nulls do not match, so each side can yield a row with "
                        "a null key; replace the nulls with coalesce() before the join, or "
                      : "; ");
}

data::row_error row_errors::read(const data::state_entry& entry) {
    const auto counted = read_counted(entry, in_.is_damaged);
    value_reader parts(counted.row(), in_.is_damaged);
    const auto text_size = std::ssize(in_.running->options.definition.sql);
    data::row_error out{{counted.note < text_size ? static_cast<int>(counted.note) : -1,
                         std::string(parts.bytes())},
                        std::string(parts.bytes()),
                        std::string(parts.bytes())};
    if (out.problem.reason != repeated_key_error) return out;
    if (auto reason = reason_for_repeated_key(out.problem.at); !reason.empty()) {
        out.problem.reason = std::move(reason);
        if (const auto row = base::json::value::parse(out.key)) out.key = (*row)["_key"].string();
    }
    return out;
}

std::optional<data::stream_problem> row_errors::first() {
    const auto found = first_with(in_.store, space_prefix(space::errors, current_errors));
    if (!found) return std::nullopt;
    auto error = read(*found);
    if (!error.key.empty()) error.problem.reason += fmt::format(", in the row {:.300}", error.key);
    return error.problem;
}

void row_errors::report(data::result_listener& to) {
    range_scan changes(in_.store, {space_prefix(space::errors, changed_errors)});
    while (const auto* each = changes.next()) {
        const auto key = error_in(current_errors, each->key);
        const auto value = in_.store.get(key);
        if (value && each->value == "0") to.on_row_error(read({key, *value}));
        in_.store.erase(each->key);
    }
    const auto prefix = space_prefix(space::errors, current_errors);
    erase_range(in_.store, {prefix, timed_key(prefix, std::min(in_.watermark_us, INT64_MAX - 1))});
}

void row_errors::clear() {
    range_scan errors(in_.store, {space_prefix(space::errors, current_errors)});
    while (const auto* each = errors.next()) {
        note_change(in_.store, each->key);
        in_.store.erase(each->key);
    }
}

}  // namespace weir::transforms::views
