// Finds the reasons why rows of the signal table would not arrive.
#include "connectors/postgres/source/publication/findings.hpp"
#include "connectors/postgres/source/publication/publication_plan.hpp"

namespace weir::connectors::postgres {
namespace {

std::string signal_table_fault(const publication_settings& wanted, const server_survey& found) {
    if (found.signal_table.empty())
        return "does not exist; create it with the columns (id text PRIMARY KEY, type text, data "
               "text)";
    const auto& table = found.signal_table.front();
    if (table.kind != 'r' || table.is_leaf || !table.logged)
        return "must be neither partitioned nor UNLOGGED";
    if (table.of.columns.size() < 3) return "must begin with the three columns id, type and data";
    if (found.server.version < 140000 || found.server.in_recovery)
        return "cannot start snapshots, which require a primary with Postgres 14 or newer";
    const auto& publication = found.publication;
    if (table.published_since != 0) return {};
    if (!publication && wanted.mode == publication_mode::all_tables) return {};
    if (!has_identity(table)) return "is not published; give it a primary key";
    const bool will_be_added = wanted.mode == publication_mode::automatic && table.owned &&
                               (!publication || publication->owned);
    if (will_be_added) return {};
    return "is not published, so its signals are lost; a DBA must run: ALTER PUBLICATION " +
           connection::identifier(wanted.name) + " ADD TABLE " + sql_name(table.of);
}

}  // namespace

void judge_signals(const source_settings& settings, const server_survey& found, finding_list& out) {
    for (const auto& [option, reason] : settings.signals.warnings)
        out.warn(option, reason);
    if (settings.signals.table.empty()) return;
    if (const auto fault = signal_table_fault(settings.publication, found); !fault.empty())
        out.warn("signal.data.collection",
                 "the signal table " + settings.signals.table + " " + fault, run_effect::problem);
}

}  // namespace weir::connectors::postgres
