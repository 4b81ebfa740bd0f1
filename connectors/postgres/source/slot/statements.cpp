#include "connectors/postgres/source/slot/statements.hpp"

#include <algorithm>

namespace weir::connectors::postgres {

std::string create_slot(const slot_settings& slot, std::int32_t server_version, bool exported) {
    auto out =
        "CREATE_REPLICATION_SLOT " + connection::identifier(slot.name) + " LOGICAL pgoutput ";
    if (server_version < 150000) return out + (exported ? "EXPORT_SNAPSHOT" : "NOEXPORT_SNAPSHOT");
    out += exported ? "(SNAPSHOT 'export'" : "(SNAPSHOT 'nothing'";
    if (slot.failover && server_version >= 170000) out += ", FAILOVER";
    return out + ")";
}

std::string create_slot_for_reading(std::string_view name, std::int32_t server_version) {
    return "CREATE_REPLICATION_SLOT " + connection::identifier(name) +
           " TEMPORARY LOGICAL pgoutput " +
           (server_version < 150000 ? "EXPORT_SNAPSHOT" : "(SNAPSHOT 'export')");
}

std::string drop_slot_statement(std::string_view name) {
    return "SELECT pg_drop_replication_slot(" + connection::literal(name) + ")";
}

std::string start_replication(const source_settings& settings, std::int32_t server_version,
                              std::string_view publication, lsn from) {
    std::vector<std::pair<std::string, std::string>> parameters = {
        {"proto_version", server_version >= 160000   ? "4"
                          : server_version >= 150000 ? "3"
                          : server_version >= 140000 ? "2"
                                                     : "1"},
        {"publication_names", connection::identifier(publication)}};
    if (server_version >= 140000) {
        parameters.emplace_back("streaming", "on");
        parameters.emplace_back("messages", "true");
    }
    for (const auto& [name, value] : settings.slot.parameters) {
        const auto known =
            std::ranges::find(parameters, name, [](auto& each) { return each.first; });
        if (known == parameters.end()) {
            parameters.emplace_back(name, value);
        } else {
            known->second = value;
        }
    }
    std::string out = "START_REPLICATION SLOT " + connection::identifier(settings.slot.name) +
                      " LOGICAL " + to_text(from) + " (";
    for (std::size_t index = 0; index < parameters.size(); ++index) {
        const auto& [name, value] = parameters[index];
        out += (index > 0 ? ", " : "") + connection::identifier(name) + " " +
               connection::literal(value);
    }
    return out + ")";
}

}  // namespace weir::connectors::postgres
