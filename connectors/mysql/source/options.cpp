#include "connectors/mysql/source/options.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include "base/json/value.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/cdc/rules/hashing.hpp"
#include "connect/sdk/avro_output.hpp"
#include "connect/sdk/confinement.hpp"
#include "connectors/mysql/server/catalog.hpp"
#include "connectors/mysql/source/option_table.hpp"

namespace weir::connectors::mysql {
namespace {

// The first matching rule of a kind applies, so the shortest truncation must come first.
void order_truncations(cdc::column_rules& rules) {
    std::multimap<std::uint32_t, cdc::column_rules::rule> ordered;
    for (auto& each : rules.changes) {
        const bool truncates = each.change.is == cdc::column_change::kind::truncate;
        const auto length = truncates ? each.change.characters : 0;
        ordered.emplace(length, std::move(each));
    }
    rules.changes.clear();
    for (auto& [length, rule] : ordered)
        rules.changes.push_back(std::move(rule));
}

constexpr std::size_t name_size_max = 64;

// The tables of gh-ost, pt-online-schema-change and LHM.
bool is_helper_table(std::string_view name) {
    if (name.starts_with("lhmn_") || name.starts_with("lhma_")) return true;
    // pt-online-schema-change cuts its names to the greatest length, and so loses their ends.
    if (name.starts_with('_') && name.size() == name_size_max) return true;
    return name.size() > 5 && name.starts_with('_') &&
           std::ranges::any_of(std::array{"_gho", "_ghc", "_ghk", "_del", "_new", "_old"},
                               [&](auto end) { return name.ends_with(end); });
}

// The name of a helper table without what the tools add: a prefix, a suffix, and perhaps a time.
std::vector<std::string> possible_originals(std::string_view name) {
    constexpr std::string_view digits = "0123456789_";
    if (!is_helper_table(name)) return {};
    std::vector<std::string> out;
    if (!name.starts_with('_')) {
        const auto time_end = name.find_first_not_of(digits, name.find('_'));
        for (auto at = name.find('_'); at < time_end; at = name.find('_', at + 1))
            out.emplace_back(name.substr(at + 1));
        return out;
    }
    for (name = name.substr(0, name.rfind('_')); name.starts_with('_');) {
        name.remove_prefix(1);
        out.emplace_back(name);
        const auto last = name.rfind('_');
        if (last != name.npos && name.find_first_not_of(digits, last) == name.npos)
            out.emplace_back(name.substr(0, last));
    }
    return out;
}

class settings_reader : cdc::option_reader {
  public:
    using option_reader::option_reader;

    source_settings read() {
        out_.component = from_.component();
        out_.data_dir = from_.data_dir();
        for (const auto& each : refused_options()) {
            if (from_.has(each.name))
                wrong(each.name, "is not supported: " + std::string(each.instead));
        }
        connection();
        default_schema_ = out_.login.database.empty() ? "*" : out_.login.database;
        // MySQL ignores the case of a column's name, and MODIFY can change it without a rename.
        column_globs_ = language::glob_ignoring_case;
        hides_in_all_schemas_ = true;
        tables();
        snapshot();
        events();
        signals();
        out_.server_id = static_cast<std::uint32_t>(from_.integer("database.server.id"));
        gaps();
        out_.rereads_cascades = from_.text("on_cascade") == "reread";
        if (out_.rereads_cascades && out_.events.format == cdc::event_format::flat)
            wrong("on_cascade", "reread needs truncate events, which format = \"flat\" lacks");
        out_.reports_locked_writes = from_.text("on_locked_write") == "warn";
        order_truncations(out_.events.columns);
        for (const auto& each : out_.events.keys) {
            if (!each.flaw.empty()) wrong("message.key.columns", each.flaw);
        }
        out_.accepts_differences = from_.text("on_difference") == "accept";
        out_.heartbeat = from_.duration("heartbeat.interval.ms");
        out_.transaction_memory_bytes =
            static_cast<std::uint64_t>(from_.integer("transaction.memory"));
        out_.batch_records_max = static_cast<std::size_t>(from_.integer("max.batch.size"));
        return std::move(out_);
    }

