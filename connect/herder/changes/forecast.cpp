#include "connect/herder/changes/forecast.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
#include "connect/herder/changes/connector_hooks.hpp"
#include "connect/herder/offsets/source_offsets.hpp"
#include "connect/kafka/builtin/admin.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/pipeline/reader_masks.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/view_check.hpp"
#include "connect/worker/source/captured_topics.hpp"
#include "connect/worker/task/state_owner.hpp"
#include "connect/worker/topics/group_offsets.hpp"
#include "connect/worker/view/view_plan.hpp"

namespace weir::connect::changes {
namespace {

using pipeline::component;
using pipeline::component_kind;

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

void add_unread_input(const component_edit& edit, component_plan& into) {
    const auto& from = edit.now->component->from;
    const auto is_kept = [&](const std::string& input) {
        return std::ranges::any_of(
            from, [&](const auto& each) { return base::glob_matches(each, input); });
    };
    if (!edit.before || std::ranges::all_of(edit.before->component->from, is_kept)) return;
    const auto size = measure_input(offsets::access(*edit.before), false);
    if (!size || size->backlog == 0) return;
    into.add({effect_kind::loss,
              fmt::format("it has up to {} unread records, and those of the topics that it no "
                          "longer reads stay undelivered",
                          size->backlog),
              "let it catch up first"});
}

// For a sink or a stateless transform.
void forecast_reader(const component_edit& edit, component_plan& into) {
    const auto& now = *edit.now->component;
    const auto* before = edit.before ? edit.before->component.get() : nullptr;
    const bool has_same_input = before != nullptr && before->group == now.group &&
                                before->from == now.from && before->from_regex == now.from_regex;
    if (has_same_input && into.outcome == action::restarted) return;
    add_unread_input(edit, into);
    // With the same input, a connector reports a load only if it starts anew.
    const auto size = measure_input(offsets::access(*edit.now), edit.is_reset || has_same_input);
    if (!size) return add_unknown(size.error(), into);
    if (before == nullptr && size->has_offsets) {
        into.add({effect_kind::leftover,
                  fmt::format("it continues at the offsets that the group {} already has, so it "
                              "repeats what a replacement has written meanwhile",
                              now.group),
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
    // A sink that keeps tables has its offsets in the destination, whatever the group is.
    const bool decides_itself = has_other_group && now.traits.keeps_rows;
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

// The offsets of a view are part of its state, so it does not see what other SQL has read.
void add_repeated_events(const component& before, const component& now, component_plan& into) {
    const auto is_kept = [&](const auto& route) { return writes_topic(before, route.to); };
    if (before.is_stateful && before.group == now.group) return;
    if (std::ranges::none_of(now.routes, is_kept)) return;
    into.add({effect_kind::leftover,
              "it does not continue at the present offsets, so results that are streams, such as "
              "lookups and final windows, are written again for events that it has read",
              "if it has such results, set another `to`"});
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
    if (edit.before) add_repeated_events(*edit.before->component, to.component(), into);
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
    const auto& stream = view.component->stream;
    if (stream.emits_once || pipeline::mentions(base::lower(stream.sql), "join")) {
        into.add({effect_kind::leftover,
                  "results that are streams, such as lookups and final windows, are written again",
                  "if it has such results, first stop the transform and delete its output, and "
                  "afterwards reset its readers"});
    }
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
    if (!now.traits.captures_database) return;
    const offsets::access to(*edit.now);
    const auto ledgers = worker::read_all_table_topics(
        {.client = to.client(), .component = {}, .timeout = to.time_left()});
    if (!ledgers) return into.add({effect_kind::unknown, ledgers.error().text});
    into.former.topics = worker::former_topics_of(now.state_name(), *ledgers);
}

}  // namespace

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
    if (edit.is_reset && now.kind == component_kind::source && !now.traits.captures_database) {
        out.add({effect_kind::leftover,
                 "the readers of its topic get the records again, also if you delete the topic, so "
                 "their outputs have them twice",
                 "to avoid that, first stop the readers and delete their outputs, and afterwards "
                 "reset them"});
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
