#include "connect/changes/forecast.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/lists.hpp"
#include "connect/changes/connector_hooks.hpp"
#include "connect/kafka/builtin/admin.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/offsets/source_offsets.hpp"
#include "connect/pipeline/difference.hpp"
#include "connect/pipeline/mask_reach.hpp"
#include "connect/pipeline/sink_steps.hpp"
#include "connect/pipeline/stale_readers.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/view_check.hpp"
#include "connect/state/durable_store.hpp"
#include "connect/worker/captured_topics.hpp"
#include "connect/worker/group_offsets.hpp"
#include "connect/worker/state_owner.hpp"
#include "connect/worker/view_plan.hpp"

namespace weir::connect::changes {
namespace {

using pipeline::component;
using pipeline::component_kind;

std::string reset_command(const component& of) {
    return fmt::format("run `weir reset {}`", of.name);
}

bool writes_topic(const component& transform, const std::string& topic) {
    return std::ranges::count(transform.routes, topic, &data::stream_route::to) > 0;
}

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
    if (now.kind == component_kind::source && now.type != "postgres" && before.topic != now.topic) {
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
                  "if its readers need them, afterwards " + reset_command(now)});
    }
    const bool skips = before.errors.tolerated != pipeline::tolerance::none ||
                       !before.errors.dead_letter_topic.empty();
    if (now.kind == component_kind::source && skips &&
        before.record_bytes_max != now.record_bytes_max) {
        into.add({effect_kind::loss, "records that it has skipped for their size stay missing",
                  now.type == "postgres" ? "to write those rows, run `weir snapshot`" : ""});
    }
    if (now.kind == component_kind::sink && now.type == "postgres")
        add_sink_steps(before, now, into);
    if (now.kind == component_kind::source && now.type == "postgres")
        add_capture_steps(before, now, into);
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

void add_unknown(const offsets::failure& cause, component_plan& into) {
    into.add({effect_kind::unknown, cause.text});
}

bool is_foreign(const offsets::target& component, component_plan& into) {
    const auto free = worker::check_claim(offsets::access(component).setup());
    if (free) return false;
    const bool is_lasting = free.error().how == worker::core::end_kind::cannot_heal;
    into.add({is_lasting ? effect_kind::refusal : effect_kind::unknown, free.error().reason});
    return is_lasting;
}

bool cannot_delete_offsets(const offsets::target& reset) {
    const auto& component = *reset.component;
    return component.kind != component_kind::source && !component.is_stateful &&
           !kafka::builtin::supports_admin(reset.options->client_settings);
}

struct input_size {
    std::int64_t unread = 0;  // in the partitions without a committed offset
    std::int64_t backlog = 0;
    bool has_offsets = false;
    std::vector<std::string> shortened;  // the topics that have lost their first records
};

offsets::result<input_size> measure_input(const offsets::access& to, bool ignores_offsets) {
    constexpr std::string_view action = "read the offsets of its input";
    const auto client = worker::make_offsets_client(to.setup());
    if (!client) return offsets::cluster_failure(action, client.error());
    const auto inputs = worker::input_offsets(**client, to.component(), to.time_left());
    if (!inputs) return offsets::cluster_failure(action, inputs.error());
    input_size out;
    for (const auto& each : *inputs) {
        const auto range =
            kafka::offset_range_of(**client, each.topic, each.partition, to.time_left());
        if (!range) return offsets::cluster_failure(action, range.error());
        if (range->begin > 0 && std::ranges::count(out.shortened, each.topic) == 0)
            out.shortened.push_back(each.topic);
        if (each.offset < 0 || ignores_offsets) {
            out.unread += range->end - range->begin;
        } else {
            out.has_offsets = true;
            out.backlog += range->end - std::clamp(each.offset, range->begin, range->end);
        }
    }
    return out;
}

