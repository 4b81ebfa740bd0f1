// What `weir check` finds for a sink: wrong options, and with --connect each grant, table and
// constraint that is in the way. It changes nothing in the target.
#include <algorithm>

#include "base/text/glob.hpp"
#include "connectors/postgres/database/confined_dsn.hpp"
#include "connectors/postgres/database/failure.hpp"
#include "connectors/postgres/sink/cautions.hpp"
#include "connectors/postgres/sink/evolution.hpp"
#include "connectors/postgres/sink/sink.hpp"
#include "connectors/postgres/verify/source_tables.hpp"

namespace weir::connectors::postgres {
namespace {

bool takes_any_text(const target_column& column) {
    const auto type = std::string_view(column.cast_type).substr(column.cast_type.rfind('.') + 1);
    return type == "text" || type == "citext" || type == "character varying" || type == "bpchar" ||
           type == "character";
}

class target_check {
  public:
    target_check(const sink_options& options, sql_session& session, sdk::problems& into)
        : options_(options), session_(session), into_(into) {}

    void check_server() {
        const auto server = session_.query_row(
            "SELECT current_setting('transaction_read_only')::bool AS is_read_only");
        if (server && server->is_true("is_read_only"))
            report("the target is read-only: connect to its primary");
        if (const auto state = check_state_rights(session_, options_.state_schema); !state)
            report(state.error().text);
    }

    void check_captured(sourced_tables& source) {
        const bool is_same =
            source.session && identity_of(*source.session) == identity_of(session_);
        for (const auto& each : source.tables) {
            const auto name = options_.target_of({each.topic, each.schema, each.name});
            topics_.push_back(each.topic);
            if (is_same && name == target_name{each.schema, each.name})
                report("the sink would write to " + name.text() +
                       ", the table that it reads; change dsn or table");
            table_outline outline{.is_exact = true, .key = each.key};
            for (const auto& column : each.columns) {
                outline.columns.push_back({.name = column.name,
                                           .type = column.type,
                                           .enum_name = column.category == 'E' ? column.type : ""});
                fields_.insert(fields_.end(), {column.name, each.topic + ":" + column.name});
            }
            outline.parents.emplace();
            for (const auto& parent : each.parents)
                outline.parents->push_back({.name = {}, .partitioning = parent.partitioning});
            const auto table = read_target_table(session_, name).value_or(std::nullopt);
            for (const auto& text : cautions_of(table ? &*table : nullptr, &outline, options_))
                report("warning: " + text);
            for (const auto& text : excluded_keys_of(outline, options_, each.topic))
                report("warning: " + text);
            for (const auto& column : each.columns) {
                const bool is_unique = table && table->index_for({column.name}) != nullptr;
                if (!column.shown.empty() && is_unique &&
                    std::ranges::count(each.key, column.name) == 0)
                    report("warning: column " + column.name + " of table " + name.text() +
                           " is unique, but masked or truncated values are not; use columns.hash");
            }
            check_uncopied(source, each, table ? &*table : nullptr);
            outline = as_configured(std::move(outline), options_, each.topic);
            check_table(name, &outline);
        }
        if (!source.session) return;
        prefixes_.push_back(source.settings.events.prefix + ".");
        const auto& events = source.settings.events;
        if (!source.tables.empty() && events.skipped.contains('t') && options_.truncates &&
            events.format != event_format::exact && options_.inserts != insert_mode::insert)
            report("warning: source " + source.settings.component +
                   " skips TRUNCATE, so the copy keeps those rows; set skipped.operations = "
                   "\"none\" or format = \"exact\" there");
    }

