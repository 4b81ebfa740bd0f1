#include "connect/herder/offsets/offsets.hpp"

#include <fmt/format.h>

#include "connect/herder/offsets/sink_offsets.hpp"
#include "connect/herder/offsets/source_offsets.hpp"
#include "connect/stores/owner_store.hpp"
#include "connect/worker/task/state_owner.hpp"

namespace weir::connect::offsets {
namespace {

bool is_source(const target& of) {
    return of.component->kind == pipeline::component_kind::source;
}

// Without its hook, a connector may keep offsets that the worker knows nothing of.
bool is_change_complete(const target& of) {
    if (of.connector == nullptr) return true;
    return is_source(of) ? worker::source_table(*of.connector).offsets != nullptr
                         : worker::sink_table(*of.connector).set_offsets != nullptr;
}

// A user takes over the positions of another group's source by sending them back unchanged.
result<void> take_over_by_request(const access& to, const base::json::value& request,
                                  failure refusal) {
    const auto wanted = parse_positions(request);
    const auto stored = read_source(to);
    if (!wanted || !stored || with_stored_keys(*wanted, *stored) != *stored)
        return std::unexpected(std::move(refusal));
    const auto& setup = to.setup();
    auto& owners = *setup.options->owners;
    const auto taken = owners.take_over(worker::owner_keys(setup.component));
    // Without the rights for the owners, the positions alone name the group.
    if (!taken && owners.problem().empty())
        return cluster_failure("take over the offsets", taken.error());
    return {};
}

// A null request resets.
result<std::string> change(const target& of, const base::json::value* request) {
    const access to(of);
    auto owned = check_owner(of);
    if (!owned && owned.error().code == errc::foreign && is_source(of) && request != nullptr)
        owned = take_over_by_request(to, *request, owned.error());
    if (!owned) return std::unexpected(owned.error());
    result<std::string> note;
    if (is_source(of)) {
        const auto wanted = request != nullptr ? parse_positions(*request) : position_map();
        if (!wanted) return std::unexpected(wanted.error());
        if (auto done = change_source(to, *wanted); !done) return std::unexpected(done.error());
    } else {
        auto wanted = request != nullptr ? parse_group_offsets(*request) : offset_list();
        if (!wanted) return std::unexpected(wanted.error());
        note = change_sink(to, std::move(*wanted));
        if (!note) return note;
    }
    auto message = fmt::format("The offsets for this connector have been {} successfully",
                               request != nullptr ? "altered" : "reset");
    if (!is_change_complete(of))
        message += ". If the connector also keeps offsets in another system, change them there too";
    return note->empty() ? message : message + ". " + *note;
}

}  // namespace

result<void> check_owner(const target& of) {
    const auto claimed = worker::claim_state(access(of).setup());
    if (claimed) return {};
    const bool may_heal = claimed.error().how == worker::core::end_kind::may_heal;
    return std::unexpected(
        failure{may_heal ? errc::unavailable : errc::foreign, claimed.error().reason});
}

result<base::json::value> read(const target& of) {
    const access to(of);
    if (is_source(of)) {
        const auto positions = read_source(to);
        if (!positions) return std::unexpected(positions.error());
        return positions_json(*positions);
    }
    const auto offsets = read_sink(to);
    if (!offsets) return std::unexpected(offsets.error());
    return group_offsets_json(*offsets);
}

result<std::string> alter(const target& of, const base::json::value& request) {
    return change(of, &request);
}

result<std::string> reset(const target& of) {
    return change(of, nullptr);
}

}  // namespace weir::connect::offsets