void add_shortened(const input_size& size, component_plan& into) {
    if (size.shortened.empty()) return;
    into.add(
        {effect_kind::loss,
         fmt::format("retention has removed the first records of {}, so the new result lacks them",
                     base::join(size.shortened, ", ")),
         "for a captured table, `weir snapshot` writes the rows again"});
}

// For a sink or a stateless transform.
void forecast_reader(const component_edit& edit, component_plan& into) {
    const auto& now = *edit.now->component;
    const auto* before = edit.before ? edit.before->component.get() : nullptr;
    const bool has_same_input = before != nullptr && before->group == now.group &&
                                before->from == now.from && before->from_regex == now.from_regex;
    if (has_same_input && into.outcome == action::restarted) return;
    // With the same input, a connector reports a load only if it starts anew.
    const auto size = measure_input(offsets::access(*edit.now), edit.is_reset || has_same_input);
    if (!size) return add_unknown(size.error(), into);
    if (before == nullptr && size->has_offsets) {
        into.add(
            {effect_kind::leftover,
             fmt::format("it continues at the offsets that the group {} already has", now.group),
             "to read from the start instead, " + reset_command(now)});
    }
    if (edit.is_reset && now.kind == component_kind::transform) add_shortened(*size, into);
    if (!now.from_beginning && size->unread > 0) {
        into.add({effect_kind::loss,
                  fmt::format("it skips up to {} existing records, because start is \"end\"",
                              size->unread)});
    }
    const auto unread = now.from_beginning ? size->unread : 0;
    const bool has_other_group = before != nullptr && before->group != now.group && !edit.is_reset;
    // A Postgres sink keeps its offsets in the destination, whatever the group is.
    const bool decides_itself = has_other_group && now.type == "postgres";
    if (has_other_group && !decides_itself && size->has_offsets) {
        into.add({effect_kind::load,
                  fmt::format("it continues at the offsets that the group {} already has, so it "
                              "writes again what it has read since with the group {}",
                              now.group, before->group),
                  "first copy those offsets with kafka-consumer-groups.sh"});
    }
    if (has_other_group && !decides_itself && unread > 0) {
        into.add({effect_kind::leftover,
                  "what it has written stays, so the results of a stream are duplicated",
                  "first copy the offsets of " + before->group + " with kafka-consumer-groups.sh"});
    }
    if (into.outcome == action::restarted && (unread == 0 || decides_itself)) return;
    if (into.outcome == action::restarted) into.outcome = action::reloaded;
    into.records = unread + size->backlog;
}

// Also for SQL without state, which may find the rows of a view in its output.
void forecast_view(const component_edit& edit, component_plan& into) {
    const offsets::access to(*edit.now);
    const auto found = worker::forecast_view(to.setup());
    if (!found) return into.add({effect_kind::unknown, found.error()});
    if (!found->refusal.empty())
        return into.add({effect_kind::refusal, found->refusal, "", found->misfits_columns});
    const auto& change = found->change;
    if (!edit.is_reset) {
        for (const auto& each : change.losses)
            into.add({effect_kind::loss, each.what, each.remedy});
    } else if (!change.losses.empty()) {
        into.add({effect_kind::loss,
                  "it discards the state of its former SQL, and deletes the rows in its output"});
    } else {
        into.add(
            {effect_kind::leftover,
             "if its input is a table, all rows that its SQL does not compute from the input "
             "are deleted; earlier results stay if the input is a stream or has unwrapped rows, "
             "the SQL reads _op, or another component writes the output; readers then get those "
             "results twice",
             "to have each result once, first stop the transform and delete its output, and "
             "afterwards reset its readers; if another component writes the output, set "
             "another `to` instead. Also reset the readers if retention has removed records of "
             "the output"});
    }
    if (!to.component().is_stateful) return;
    if (!found->missing_inputs.empty()) {
        into.add({effect_kind::unknown,
                  "it waits for topics that do not exist yet: " + found->missing_inputs});
    }
    if (change.does != data::change_forecast::action::resumes) {
        if (edit.before) into.outcome = action::rebuilt;
        into.records = change.records;
        if (!change.reason.empty())
            into.add({effect_kind::load, "it computes the result again, because " + change.reason});
        if (change.keeps_closed_windows)
            into.add({effect_kind::leftover,
                      "windows that have closed are not computed again, so they keep the results "
                      "of former SQL, edited windows may overlap them, and an output that was not "
                      "written then lacks them",
                      "to compute them from the events that the input still has, afterwards " +
                          reset_command(to.component()) +
                          "; if its results are a stream, set another `to` first"});
    } else if (!edit.before) {
        into.add({effect_kind::leftover,
                  "it continues with the state that is stored under its name",
                  "to build it anew instead, " + reset_command(to.component())});
    }
}

