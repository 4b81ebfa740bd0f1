#include "transforms/views/view_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

namespace weir::transforms::views {
namespace {

constexpr std::int64_t state_version = 1;
constexpr std::string_view description_key = "d";
constexpr std::string_view progress_key = "p";
constexpr std::string_view ledger_key = "x";

constexpr bool view_input::* ledger_flags[] = {
    &view_input::is_unwrapped,     &view_input::needs_stream,       &view_input::is_deferred,
    &view_input::is_being_checked, &view_input::may_lack_deletes,   &view_input::has_former_events,
    &view_input::has_keys,         &view_input::has_counted_change, &view_input::is_summed,
    &view_input::has_lost_rows,    &view_input::has_closed_event,   &view_input::has_moved_times};

const std::string& topic_of(const view_input& input) {
    return input.tracker.shape.topic;
}

name_list topics_of(const std::vector<const view_input*>& inputs) {
    name_list out;
    for (const auto* each : inputs)
        out.push_back(topic_of(*each));
    return out;
}

}  // namespace

view_state::view_state(data::state_store& store, const view_definition& definition)
    : definition(definition), topics(definition.topics), context(store), results(context) {
    make_inputs();
}

view_state::~view_state() = default;

void view_state::make_inputs() {
    inputs.clear();
    former_streams.clear();
    progress = {};
    for (const auto& each : topics)
        inputs.emplace_back().tracker.shape.topic = each;
}

std::vector<const view_input*> view_state::stored_inputs() const {
    std::vector<const view_input*> out;
    for (const auto* list : {&inputs, &former_streams}) {
        for (const auto& each : *list)
            out.push_back(&each);
    }
    return out;
}

void view_state::describe(std::string& to) const {
    append_number(state_version, to);
    append_bytes(built_statements, to);
    append_bytes(built_layout, to);
    append_number(has_published ? 1 : 0, to);
    results.write(to);
    const auto stored = stored_inputs();
    append_names(topics_of(stored), to);
    for (const auto* each : stored) {
        append_number(each->space, to);
        append_number(each->is_stream ? 1 : 0, to);
        append_number(each->has_rows ? 1 : 0, to);
        each->tracker.write(to);
        each->reader.write(to);
    }
}

bool view_state::read_description(value_reader& from) {
    built_statements = from.bytes();
    built_layout = from.bytes();
    has_published = from.number() != 0;
    results.read(from);
    bool shares_input = false;
    for (const auto& topic : read_names(from)) {
        const auto found = std::ranges::find(inputs, topic, topic_of);
        const bool is_read = found != inputs.end();
        auto& into = is_read ? *found : former_streams.emplace_back();
        into.tracker.shape.topic = topic;
        into.space = static_cast<std::uint16_t>(from.number());
        into.is_stream = from.number() != 0;
        into.has_rows = from.number() != 0;
        into.tracker.read(from);
        into.reader.read(from);
        const bool was_read = into.space != 0;
        shares_input |= is_read && was_read;
        into.is_returning = is_read && !was_read;
        if (is_read) continue;
        if (was_read && into.has_rows) dropped_inputs.push_back(topic);
        into.space = 0;
        if (!into.is_stream || !into.has_rows) former_streams.pop_back();
    }
    return shares_input;
}

void view_state::write_ledger(std::string& to) const {
    append_bytes(ledger.owner, to);
    append_number(ledger.is_reset ? 1 : 0, to);
    append_names(ledger.windows.fixed, to);
    append_names(ledger.windows.moving, to);
    append_number(ledger.open_us, to);
    append_number(std::ssize(ledger.key_labels), to);
    for (const auto& [labels, stored] : ledger.key_labels) {
        append_bytes(labels, to);
        append_bytes(stored, to);
    }
    const auto stored = stored_inputs();
    append_names(topics_of(stored), to);
    for (const auto* each : stored) {
        for (const auto flag : ledger_flags)
            append_number(each->*flag ? 1 : 0, to);
        append_names(each->time_columns, to);
        append_bytes(each->time_text, to);
        append_bytes(each->unmoved_time_text, to);
        append_number(each->unmoved_closing_us, to);
        append_names(each->tracker.history.interrupted, to);
    }
    progress.write_ledger(to);
    append_bytes(ledger.options, to);
    append_names(ledger.lost_inputs, to);
    append_number(ledger.settled_us, to);
    append_number(std::ssize(ledger.former_windows), to);
    for (const auto& [text, closed_us] : ledger.former_windows) {
        append_bytes(text, to);
        append_number(closed_us, to);
    }
    name_list removed;
    for (const auto& each : inputs) {
        if (each.is_removed) removed.push_back(topic_of(each));
    }
    if (!removed.empty()) append_names(removed, to);
}

void view_state::read_ledger(value_reader& from) {
    ledger.owner = from.bytes();
    ledger.is_reset = from.number() != 0;
    ledger.windows = {read_names(from), read_names(from)};
    ledger.open_us = from.number();
    for (auto count = from.count(); count > 0; --count) {
        const std::string labels(from.bytes());
        ledger.key_labels[labels] = from.bytes();
    }
    for (const auto& topic : read_names(from)) {
        view_input unused;
        auto& list = has_name(topics, topic) ? inputs : former_streams;
        const auto found = std::ranges::find(list, topic, topic_of);
        auto& into = found == list.end() ? unused : *found;
        for (const auto flag : ledger_flags)
            into.*flag = from.number() != 0;
        into.is_summed &= into.space != 0;
        into.time_columns = read_names(from);
        into.time_text = from.bytes();
        into.unmoved_time_text = from.bytes();
        into.unmoved_closing_us = from.number();
        into.tracker.history.interrupted = read_names(from);
    }
    progress.read_ledger(from);
    ledger.options = from.bytes();
    ledger.lost_inputs = read_names(from);
    ledger.settled_us = from.number();
    for (auto count = from.rest().empty() ? 0 : from.count(); count > 0; --count) {
        const std::string text(from.bytes());
        ledger.former_windows[text] = from.number();
    }
    const auto removed = from.rest().empty() ? name_list() : read_names(from);
    for (auto& each : inputs)
        each.is_removed = has_name(removed, topic_of(each));
}

result<void> view_state::read_stored(std::string_view description) {
    value_reader from(description, context.is_damaged);
    if (const auto version = from.number(); version != state_version)
        return refuse(-1, fmt::format("the state has format version {}, but this release reads "
                                      "version {}; run a newer release, or {}",
                                      version, state_version, definition.reset_command()));
    const bool shares_input = read_description(from);
    results.load_history();
    stored_progress_ =
        context.store.get(space_prefix(space::description, progress_key)).value_or("");
    value_reader positions(stored_progress_, context.is_damaged);
    context.watermark_us = positions.number();
    context.closed_us = positions.number();
    context.is_replaying = positions.number() != 0;
    name_list former_topics;
    std::ranges::transform(former_streams, std::back_inserter(former_topics), topic_of);
    progress.read(positions, topics, former_topics);
    if (const auto bytes = context.store.get(space_prefix(space::description, ledger_key))) {
        value_reader entries(*bytes, context.is_damaged);
        read_ledger(entries);
    }
    const auto& owner = definition.owner.state_name;
    const bool is_foreign = !owner.empty() && !ledger.owner.empty() && ledger.owner != owner;
    if (is_foreign && has_published && built_statements != definition.statements_text)
        return refuse(-1,
                      fmt::format("the state of this `group` belongs to the transform {0}, "
                                  "which has other SQL; if it was renamed, set was = \"{0}\"; "
                                  "otherwise set another `group`, or run {1} to replace the state",
                                  ledger.owner, definition.reset_command()));
    const auto is_written = [this](const result_table& each) {
        return definition.writes(each.topic) && !each.history.is_former;
    };
    // The name is used again for something else, whose windows are all open.
    if (!shares_input && std::ranges::none_of(results.tables(), is_written)) {
        context.watermark_us = context.closed_us = data::no_time;
        is_replaced = std::exchange(has_published, false);
        auto lost_inputs = std::move(ledger.lost_inputs);
        make_inputs();
        ledger = {};
        ledger.lost_inputs = std::move(lost_inputs);
    }
    return {};
}

// Only the published rows stay, so that the next step can delete those that no longer exist.
void view_state::start_anew(std::string_view description) {
    value_reader from(description, context.is_damaged);
    if (!description.empty() && from.number() == state_version) {
        (void)from.bytes();
        (void)from.bytes();
        (void)from.number();
        results.read(from);
        results.load_history();
    }
    if (std::exchange(context.is_damaged, false)) results.tables().clear();
    results.tables().remove_if([this](const auto& each) { return !definition.writes(each.topic); });
    for (const auto& [number, usage] : context.store.usage()) {
        const bool is_kept =
            std::ranges::count(results.tables(), number, &result_table::space) > 0 ||
            (number == space::foreign_rows && !results.tables().empty());
        if (!is_kept) erase_range(context.store, {space_prefix(number)});
    }
    ledger.is_reset = true;
}

result<void> view_state::load() {
    const std::string description(
        context.store.get(space_prefix(space::description, description_key)).value_or(""));
    if (context.store.get(data::reset_key)) {
        start_anew(description);
    } else if (!description.empty()) {
        if (auto done = read_stored(description); !done) return done;
    }
    ledger.owner = definition.owner.state_name;
    // The rows of a topic that is no longer read stay until the rebuild.
    auto free = space::first_table;
    for (std::size_t index = 0; index < inputs.size(); ++index) {
        auto& each = inputs[index];
        for (; each.space == 0; ++free) {
            const bool is_used = std::ranges::count(inputs, free, &view_input::space) > 0 ||
                                 first_with(context.store, space_prefix(free));
            if (!is_used) each.space = free;
        }
        each.rows.emplace(table_rows::setup{context, each.reader, each.tracker, index, each.space});
    }
    return {};
}

void view_state::store() {
    std::string bytes;
    for (auto& each : inputs)
        is_described &= !each.reader.take_changed();
    if (!std::exchange(is_described, true)) {
        describe(bytes);
        context.store.put(space_prefix(space::description, description_key), bytes);
        bytes.clear();
        write_ledger(bytes);
        context.store.put(space_prefix(space::description, ledger_key), bytes);
        bytes.clear();
        results.store_history();
    }
    append_number(context.watermark_us, bytes);
    append_number(context.closed_us, bytes);
    append_number(context.is_replaying ? 1 : 0, bytes);
    progress.write(bytes);
    if (bytes == stored_progress_) return;
    context.store.put(space_prefix(space::description, progress_key), bytes);
    stored_progress_ = std::move(bytes);
}

void view_state::compare_outputs(const std::string& name, std::string_view outputs) {
    bool is_damaged = false;
    for (const auto& [topic, history] : read_histories(outputs, is_damaged)) {
        const auto end = std::reduce(history.ends.begin(), history.ends.end(), std::int64_t{0});
        if (!history.has_published || !definition.writes(topic) || end < former_end_) continue;
        former_name_ = name;
        former_end_ = end;
    }
}

std::string view_state::rename_advice() const {
    return fmt::format("if the transform was renamed, set was = \"{}\"", former_name_);
}

bool view_state::has_expired(std::size_t input) const {
    return std::ranges::any_of(progress.partitions, [&](const partition_state& each) {
        return each.input == input && each.first_offset > each.reset_offset;
    });
}

// A reset alone would drop the rows whose records have expired.
std::string view_state::reload_advice(std::size_t input) const {
    if (!has_expired(input)) return "run " + definition.reset_command();
    const bool is_captured = inputs[input].tracker.is_captured || inputs[input].is_unwrapped;
    return fmt::format(
        "{}, because retention has removed records, and then run {}",
        is_captured ? "run `weir snapshot` for the table" : "write all its rows to the topic again",
        definition.reset_command());
}

std::string view_state::space_name(std::uint16_t space) const {
    constexpr const char* fixed[] = {"offsets",      "errors",     "waiting events",
                                     "foreign rows", "found rows", "rejected rows"};
    if (space < std::size(fixed)) return fixed[space];
    const auto table = std::ranges::find(inputs, space, &view_input::space);
    if (table != inputs.end()) return "table " + table->tracker.shape.topic;
    for (const auto& each : results.tables()) {
        if (space == each.space) return "output " + each.topic;
        if (space == each.space + 1) return "waiting " + each.topic;
    }
    if (space < space::first_operator) return fmt::format("unused table {}", space);
    return fmt::format("operator {}", space - space::first_operator + 1);
}

}  // namespace weir::transforms::views
