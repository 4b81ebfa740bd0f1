#include "connect/worker/topics/given_offsets.hpp"

#include "base/json/value.hpp"
#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/data/value.hpp"
#include "connect/stores/position_json.hpp"
#include "connect/worker/core/commit_mark.hpp"
#include "connect/worker/topics/group_offsets.hpp"
#include "connect/worker/topics/topic_watch.hpp"

namespace weir::connect::worker {
namespace {

struct hook_output {
    stores::positions positions;
    bool is_valid = true;

    static void put(void* context, const weir_position* position) {
        auto& self = *static_cast<hook_output*>(context);
        const auto partition = stores::compact_object(data::view(position->partition));
        const auto offset = stores::compact_object(data::view(position->offset));
        if (!partition || (!offset && position->offset.size > 0)) self.is_valid = false;
        if (self.is_valid) self.positions[*partition] = offset.value_or("");
    }
};

// Connect's offsets may be in connect-offsets too, also under an earlier topic.prefix. Their
// partitions begin with the same member as the one in start_offsets.
bool has_other_form(const stores::positions& stored, std::string_view partition) {
    for (const auto& each : stored) {
        if (!each.first.starts_with(partition.substr(0, partition.find(':')))) return true;
    }
    return false;
}

std::unexpected<run_end> refused_start(call_end call) {
    call.reason.insert(0, "cannot use start_offsets: ");
    if (call.status == WEIR_FATAL)
        call.reason += ". If Connect ran on after the import, stop its connector and import again";
    return std::unexpected(end_of(call));
}

// None if the source has stored a position.
std::expected<stores::positions, run_end> first_positions(const task_setup& setup,
                                                          const stores::positions& stored) {
    const auto given = base::json::value::parse(setup.component->start_offsets);
    const bool has_hook = source_table(*setup.connector).offsets != nullptr;
    if (!given || (!has_hook && !stored.empty())) return {};
    stores::positions wanted;
    for (const auto& each : given->items()) {
        const auto partition = each["partition"].dump();
        if (has_other_form(stored, partition)) return {};
        // What Connect has stored itself is at least as recent as the import.
        if (const auto found = stored.find(partition); found != stored.end()) {
            wanted[partition] = found->second;
        } else if (each["offset"].is_object()) {
            wanted[partition] = each["offset"].dump();
        }
    }
    if (wanted.empty() || !has_hook) return wanted;
    auto translated = translate_positions(setup, stored, WEIR_OFFSETS_SHOW, {});
    if (translated && !translated->empty()) return {};
    if (translated) translated = translate_positions(setup, stored, WEIR_OFFSETS_ALTER, wanted);
    if (!translated) return refused_start(translated.error());
    base::log_info("{}: has no stored position, and begins at start_offsets: {}", task_name(setup),
                   wanted.begin()->second);
    return std::move(*translated);
}

}  // namespace

std::expected<stores::positions, call_end> translate_positions(const task_setup& setup,
                                                               const stores::positions& stored,
                                                               weir_offsets_action action,
                                                               const stores::positions& wanted) {
    hook_output out;
    const auto stored_views = abi_positions(stored);
    const auto wanted_views = abi_positions(wanted);
    const auto call = call_offsets(setup, {.size = sizeof(weir_offsets_request),
                                           .action = action,
                                           .stored = stored_views.data(),
                                           .stored_count = stored_views.size(),
                                           .wanted = wanted_views.data(),
                                           .wanted_count = wanted_views.size(),
                                           .context = &out,
                                           .put = hook_output::put});
    if (!call.is_ok()) return std::unexpected(call);
    if (out.is_valid) return std::move(out.positions);
    return std::unexpected(
        call_end{WEIR_RETRY, "The connector returned a position that is not a JSON object"});
}

std::expected<stores::positions, run_end> start_positions(const task_setup& setup,
                                                          const stores::positions& stored) {
    if (setup.component->start_offsets.empty() || stored.contains(start_marker)) return {};
    auto out = first_positions(setup, stored);
    if (!out || (out->empty() && stored.empty())) return out;
    auto marker = base::json::value::object();
    if (!out->empty()) marker.set("ms", base::wall_ms());
    (*out)[start_marker] = marker.dump();
    return out;
}

std::int64_t takeover_time(const task_setup& setup, const stores::positions& stored) {
    const auto found = stored.find(start_marker);
    if (setup.component->start_offsets.empty() || found == stored.end()) return 0;
    const auto marker = base::json::value::parse(found->second);
    return marker ? (*marker)["ms"].integer().value_or(0) : 0;
}

std::expected<core::partition_offsets, run_end> group_starts(const task_setup& setup) {
    if (setup.component->start_offsets.empty()) return {};
    const auto listing = setup.topics->list([&] { return setup.control->is_ending(); });
    if (!listing) return std::unexpected(asked());
    if (listing->error) return std::unexpected(may_heal(offsets_problem(setup, *listing->error)));
    if (kafka::builtin::supports_admin(setup.options->client_settings)) {
        const auto is_used =
            kafka::builtin::admin(client_options_of(setup, "lag")).has_members(group_of(setup));
        if (!is_used) return std::unexpected(may_heal(offsets_problem(setup, is_used.error())));
        if (*is_used) {
            return std::unexpected(may_heal("waits until the group " + group_of(setup) +
                                            " has no members; stop the connector in Connect"));
        }
    }
    const auto committed = group_offsets_reader(*setup.options).read(setup, listing->topics);
    if (!committed) return std::unexpected(may_heal(offsets_problem(setup, committed.error())));
    core::partition_offsets out;
    for (const auto& each : *committed) {
        if (each.offset >= 0 && !core::has_origin_mark(each.metadata))
            out[{each.topic, each.partition}] = each.offset;
    }
    return out;
}

}  // namespace weir::connect::worker