  private:
    void connection() {
        auto& to = out_.login;
        for (const auto* each :
             {"database.hostname", "database.port", "database.user", "database.ssl.mode"})
            both("dsn", each, false);
        if (from_.has("dsn")) {
            const auto parsed = parse_dsn(from_.text("dsn"));
            if (!parsed) return wrong("dsn", parsed.error());
            to = *parsed;
            both("dsn", "database.password", to.password.empty());
        } else if (!from_.has("database.hostname") || !from_.has("database.user")) {
            return wrong("dsn",
                         "is required: set it to \"mysql://USER:PASSWORD@HOST/DATABASE\", or use "
                         "database.hostname, database.user and database.password");
        } else {
            to.hosts = {{from_.text("database.hostname")}};
            if (from_.has("database.port"))
                to.hosts[0].port = static_cast<std::uint16_t>(from_.integer("database.port"));
            to.user = from_.text("database.user");
        }
        if (from_.has("database.password")) to.password = from_.text("database.password");
        if (from_.has("database.ssl.mode")) {
            const auto mode = parse_tls_mode(from_.text("database.ssl.mode"));
            if (!mode) wrong("database.ssl.mode", mode.error());
            to.tls = mode.value_or(to.tls);
        }
        tls_files();
    }

    void tls_files() {
        const auto& to = out_.login;
        if (to.tls == tls_mode::verify_ca && to.authority_file.empty())
            wrong("dsn",
                  "ssl-mode verify_ca needs the parameter ssl-ca in dsn: a PEM file of the "
                  "authority");
        if (to.certificate_file.empty() != to.key_file.empty())
            wrong("dsn", "needs both ssl-cert and ssl-key, or neither");
        const auto limits = sdk::confinement::of(from_);
        for (const auto* file : {&to.authority_file, &to.certificate_file, &to.key_file}) {
            if (file->empty()) continue;
            const auto refusal = file == &to.authority_file ? limits.authority_refusal(*file)
                                                            : limits.path_refusal(*file);
            if (!refusal.empty()) wrong("dsn", refusal);
        }
    }

    void tables() {
        auto& to = out_.tables;
        read_table_globs(to, language::dotted_glob);
        add_tables("database.include.list", {.of_schema = true}, to);
        add_tables("database.exclude.list", {.of_schema = true, .exclude = true}, to);
        read_table_lists(to);
        if (!std::ranges::all_of(to.entries(), &cdc::table_filter::entry::exclude)) return;
        if (auto own = pattern("dsn", default_schema_ + ".*", language::dotted_glob))
            to.add({std::move(*own)});
    }

    void snapshot() {
        using enum snapshot_mode;
        auto& to = out_.snapshot;
        static constexpr std::array<std::pair<std::string_view, snapshot_mode>, 6> modes = {
            {{"always", always},
             {"never", never},
             {"no_data", never},
             {"schema_only", never},
             {"initial_only", initial_only},
             {"when_needed", when_needed}}};
        to.mode = cdc::word_of(from_.text("snapshot.mode"), modes, initial);
        constexpr std::int64_t chunk_rows_default = 100'000;
        both("snapshot.chunk_rows", "incremental.snapshot.chunk.size",
             from_.integer("snapshot.chunk_rows") == chunk_rows_default);
        const bool has_theirs = from_.has("incremental.snapshot.chunk.size");
        to.chunk_rows = static_cast<std::uint64_t>(
            from_.integer(has_theirs ? "incremental.snapshot.chunk.size" : "snapshot.chunk_rows"));
        to.repairs = from_.boolean("snapshot.repair");
        add_tables("snapshot.include.collection.list", {}, to.only);
        to.filters = from_.map("snapshot.filter");
        for (auto& [name, sql] : to.filters) {
            if (!name.contains('.')) name.insert(0, out_.login.database + ".");
            if (std::ranges::count(std::views::keys(to.filters), name) > 1)
                wrong("snapshot.filter", name + " has two filters; join them with AND or OR");
        }
    }

    void signals() {
        out_.signals = cdc::read_signal_settings(from_, out_.login.database, problem_);
        std::erase(out_.signals.table, '`');
        if (out_.signals.table.starts_with('.'))
            wrong("signal.data.collection", "must be DATABASE.TABLE, because dsn has no database");
    }