    void check_uncopied(const sourced_tables& source, const sourced_table& from,
                        const target_table* table) {
        const auto described = [&](const typed_column& column) {
            return "column " + column.name + " of table " + from.schema + "." + from.name;
        };
        const bool is_exact = source.settings.events.format == event_format::exact;
        for (const auto& each : from.columns) {
            const auto name = options_.stored_name(each.name);
            const auto index = table != nullptr ? table->index_of(name) : std::nullopt;
            if (each.is_hidden && index && !takes_any_text(table->columns[*index]) &&
                options_.writes(from.topic, each.name))
                report(described(each) + " is hidden, so its values are text; run: ALTER TABLE " +
                       table->name.quoted() + " ALTER COLUMN " + table->columns[*index].quoted +
                       " TYPE text;");
        }
        for (const auto& each : from.generated) {
            if (is_exact && options_.mirrors()) continue;
            if (table != nullptr && table->index_of(options_.stored_name(each.name))) continue;
            if (options_.writes(from.topic, each.name))
                report(
                    "warning: the generated " + described(each) +
                    " is not copied; add it to the target, or set schema.evolution = \"mirror\"");
        }
        if (is_exact || from.parents.empty() || !options_.names_parents()) return;
        const auto& parent = from.parents.front();
        const auto name = options_.target_of({"", parent.schema, parent.table});
        if (!parent.partitioning.empty() &&
            !read_target_table(session_, name).value_or(std::nullopt))
            report("warning: the target lacks the partitioned table " + name.text() +
                   ", and gets only its partitions; create it, or set format = \"exact\"");
    }

    // The columns of other topics are not known before their records are read.
    void check_other(const std::string& topic) {
        const bool is_pattern = topic.find_first_of("*?^") != topic.npos;
        const auto is_matched = [&](const auto& each) { return base::glob_matches(topic, each); };
        if (std::ranges::any_of(topics_, is_matched)) return;
        const auto has_prefix = [&](const auto& each) { return topic.starts_with(each); };
        if ((!is_pattern || !topics_.empty()) && std::ranges::any_of(prefixes_, has_prefix))
            into_.warn("from", topic +
                                   " has the prefix of a source, but is the topic of no table "
                                   "that it captures");
        if (is_pattern && !topics_.empty()) return;
        knows_all_fields_ = false;
        const auto name = options_.target_of({topic});
        if (!is_pattern || name == options_.table) check_table(name, nullptr);
    }

    void check_fields() {
        if (topics_.empty() || !knows_all_fields_) return;
        const bool includes = !options_.included.empty();
        for (const auto& each : includes ? options_.included : options_.excluded) {
            if (std::ranges::count(fields_, each) == 0)
                into_.add(includes ? "field.include.list" : "field.exclude.list",
                          each + " matches no captured column");
        }
    }

  private:
    static std::string identity_of(sql_session& on) {
        const auto found =
            on.query_row("SELECT current_database() || pg_postmaster_start_time() AS identity");
        return found ? found->string("identity") : std::to_string(on.process());
    }

    void report(const std::string& reason) {
        if (reason.empty() || std::ranges::count(reported_, reason) > 0) return;
        reported_.push_back(reason);
        into_.add("", reason);
    }

    void check_table(const target_name& name, const table_outline* outline) {
        if (const auto refusal = options_.refusal_of(name); !refusal.empty())
            return report(refusal);
        const auto found = read_target_table(session_, name);
        if (!found) return report(found.error().text);
        const auto* table = *found ? &**found : nullptr;
        const auto fallback = table == nullptr ? with_record_columns({}) : table_outline();
        const auto plan =
            plan_evolution({name, table, nullptr, outline != nullptr ? *outline : fallback,
                            options_.evolution, &outline_column::type});
        // The topic may hold change events, which name other tables.
        if (outline == nullptr && options_.table.text().contains("{table}") &&
            !plan.obstacle.empty())
            return into_.warn("", "unless its topic has change events, " + plan.obstacle);
        report(plan.obstacle);
        if (table == nullptr) {
            const auto may = check_schema_right(session_, name.schema, schema_right::create);
            if (!may && !plan.steps.empty()) report(may.error().text);
            return;
        }
        if (!plan.steps.empty() && !table->is_owned) report(ownership_obstacle(*table));
        for (const auto& each : table->obstacles(
                 {outline != nullptr ? outline->key : options_.key_fields, outline != nullptr},
                 options_))
            report(each);
        if (outline != nullptr) check_columns(*table, *outline);
    }

