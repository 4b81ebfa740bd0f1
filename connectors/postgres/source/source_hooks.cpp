// Handles the slot and the publication when a source is reconfigured or removed.
#include "connect/sdk/host_settings.hpp"
#include "connectors/postgres/source/removal.hpp"
#include "connectors/postgres/source/slot/statements.hpp"
#include "connectors/postgres/source/source.hpp"

namespace weir::connectors::postgres {
namespace {

source_settings settings_from(const sdk::settings& given) {
    return read_settings(given, [](std::string_view, const std::string&) {});
}

std::string by_hand(const source_settings& settings) {
    auto out = drop_slot_statement(settings.slot.name) + ";";
    if (settings.publication.mode == publication_mode::existing) return out;
    // Debezium's connectors share dbz_publication by default.
    if (!settings.publication.is_named_by_slot)
        out += " then, only if no other slot or connector uses the publication:";
    return out + " " + drop_publication_statement(settings) + ";";
}

// Nothing if the host passes no positions, or they are unreadable.
std::optional<stored_position> positions_in(const sdk::settings& given) {
    if (!given.has(sdk::positions_setting)) return std::nullopt;
    stored_position out;
    for (const auto& [partition, offset] : given.map(sdk::positions_setting)) {
        if (!take_position(partition, offset, out)) return std::nullopt;
    }
    return out;
}

void drop_publication(const sdk::host& host, const source_settings& settings,
                      const removal_verdict& verdict, sql_session& on) {
    if (!verdict.has_publication) return;
    const auto name = "publication " + settings.publication.name;
    const auto statement = drop_publication_statement(settings);
    if (!verdict.keeps_publication.empty())
        return host.warn(name + " was kept because " + verdict.keeps_publication +
                         ". If it is unused, run: " + statement);
    const auto gone = on.execute(statement);
    if (!gone) host.warn(name + " could not be dropped: " + gone.error().text);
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
                  " was kept and still retains WAL, because slot.drop_on_delete is not set. If "
                  "no other program uses it, run: " +
                  by_hand(settings));
        return sdk::ok();
    }
    auto session = sql_session::open(server_of(settings, {}));
    if (!session) return sdk::retry("cannot drop the slot: " + session.error().text);
    const auto stored = positions_in(before);
    const auto verdict = judge_removal(**session, settings, stored ? &*stored : nullptr);
    if (!verdict) return sdk::retry("cannot drop the slot: " + verdict.error().text);
    if (!verdict->keeps_slot.empty()) {
        host.warn("replication slot " + settings.slot.name + " was kept, because " +
                  verdict->keeps_slot + ". If it is unused, run: " + by_hand(settings));
        return sdk::ok();
    }
    const auto dropped = drop_slot(**session, settings.slot.name);
    if (!dropped && dropped.error().sqlstate != "42704")  // it is gone already
        return sdk::retry("cannot drop the slot: " + dropped.error().text);
    drop_publication(host, settings, *verdict, **session);
    host.info("dropped replication slot " + settings.slot.name);
    return sdk::ok();
}

}  // namespace weir::connectors::postgres