    void gaps() {
        out_.on_gap = read_gap_action();
        if (out_.snapshot.mode != snapshot_mode::when_needed) return;
        if (from_.has("on_gap") && out_.on_gap != cdc::gap_action::resnapshot)
            wrong("on_gap",
                  "contradicts snapshot.mode = \"when_needed\", which reads the tables again after "
                  "a gap; remove one of them");
        out_.on_gap = cdc::gap_action::resnapshot;
    }

    void steps() {
        out_.key_form = from_.text(sdk::key_converter_setting);
        out_.keys_have_schema =
            out_.key_form == "json_schema" || from_.boolean(sdk::avro_keys_setting);
        out_.is_unordered = from_.has(sdk::unordered_setting);
        out_.has_numeric_keys = from_.has(sdk::key_decimals_setting);
        out_.row_form = from_.text(sdk::key_steps_setting);
        const auto all = base::json::value::parse(out_.row_form).value_or(base::json::value());
        for (const auto& each : all.items()) {
            const bool lacks_deletes =
                each["deletes"].is_true() || each["rewrites"].is_true() ||
                (each["needs_tombstones"].is_true() && !out_.events.tombstones);
            out_.has_key_steps |= !each["key"].is_null();
            if (!each["key"].is_null() || !each["field"].is_null() || lacks_deletes)
                out_.key_form += each.dump();
        }
    }

    void events() {
        auto& to = out_.events;
        read_events(to);
        // For connect/cdc, the database is the schema.
        constexpr std::string_view database = "{database}";
        for (auto at = to.topic.find(database); at != std::string::npos;
             at = to.topic.find(database))
            to.topic.replace(at, database.size(), "{schema}");
        if (const auto flaw = topic_pattern_flaw(to); !flaw.empty()) wrong("topic", flaw);
        read_value_modes(to.values);
        out_.has_precise_unsigned = from_.text("bigint.unsigned.handling.mode") == "precise";
        steps();
        out_.distinct_keys = read_column_rules(to).value_or(true);
        to.keeps_short_keys = true;
        for (auto& each : to.columns.changes)
            each.change.is_whole = each.pattern.option() == "columns.hash";
        if (from_.text("format") != "exact") return;
        const std::pair<std::string_view, bool> changed[] = {
            {"decimal.handling.mode", to.values.decimal != cdc::decimal_mode::precise},
            {"time.precision.mode", to.values.time != cdc::time_mode::adaptive_microseconds},
            {"binary.handling.mode", to.values.binary != cdc::binary_mode::bytes}};
        for (const auto& [option, is_changed] : changed) {
            if (is_changed) wrong(option, "has no effect with format = \"exact\"; remove it");
        }
        to.format = cdc::event_format::exact;
        std::erase(to.skipped, 't');
    }

    source_settings out_;
};

}  // namespace

std::string snapshot_settings::filter_of(const table_name& name) const {
    const auto found =
        std::ranges::find(filters, name.text(), &std::pair<std::string, std::string>::first);
    return found == filters.end() ? "" : found->second;
}

std::string snapshot_settings::filter_digest(const table_name& name) const {
    const auto filter = filter_of(name);
    return filter.empty() ? "" : cdc::short_digest(filter);
}

bool source_settings::captures(const table_name& name) const {
    if (is_system_database(name.database) || !tables.selects(name.database, name.table))
        return false;
    return !is_helper_table(name.table) ||
           std::ranges::any_of(tables.entries(), [&](const auto& each) {
               return !each.exclude && each.pattern.text().contains(name.table) &&
                      each.matches(name.database, name.table);
           });
}

bool source_settings::excludes_rows_of(const table_name& name) const {
    auto names = possible_originals(name.table);
    names.push_back(name.table);
    // A tool may have cut the original's name off, and with it what an exclusion matches.
    const bool may_be_cut = is_helper_table(name.table) && name.table.size() >= name_size_max;
    return std::ranges::any_of(tables.entries(), [&](const auto& each) {
        const auto matches = [&](const auto& table) { return each.matches(name.database, table); };
        return each.exclude && (may_be_cut || std::ranges::any_of(names, matches));
    });
}

source_settings read_settings(const sdk::settings& from, const cdc::settings_problem& problem) {
    return settings_reader(from, problem).read();
}

}  // namespace weir::connectors::mysql