    void check_columns(const target_table& table, const table_outline& outline) {
        if (!options_.skips_triggers && !table.strict_foreign_keys.empty())
            report(table.foreign_key_obstacle(table.strict_foreign_keys));
        const auto filled = options_.fills_record_columns ? with_record_columns(outline) : outline;
        for (const auto& each : table.columns) {
            if (!each.can_move_sequence && outline.find(each.name) != nullptr)
                report(table.sequence_obstacle(each));
            if (each.is_required && !each.has_default && filled.find(each.name) == nullptr &&
                options_.inserts != insert_mode::update)
                report("column " + each.name + " of table " + table.name.text() +
                       " is NOT NULL, but the records lack it; run: ALTER TABLE " +
                       table.name.quoted() + " ALTER COLUMN " + each.quoted + " DROP NOT NULL;");
        }
    }

    const sink_options& options_;
    sql_session& session_;
    sdk::problems& into_;
    std::vector<std::string> reported_;
    std::vector<std::string> topics_;    // of captured tables
    std::vector<std::string> prefixes_;  // of their sources' topics
    std::vector<std::string> fields_;
    bool knows_all_fields_ = true;
};

bool cannot_mirror(const sink_options& options, const sdk::settings& source) {
    return options.mirrors() && source.text("format") != "exact";
}

std::string mirror_problem(const sdk::settings& source) {
    return R"("mirror" needs format = "exact" in source )" + source.component();
}

void reach_target(const sdk::settings& given, const sink_options& options, sdk::problems& into) {
    const auto* address = given.has("dsn") ? "dsn" : "connection.url";
    if (const auto login = sql_session::open(options.connection); !login) {
        const auto reason = "cannot connect to the target: " + explain(login.error());
        return into.add(address, login_problem(login.error(), reason));
    }
    auto plain = options;
    plain.skips_triggers = false;
    const auto session = open_target(plain);
    if (!session) return into.add(address, session.error().text);
    if (options.skips_triggers) {
        if (const auto replica = open_target(options); !replica)
            into.add("triggers", replica.error().text);
    }
    auto resolved = options;
    (void)find_default_schema(**session, resolved);
    target_check check(resolved, **session, into);
    check.check_server();
    for (const auto& each : given.sources()) {
        // The source's own check reports an error.
        auto tables = read_source_tables({.source = each, .sink = given});
        if (tables && !tables->tables.empty() && cannot_mirror(options, each))
            into.add("schema.evolution", mirror_problem(each));
        if (tables && each.text("format") != "flat") check.check_captured(*tables);
    }
    for (const auto& each : given.inputs())
        check.check_other(each);
    check.check_fields();
}

}  // namespace

void postgres_sink::check(const sdk::settings& given, bool reach, sdk::problems& into) {
    const auto options = read_sink_options(given);
    for (const auto& [option, reason] : options.errors)
        into.add(option, reason);
    if (!options.errors.empty()) return;
    const auto& server = options.connection;
    if (const auto why = dsn_refusal(server.dsn, server.limits); !why.empty())
        return into.add(given.has("dsn") ? "dsn" : "connection.url", why);
    const bool has_events = std::ranges::any_of(given.sources(), [&](const sdk::settings& each) {
        return each.text("format") != "flat" && may_read_source({.source = each, .sink = given});
    });
    if (has_events && given.task_count() > 1) into.add("tasks", "change events require tasks = 1");
    if (has_events && given.tolerates_bad_records())
        into.warn("dlq",
                  "with dlq or tolerance, a rejected change is skipped, and the copy is then no "
                  "longer consistent");
    if (reach) return reach_target(given, options, into);
    for (const auto& each : given.sources()) {
        if (cannot_mirror(options, each) && may_read_source({.source = each, .sink = given}))
            into.warn("schema.evolution", mirror_problem(each));
    }
    if (const auto problem = dsn_problem(options.connection.dsn)) into.warn("dsn", *problem);
}

}  // namespace weir::connectors::postgres