void forecast_view_reset(const offsets::target& view, component_plan& into) {
    const auto size = measure_input(offsets::access(view), true);
    if (!size) return add_unknown(size.error(), into);
    into.records = size->unread;
    if (!view.component->from_beginning)
        into.add({effect_kind::loss, "it skips the existing events, because start is \"end\""});
    add_shortened(*size, into);
}

// For a connector that says nothing itself.
void forecast_source(const component_edit& edit, component_plan& into) {
    if (edit.before && edit.before->component->state_name() == edit.now->component->state_name())
        return;
    const auto stored = offsets::stored_positions(offsets::access(*edit.now));
    if (!stored) return add_unknown(stored.error(), into);
    if (stored->empty()) return into.add({effect_kind::load, "it reads its input from the start"});
    into.add({effect_kind::leftover, "it continues at the positions that are stored under its name",
              "to read from the start instead, " + reset_command(*edit.now->component)});
}

void find_former_output(const component_edit& edit, component_plan& into) {
    const auto& now = *edit.now->component;
    if (now.kind != component_kind::source || now.type != "postgres") return;
    const offsets::access to(*edit.now);
    const auto ledgers = worker::read_all_table_topics(
        {.client = to.client(), .component = {}, .timeout = to.time_left()});
    if (!ledgers) return into.add({effect_kind::unknown, ledgers.error().text});
    into.former.topics = worker::former_topics_of(now.state_name(), *ledgers);
}

}  // namespace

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

component_plan forecast(const component_edit& edit) {
    auto out = outline(edit);
    if (out.outcome == action::kept) return out;
    if (edit.now && is_foreign(*edit.now, out)) return out;
    if (!edit.now && worker::is_foreign_state(offsets::access(*edit.before).setup()) == true) {
        out.effects = {{effect_kind::leftover, "its state stays with the group that owns it now"}};
        return out;
    }
    if (edit.is_reset && cannot_delete_offsets(*edit.now)) {
        out.add({effect_kind::refusal, "offsets cannot be deleted with this sasl.mechanism",
                 "set them to 0 with PATCH /connectors/NAME/offsets"});
        return out;
    }
    const auto effects = call_plan(edit);
    if (!effects) add_unknown(effects.error(), out);
    for (const auto& each : effects.value_or(std::vector<effect>()))
        out.add(each);
    if (!edit.now || out.outcome == action::refused) return out;
    find_former_output(edit, out);
    const auto& now = *edit.now->component;
    if (now.is_stateful && edit.is_reset) {
        forecast_view_reset(*edit.now, out);
    } else if (now.is_stateful) {
        forecast_view(edit, out);
    } else if (now.kind != component_kind::source) {
        if (now.kind == component_kind::transform) forecast_view(edit, out);
        forecast_reader(edit, out);
    } else if (!has_plan_hook(*edit.now)) {
        forecast_source(edit, out);
    }
    if (edit.is_reset && pipeline::drops_truncates(now)) {
        out.add({effect_kind::leftover,
                 "it writes rows without truncate events, so rows that were deleted without an "
                 "event stay in topics, views and copies",
                 "delete the source's topics first"});
    }
    return out;
}

}  // namespace weir::connect::changes
