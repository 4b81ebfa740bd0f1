#include "connectors/postgres/source/removal.hpp"

#include <algorithm>

#include "base/text/lists.hpp"
#include "connectors/postgres/source/publication/publication_plan.hpp"
#include "connectors/postgres/source/slot/verdict.hpp"

namespace weir::connectors::postgres {
namespace {

std::string why_publication_stays(const source_settings& settings, const publication_facts& found) {
    const auto is_captured = [&](const auto& each) {
        return settings.tables.captures(each.schema, each.name);
    };
    if (!is_ours(settings.publication, found) || !std::ranges::all_of(found.tables, is_captured))
        return "other consumers may use it";
    const auto others = other_slots(settings.publication, found);
    if (others.empty()) return {};
    return "other consumers may use it, through the slots " + base::join(others, ", ");
}

}  // namespace

database_result<removal_verdict> judge_removal(sql_session& on, const source_settings& settings,
                                               const stored_position* stored) {
    const auto server = read_server_facts(on);
    if (!server) return std::unexpected(server.error());
    const auto slot = read_slot(on, settings.slot.name);
    if (!slot) return std::unexpected(slot.error());
    const auto publication = read_publication(on, settings.publication.name);
    if (!publication) return std::unexpected(publication.error());
    removal_verdict out;
    out.slot = *slot;
    if (!settings.slot.drop_on_delete) {
        out.keeps_slot = "slot.drop_on_delete is not set";
    } else if (*slot && stored != nullptr) {
        out.keeps_slot = why_not_own(*stored, *server, **slot);
    }
    out.has_publication = *publication && settings.publication.mode != publication_mode::existing;
    if (!out.has_publication) return out;
    out.keeps_publication =
        out.keeps_slot.empty() ? why_publication_stays(settings, **publication) : out.keeps_slot;
    return out;
}

std::string drop_publication_statement(const source_settings& settings) {
    return "DROP PUBLICATION " + connection::identifier(settings.publication.name);
}

}  // namespace weir::connectors::postgres
