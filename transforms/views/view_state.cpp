#include "transforms/views/view_state.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace weir::transforms::views {
namespace {

constexpr std::int64_t state_version = 1;
constexpr std::string_view description_key = "d";
constexpr std::string_view progress_key = "p";

}  // namespace

view_state::view_state(data::state_store& store, name_list topics)
    : topics(std::move(topics)), context(store), results(context) {
    for (const auto& each : this->topics)
        inputs.emplace_back().tracker.shape.topic = each;
}

view_state::~view_state() = default;

void view_state::describe(std::string& to) const {
    append_number(state_version, to);
    append_bytes(built_statements, to);
    append_bytes(built_layout, to);
    append_number(has_published ? 1 : 0, to);
    results.write(to);
    append_names(topics, to);
    for (const auto& each : inputs) {
        append_number(each.space, to);
        append_number(each.is_stream ? 1 : 0, to);
        append_number(each.has_rows ? 1 : 0, to);
        each.tracker.write(to);
        each.reader.write(to);
    }
}

void view_state::read_description(value_reader& from) {
    built_statements = from.bytes();
    built_layout = from.bytes();
    has_published = from.number() != 0;
    results.read(from);
    for (const auto& topic : read_names(from)) {
        view_input unused;
        const auto found = std::ranges::find(topics, topic);
        auto& into = found == topics.end() ? unused : inputs.begin()[found - topics.begin()];
        into.space = static_cast<std::uint16_t>(from.number());
        into.is_stream = from.number() != 0;
        into.has_rows = from.number() != 0;
        into.tracker.read(from);
        into.reader.read(from);
    }
}

result<void> view_state::load() {
    if (const auto bytes = context.store.get(space_prefix(space::description, description_key))) {
        value_reader from(*bytes, context.is_damaged);
        if (const auto version = from.number(); version != state_version)
            return refuse(-1, fmt::format("the state has format version {}, but this release reads "
                                          "version {}; run a newer release, or set another `group`",
                                          version, state_version));
        read_description(from);
        stored_progress_ =
            context.store.get(space_prefix(space::description, progress_key)).value_or("");
        value_reader positions(stored_progress_, context.is_damaged);
        context.watermark_us = positions.number();
        context.closed_us = positions.number();
        context.is_replaying = positions.number() != 0;
        progress.read(positions, topics);
    }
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
    }
    append_number(context.watermark_us, bytes);
    append_number(context.closed_us, bytes);
    append_number(context.is_replaying ? 1 : 0, bytes);
    progress.write(bytes);
    if (bytes == stored_progress_) return;
    context.store.put(space_prefix(space::description, progress_key), bytes);
    stored_progress_ = std::move(bytes);
}

std::string view_state::space_name(std::uint16_t space) const {
    constexpr const char* fixed[] = {"offsets", "errors", "waiting events"};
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
