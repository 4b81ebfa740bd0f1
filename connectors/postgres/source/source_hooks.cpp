// Handles the slot and the publication when a source is reconfigured or removed.
#include <algorithm>

#include "connectors/postgres/source/publication/publication_plan.hpp"
#include "connectors/postgres/source/slot/statements.hpp"
#include "connectors/postgres/source/source.hpp"

namespace weir::connectors::postgres {
namespace {

source_settings settings_from(const sdk::settings& given) {
    return read_settings(given, [](std::string_view, const std::string&) {});
}

std::string by_hand(const source_settings& settings) {
    auto out = drop_slot_statement(settings.slot.name) + ";";
    if (settings.publication.mode != publication_mode::existing)
        out += " DROP PUBLICATION " + connection::identifier(settings.publication.name) + ";";
    return out;
}

// Made by Weir, and without tables that another source may have added.
bool is_this_sources_alone(const source_settings& settings, const publication_facts& found) {
    return is_ours(settings.publication, found) &&
           std::ranges::all_of(found.tables, [&](const auto& each) {
               return settings.tables.captures(each.schema, each.name);
           });
}

void drop_publication(const sdk::host& host, const source_settings& settings, sql_session& on) {
    const auto& name = settings.publication.name;
    if (settings.publication.mode == publication_mode::existing) return;
    const auto found = read_publication(on, name);
    if (found && !*found) return;
    const auto statement = "DROP PUBLICATION " + connection::identifier(name);
    if (found && !is_this_sources_alone(settings, **found))
        return host.warn(
            "publication " + name +
            " was kept because other consumers may use it. If it is unused, run: " + statement);
    const auto gone = found ? on.execute(statement) : std::unexpected(found.error());
    if (!gone) host.warn("publication " + name + " could not be dropped: " + gone.error().text);
}

}  // namespace

sdk::outcome postgres_source::updated(const sdk::host& host, const sdk::settings& before,
                                      const sdk::settings& now) {
    const auto was = settings_from(before);
    const auto is = settings_from(now);
    if (was.slot.name != is.slot.name || was.dsn != is.dsn)
        host.warn(
            "the slot of the previous configuration still exists and retains WAL; if it is no "
            "longer needed, run: " +
            by_hand(was));
    return sdk::ok();
}

sdk::outcome postgres_source::deleted(const sdk::host& host, const sdk::settings& before) {
    const auto settings = settings_from(before);
    if (!settings.slot.drop_on_delete) {
        host.warn("replication slot " + settings.slot.name +
                  " was kept and still retains WAL, because slot.drop_on_delete is not set. To "
                  "drop it, run: " +
                  by_hand(settings));
        return sdk::ok();
    }
    auto session = sql_session::open(server_of(settings, {}));
    if (!session) return sdk::retry("cannot drop the slot: " + session.error().text);
    const auto dropped = drop_slot(**session, settings.slot.name);
    if (!dropped && dropped.error().sqlstate != "42704")  // it is gone already
        return sdk::retry("cannot drop the slot: " + dropped.error().text);
    drop_publication(host, settings, **session);
    host.info("dropped replication slot " + settings.slot.name);
    return sdk::ok();
}

}  // namespace weir::connectors::postgres
