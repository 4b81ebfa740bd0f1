#include "connect/herder/changes/outline.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/lists.hpp"
#include "connect/pipeline/difference.hpp"
#include "connect/pipeline/mask_reach.hpp"
#include "connect/pipeline/sink_steps.hpp"
#include "connect/pipeline/stale_readers.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/view_check.hpp"
#include "connect/worker/state/durable_store.hpp"

namespace weir::connect::changes {
namespace {

using pipeline::component;
using pipeline::component_kind;

void add_abandoned_topics(const component& before, const component* now, component_plan& into) {
    std::vector<std::string> topics;
    for (const auto& route : before.routes) {
        const bool stays = now != nullptr && writes_topic(*now, route.to);
        if (!stays && std::ranges::count(topics, route.to) == 0) topics.push_back(route.to);
    }
    for (const auto& topic : topics) {
        into.add(
            {effect_kind::leftover,
             fmt::format("the topic {} keeps its records, but this transform no longer writes it",
                         topic),
             "delete the topic with kafka-topics.sh when nothing else uses it"});
    }
}

void add_abandoned_state(const component& before, const component* now, component_plan& into) {
    const bool keeps_group = now != nullptr && now->group == before.group;
    if (before.is_stateful && !(keeps_group && now->is_stateful)) {
        into.add({effect_kind::leftover,
                  fmt::format("the state topic {} stays", state::state_topic_name(before.group)),
                  "delete it with kafka-topics.sh, unless the transform will return"});
    } else if (!before.group.empty() && !keeps_group) {
        into.add({effect_kind::leftover,
                  fmt::format("the consumer group {} keeps its offsets", before.group),
                  "delete it with kafka-consumer-groups.sh, unless the component will return"});
    }
}

void add_sink_steps(const component& before, const component& now, component_plan& into) {
    const auto filters = filters_of(before).checksum;
    if (filters != 0 && filters != filters_of(now).checksum) {
        into.add({effect_kind::leftover,
                  "what its former `smt`, insert.mode or primary.key.fields has left out stays "
                  "unwritten",
                  reset_command(now)});
    }
    if (routers_of(before) != routers_of(now) && names_table_by_topic(now, false)) {
        into.add(
            {effect_kind::loss,
             "if a router now sends a topic to another table, that table lacks the earlier rows",
             reset_command(now)});
    }
}

void add_capture_steps(const component& before, const component& now, component_plan& into) {
    if (routers_of(before) != routers_of(now)) {
        into.add(
            {effect_kind::loss,
             "if a router now gives a table another topic, that topic lacks the changes so far",
             "afterwards " + reset_command(now)});
    }
    if (drops_truncates(before) != drops_truncates(now)) {
        into.add(
            {effect_kind::leftover,
             "its topics get both rows and change events, which a Postgres sink writes to "
             "different tables unless it has `table`",
             "afterwards delete the topics, " + reset_command(now) + ", and reset their readers"});
    }
    const auto is_new_filter = [&](const data::transform_step& step) {
        return pipeline::is_filter(step) && std::ranges::count(before.smt, step) == 0;
    };
    if (std::ranges::any_of(now.smt, is_new_filter))
        into.add(
            {effect_kind::loss, "views and copies do not get the changes that a Filter drops"});
}

void add_revealed_fields(const component& before, const component& now, component_plan& into) {
    const auto still_hidden = list_masks(now).fields;
    auto fields = list_masks(before).fields;
    std::erase_if(fields,
                  [&](const auto& each) { return std::ranges::count(still_hidden, each) > 0; });
    if (fields.empty()) return;
    into.add({effect_kind::leftover,
              fmt::format("it no longer hides {}, also in the records that it has not read yet",
                          base::join(fields, ", "))});
}

// Of options that apply only to what is written from now on.
void add_unchanged_data(const component& before, const component& now, component_plan& into) {
    const auto hides_more = [&](const data::transform_step& step) {
        const auto covers_it = [&](const data::transform_step& each) {
            const auto was_hidden = [&](std::string_view field) {
                return std::ranges::count(pipeline::hidden_fields(each), field) > 0;
            };
            return each.type == step.type &&
                   pipeline::kept_fields(each) == pipeline::kept_fields(step) &&
                   std::ranges::all_of(pipeline::hidden_fields(step), was_hidden);
        };
        return pipeline::hides_values(step) && std::ranges::none_of(before.smt, covers_it);
    };
    if (std::ranges::any_of(now.smt, hides_more)) {
        into.add({effect_kind::leftover,
                  "what it has written so far keeps the values that `smt` now hides",
                  "delete that output, and then " + reset_command(now)});
    }
    add_revealed_fields(before, now, into);
    if (now.kind == component_kind::source && !now.traits.captures_database &&
        before.topic != now.topic) {
        into.add({effect_kind::loss,
                  fmt::format("the readers of {} do not get the records that it has written to {}",
                              now.topic, before.topic),
                  "if they need them, add that topic to their input"});
    }
    const auto is_other_output = [&](const auto& route) {
        return !route.to.empty() && !writes_topic(before, route.to);
    };
    const auto other = std::ranges::find_if(now.routes, is_other_output);
    if (!now.is_stateful && !before.is_stateful && other != now.routes.end()) {
        into.add({effect_kind::loss,
                  fmt::format("{} does not get the results of the records that it has read so far",
                              other->to),
                  "if its readers need them, afterwards " + reset_command(now) +
                      "; if the input is a stream and that topic has results, first stop the "
                      "transform and delete the topic, and last reset its readers"});
    }
    const bool skips = before.errors.tolerated != pipeline::tolerance::none ||
                       !before.errors.dead_letter_topic.empty();
    if (now.kind == component_kind::source && skips &&
        before.record_bytes_max != now.record_bytes_max) {
        into.add({effect_kind::loss, "records that it has skipped for their size stay missing",
                  now.traits.captures_database ? "to write those rows, run `weir snapshot`" : ""});
    }
    if (now.traits.keeps_rows) add_sink_steps(before, now, into);
    if (now.traits.captures_database) add_capture_steps(before, now, into);
    if (!before.from_beginning && now.from_beginning && !now.is_stateful) {
        into.add({effect_kind::leftover,
                  "`start` applies only to topics without offsets, so skipped records stay unread",
                  "to read them, " + reset_command(now)});
    }
    if (before.partitions != now.partitions) {
        into.add({effect_kind::leftover, "existing topics keep their number of partitions",
                  "to change it, stop the component, delete them and " + reset_command(now)});
    }
}

bool masks_results_of(const component& sink, const component& transform) {
    const auto is_result = [&](const auto& input) { return may_write(transform, input); };
    return has_field_masks(sink) && std::ranges::any_of(sink.from, is_result);
}

}  // namespace

std::string reset_command(const component& of) {
    return fmt::format("run `weir reset {}`", of.name);
}

bool writes_topic(const component& transform, const std::string& topic) {
    return std::ranges::count(transform.routes, topic, &data::stream_route::to) > 0;
}

// Only a view takes back what it has written.
std::optional<effect> previous_results(const component& before, const component& now) {
    if (before.is_stateful && now.is_stateful) return {};
    const auto is_kept = [&](const auto& route) { return writes_topic(now, route.to); };
    if (std::ranges::none_of(before.routes, is_kept)) return {};
    if (before.stream.sql == now.stream.sql && before.stream.format == now.stream.format) return {};
    return effect{effect_kind::leftover, "results of the previous SQL stay in the output",
                  "to have only the new results, " + reset_command(now) +
                      "; if the input is a stream, set another `to` first"};
}

component_plan outline(const component_edit& edit) {
    const auto& latest = *edit.latest().component;
    component_plan out{.kind = std::string(table_of(latest.kind)), .name = latest.name};
    if (!edit.before) {
        out.outcome = action::added;
        return out;
    }
    const auto& before = *edit.before->component;
    const auto* now = edit.now ? &latest : nullptr;
    if (now == nullptr) {
        out.outcome = action::removed;
    } else if (edit.is_reset) {
        out.outcome = latest.is_stateful ? action::rebuilt : action::reloaded;
    } else {
        out.changes = pipeline::changed_keys(before, *now);
        if (before.is_from_rest != now->is_from_rest) {
            // The node adds its limits to the settings of a stored connector.
            std::erase_if(out.changes, [](const auto& each) { return each.starts_with("node."); });
            out.changes.emplace_back(now->is_from_rest ? "moves to REST" : "moves to the file");
        }
        if (!out.changes.empty()) out.outcome = action::restarted;
        if (before.state_name() != now->state_name()) {
            out.add({effect_kind::loss, fmt::format("it gives up the state that is stored under "
                                                    "\"{}\", and uses that under \"{}\"",
                                                    before.state_name(), now->state_name())});
        }
        if (auto kept = previous_results(before, *now)) out.add(std::move(*kept));
        add_unchanged_data(before, *now, out);
    }
    add_abandoned_state(before, now, out);
    add_abandoned_topics(before, now, out);
    return out;
}

void doubt_readers(const std::vector<component>& components, std::vector<component_plan>& plans) {
    const auto plan_of = [&](const component& each) -> component_plan& {
        // The plan of a removal may come first.
        return *std::ranges::find(plans.rbegin(), plans.rend(), each.name, &component_plan::name);
    };
    const auto is_sql = [](const std::string& change) { return change.starts_with("sql:"); };
    const auto misfits = [](const effect& each) { return each.misfits_columns; };
    for (const auto& writer : components) {
        if (writer.routes.empty() || std::ranges::none_of(plan_of(writer).changes, is_sql))
            continue;
        if (plan_of(writer).outcome == action::refused) continue;
        const auto is_written = [&](const auto& route) { return writes_topic(writer, route.from); };
        for (const auto& reader : components) {
            if (masks_results_of(reader, writer)) {
                plan_of(reader).add(
                    {effect_kind::unknown,
                     fmt::format("transform.{} changes its input; a new column that is computed "
                                 "from a hidden one stops the sink, or is written",
                                 writer.name)});
            }
            if (&reader == &writer || std::ranges::none_of(reader.routes, is_written)) continue;
            auto& plan = plan_of(reader);
            if (std::erase_if(plan.effects, misfits) > 0)
                plan.outcome = plan.changes.empty() ? action::added : action::rebuilt;
            plan.add({effect_kind::unknown,
                      fmt::format("transform.{} changes its input, so it fails or shows a problem "
                                  "if a column that it reads is then missing",
                                  writer.name)});
        }
    }
}

}  // namespace weir::connect::changes
