// findings: what is wrong with the server, the captured tables, their publication and the names in
// the options, with what to do about it. `weir check --connect` and a running source both report
// the result of judge(). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/database/definition_stamp.hpp"
#include "connectors/postgres/database/used_types.hpp"
#include "connectors/postgres/source/options.hpp"

namespace weir::connectors::postgres {

inline constexpr std::int32_t oldest_version = 130000;

struct server_survey {
    server_facts server;
    user_rights rights;
    std::vector<slot_facts> slots;
    std::optional<publication_facts> publication;
    published_list listed;                  // all tables of the database
    definition_stamp stamp;                 // not newer than `tables`
    std::vector<table_facts> tables;        // that are captured
    std::vector<table_facts> signal_table;  // empty if there is none
    money_locale money;
    std::set<oid> types_unlike_debezium;  // read only for a takeover
};

// What a running source does about a finding.
enum class run_effect : std::uint8_t {
    none,  // the slot's verdict covers it, and knows the stored position
    warning,
    problem,     // shown in the status for as long as it lasts
    hold_first,  // a problem; a source that has delivered nothing yet waits
    wait,
};

struct finding {
    bool is_warning = false;  // in `weir check`
    std::string option;
    std::string reason;
    run_effect in_run = run_effect::warning;

    std::string text() const { return option.empty() ? reason : option + ": " + reason; }
};

std::vector<finding> judge(const source_settings& settings, const server_survey& found);

// The parts of judge().
struct finding_list {
    std::vector<finding> all;

    void error(std::string option, std::string reason, run_effect in_run = run_effect::warning) {
        all.push_back({false, std::move(option), std::move(reason), in_run});
    }
    void warn(std::string option, std::string reason, run_effect in_run = run_effect::warning) {
        all.push_back({true, std::move(option), std::move(reason), in_run});
    }
};
void judge_server(const source_settings& settings, const server_survey& found, finding_list& out);
void judge_signals(const source_settings& settings, const server_survey& found, finding_list& out);
void judge_names(const source_settings& settings, const server_survey& found, finding_list& out);

// Why the user cannot read the table's rows, with the statement that allows it.
std::string why_unreadable(const table_facts& table, const std::string& user);

// A table can be read if all of its columns can that events have.
void settle_rights(const source_settings& settings, std::vector<table_facts>& tables);

}  // namespace weir::connectors::postgres
