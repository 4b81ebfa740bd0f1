#include "connectors/postgres/source/options.hpp"

#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "connect/sdk/avro_output.hpp"
#include "connectors/postgres/database/dsn.hpp"
#include "connectors/postgres/source/option_table.hpp"

namespace weir::connectors::postgres {
namespace {

using language = name_pattern::language;

std::optional<std::uint32_t> number_of(std::string_view text) {
    const auto number = base::parse_number<std::uint32_t>(text);
    return number && *number <= 1'000'000 ? number : std::nullopt;
}

// A value of libpq's connection string.
template <class Value, std::size_t size>
Value word_of(const std::string& word,
              const std::array<std::pair<std::string_view, Value>, size>& all, Value initial) {
    for (const auto& [name, value] : all) {
        if (name == word) return value;
    }
    return initial;
}

// Between `before` and `after`; nothing when the text has another form.
std::optional<std::string_view> between(std::string_view text, std::string_view before,
                                        std::string_view after) {
    if (!text.starts_with(before)) return std::nullopt;
    text.remove_prefix(before.size());
    const auto end = text.rfind(after);
    if (end == text.npos || end + after.size() != text.size()) return std::nullopt;
    return text.substr(0, end);
}

class settings_reader {
  public:
    settings_reader(const sdk::settings& from, const settings_problem& problem)
        : from_(from), problem_(problem) {}

    source_settings read() {
        out_.component = from_.component();
        out_.data_dir = from_.data_dir();
        out_.limits = sdk::confinement::of(from_);
        refuse();
        connection();
        tables();
        slot();
        publication();
        snapshot();
        out_.signals = read_signal_settings(from_, problem_);
        heartbeat();
        events();
        values();
        avro();
        if (from_.text("format") == "exact") exact();
        columns();
        keys();
        out_.transaction_memory_bytes = from_.integer("transaction.memory");
        out_.status_interval = milliseconds("status.update.interval.ms");
        out_.batch_records_max = from_.integer("max.batch.size");
        return std::move(out_);
    }

  private:
    void wrong(std::string_view option, const std::string& reason) const {
        problem_(option, reason);
    }
    std::chrono::milliseconds milliseconds(std::string_view name) const {
        return std::chrono::milliseconds(from_.integer(name));
    }

    void refuse() const {
        for (const auto& each : refused_options()) {
            if (from_.has(each.name))
                wrong(each.name, "is not supported: " + std::string(each.instead));
        }
        if (from_.has("openlineage.integration"))
            wrong("openlineage.integration",
                  "is not supported: remove it; use `weir top` or /metrics to monitor the source");
    }

    // Ours and Debezium's name for one thing: both are a contradiction, unless ours is its default.
    bool both(std::string_view ours, std::string_view theirs, bool ours_is_default) const {
        if (!from_.has(ours) || !from_.has(theirs) || ours_is_default) return false;
        wrong(theirs, "duplicates " + std::string(ours) + "; remove one of them");
        return true;
    }

    void connection() {
        static constexpr std::array<std::pair<std::string_view, std::string_view>, 9> parts = {
            {{"database.hostname", "host"},
             {"database.port", "port"},
             {"database.user", "user"},
             {"database.password", "password"},
             {"database.dbname", "dbname"},
             {"database.sslmode", "sslmode"},
             {"database.sslcert", "sslcert"},
             {"database.sslkey", "sslkey"},
             {"database.sslrootcert", "sslrootcert"}}};
        out_.dsn = from_.text("dsn");
        std::string made;
        for (const auto& [name, key] : parts) {
            if (!from_.has(name)) continue;
            if (both("dsn", name, false)) continue;
            const auto value =
                name == "database.port" ? std::to_string(from_.integer(name)) : from_.text(name);
            made += std::string(key) + '=' + dsn_value(value) + ' ';
        }
        if (from_.has("database.sslpassword"))
            made += "sslpassword=" + dsn_value(from_.text("database.sslpassword")) + ' ';
        if (from_.has("database.tcpKeepAlive"))
            made += from_.boolean("database.tcpKeepAlive") ? "keepalives=1 " : "keepalives=0 ";
        if (out_.dsn.empty()) {
            out_.dsn = made;
            if (!from_.has("database.hostname"))
                wrong("dsn",
                      "is required: set it to \"host=... dbname=... user=...\", or use "
                      "database.hostname and the other database.* options");
            if (from_.has("database.hostname") && !from_.has("database.dbname"))
                wrong("database.dbname", "is required, because a slot belongs to one database");
        }
        statements();
    }

    // Separated by ;, and ;; is one that does not separate.
    void statements() {
        const auto text = from_.text("database.initial.statements");
        std::string one;
        for (std::size_t at = 0; at <= text.size(); ++at) {
            const bool twice = text.substr(at).starts_with(";;");
            if (at < text.size() && (text[at] != ';' || twice)) {
                one += text[at];
                at += twice ? 1 : 0;
                continue;
            }
            if (!base::trim(one, " \n\t").empty()) out_.initial_statements.push_back(one);
            one.clear();
        }
    }

    std::optional<name_pattern> pattern(std::string_view option, std::string_view text,
                                        language of) const {
        auto made = name_pattern::compile(text, of, option);
        if (made) return std::move(*made);
        wrong(option, made.error());
        return std::nullopt;
    }

    // Debezium's lists are one text with commas; a list of texts is fine, too.
    std::vector<std::string> expressions(std::string_view option) const {
        std::vector<std::string> out;
        for (const auto& each : from_.list(option)) {
            for (auto& part : split_list(each))
                out.push_back(std::move(part));
        }
        return out;
    }

    struct list_kind {
        bool of_schema = false;
        bool exclude = false;
    };
    void add_tables(std::string_view option, list_kind kind, table_filter& into) const {
        for (const auto& each : expressions(option)) {
            auto made = pattern(option, each, language::regular_expression);
            if (made) into.add({std::move(*made), kind.of_schema, kind.exclude});
        }
    }

    void tables() {
        for (const auto& each : from_.list("tables")) {
            const bool exclude = each.starts_with('!');
            auto made =
                pattern("tables", std::string_view(each).substr(exclude ? 1 : 0), language::glob);
            if (made) out_.tables.add({std::move(*made), false, exclude});
        }
        for (const auto* each : {"table.include.list", "table.exclude.list"})
            both("tables", each, false);
        for (const std::string_view of : {"schema", "table", "column"}) {
            const auto include = std::string(of) + ".include.list";
            const auto exclude = std::string(of) + ".exclude.list";
            if (from_.has(include) && from_.has(exclude))
                wrong(exclude, "cannot be combined with " + include + ": choose one");
        }
        add_tables("schema.include.list", {.of_schema = true}, out_.tables);
        add_tables("schema.exclude.list", {.of_schema = true, .exclude = true}, out_.tables);
        add_tables("table.include.list", {}, out_.tables);
        add_tables("table.exclude.list", {.exclude = true}, out_.tables);
    }

    // What Postgres takes as the name of a slot.
    std::string own_name() const {
        std::string out = "weir_";
        for (const char each : out_.component)
            out += base::is_alphanumeric(each) ? base::lower(each) : '_';
        constexpr std::size_t name_size_max = 63;
        return out.substr(0, name_size_max);
    }

    void slot() {
        auto& to = out_.slot;
        to.name = from_.has("slot.name") ? from_.text("slot.name") : own_name();
        const bool fits =
            to.name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == to.name.npos &&
            !to.name.empty() && to.name.size() <= 63;
        if (!fits)
            wrong("slot.name",
                  "must be 1 to 63 characters long and contain only a to z, 0 to 9 and _");
        to.max_lag_bytes = from_.integer("slot.max_lag");
        to.on_max_lag = from_.text("slot.on_max_lag") == "drop_slot" ? lag_action::drop_slot
                                                                     : lag_action::alert;
        to.failover = from_.boolean("slot.failover");
        to.drop_on_stop = from_.boolean("slot.drop.on.stop");
        to.drop_on_delete = from_.boolean("slot.drop_on_delete");
        to.is_named_by_user = from_.has("slot.name");
        to.is_existing = from_.text("slot.mode") == "existing";
        const bool drops =
            to.drop_on_stop || to.drop_on_delete || to.on_max_lag == lag_action::drop_slot;
        if (to.is_existing && drops)
            wrong("slot.mode",
                  "\"existing\" never drops the slot; remove slot.drop_on_delete, "
                  "slot.drop.on.stop and slot.on_max_lag");
        if (from_.has("slot.max.retries")) to.retries = from_.integer("slot.max.retries");
        to.retry_delay = milliseconds("slot.retry.delay.ms");
        static constexpr std::array<std::pair<std::string_view, gap_action>, 3> actions = {
            {{"refuse", gap_action::refuse},
             {"resnapshot", gap_action::resnapshot},
             {"accept", gap_action::accept}}};
        to.on_gap = word_of(from_.text("on_gap"), actions, gap_action::refuse);
        const auto all = from_.text("slot.stream.params");
        std::string_view rest = all;
        while (!rest.empty()) {
            const auto one = rest.substr(0, rest.find(';'));
            rest.remove_prefix(std::min(one.size() + 1, rest.size()));
            const auto equals = one.find('=');
            if (one.empty()) continue;
            if (equals == one.npos || equals == 0) {
                wrong("slot.stream.params", "must have the form \"name=value;name=value\"");
                return;
            }
            to.parameters.emplace_back(one.substr(0, equals), one.substr(equals + 1));
        }
    }

    void publication() {
        auto& to = out_.publication;
        both("publication.mode", "publication.autocreate.mode", false);
        const auto ours = from_.text("publication.mode");
        const auto theirs = from_.text("publication.autocreate.mode");
        if (theirs == "no_tables")
            wrong("publication.autocreate.mode",
                  "no_tables is not supported: create the publication yourself and set "
                  "publication.mode = existing");
        if (ours == "existing" || theirs == "disabled") to.mode = publication_mode::existing;
        if (ours == "all_tables" || theirs == "all_tables") to.mode = publication_mode::all_tables;
        to.slot = out_.slot.name;
        to.is_named_by_slot = !from_.has("publication.name");
        to.name = to.is_named_by_slot ? out_.slot.name : from_.text("publication.name");
        if (to.name.empty() || to.name.size() > 63)
            wrong("publication.name", "must be 1 to 63 bytes long");
        to.via_partition_root = from_.boolean("publish.via.partition.root");
    }

    void snapshot() {
        auto& to = out_.snapshot;
        static constexpr std::array<std::pair<std::string_view, snapshot_mode>, 6> modes = {
            {{"initial", snapshot_mode::initial},
             {"always", snapshot_mode::always},
             {"never", snapshot_mode::never},
             {"no_data", snapshot_mode::never},
             {"initial_only", snapshot_mode::initial_only},
             {"when_needed", snapshot_mode::when_needed}}};
        const auto mode = from_.text("snapshot.mode");
        if (mode == "configuration_based" || mode == "custom")
            wrong("snapshot.mode", mode +
                                       " is not supported: choose initial, always, never, "
                                       "initial_only or when_needed");
        to.mode = word_of(mode, modes, snapshot_mode::initial);
        constexpr std::int64_t threads_default = 2;
        const auto threads = from_.integer("snapshot.threads");
        both("snapshot.threads", "snapshot.max.threads", threads == threads_default);
        to.threads = static_cast<int>(
            from_.has("snapshot.max.threads") ? from_.integer("snapshot.max.threads") : threads);
        to.chunk_rows = from_.integer("snapshot.chunk_rows");
        to.backfill_rows = from_.integer("incremental.snapshot.chunk.size");
        out_.accepts_differences = from_.text("on_difference") == "accept";
        to.repairs = !from_.has("snapshot.repair") || from_.boolean("snapshot.repair");
        to.reads_generated = from_.boolean("snapshot.generated_columns");
        if (to.reads_generated && from_.text("format") == "exact")
            wrong("snapshot.generated_columns",
                  "cannot be used with format = \"exact\", whose rows all have the same columns");
        add_tables("snapshot.include.collection.list", {}, to.only);
        to.filters = from_.map("snapshot.filter");
        for (auto& [key, statement] : from_.map("snapshot.select.statement")) {
            constexpr std::string_view overrides = "overrides.";
            if (key == "overrides") continue;  // the list of tables that have one
            if (!key.starts_with(overrides)) {
                wrong("snapshot.select.statement",
                      "accepts only overrides and overrides.SCHEMA.TABLE");
                continue;
            }
            // It becomes a part of ours.
            while (statement.ends_with(';') || statement.ends_with(' '))
                statement.pop_back();
            to.statements.emplace_back(key.substr(overrides.size()), std::move(statement));
        }
        to.delay = milliseconds("snapshot.delay.ms");
        to.lock_timeout = milliseconds("snapshot.lock.timeout.ms");
    }

    void heartbeat() {
        constexpr auto usual = std::chrono::seconds(10);
        out_.heartbeat = from_.duration("heartbeat.every");
        both("heartbeat.every", "heartbeat.interval.ms", out_.heartbeat == usual);
        if (from_.integer("heartbeat.interval.ms") > 0) {
            out_.heartbeat = milliseconds("heartbeat.interval.ms");
            out_.heartbeat_records = true;
        }
        out_.heartbeat_statement = from_.text("heartbeat.action.query");
    }

    void events() {
        auto& to = out_.events;
        to.prefix = from_.has("topic.prefix") ? from_.text("topic.prefix") : out_.component;
        to.topic = from_.text("topic");
        to.delimiter = from_.text("topic.delimiter");
        to.format = from_.text("format") == "flat" ? event_format::flat : event_format::debezium;
        static constexpr std::array<std::pair<std::string_view, toast_policy>, 3> policies = {
            {{"placeholder", toast_policy::placeholder},
             {"omit", toast_policy::omit},
             {"fill", toast_policy::fill}}};
        to.toast = word_of(from_.text("toast"), policies, toast_policy::placeholder);
        to.tombstones = from_.boolean("tombstones.on.delete");
        to.skip_unchanged = from_.boolean("skip.messages.without.change");
        to.transaction_metadata = from_.boolean("provide.transaction.metadata");
        to.transaction_topic = to.prefix + to.delimiter + from_.text("topic.transaction");
        to.heartbeat_topic = from_.text("topic.heartbeat.prefix") + to.delimiter + to.prefix;
        to.letters = from_.text("topic.naming.strategy").find("Unicode") == std::string::npos
                         ? topic_letters::underscore
                         : topic_letters::unicode;
        if (from_.has("records.version"))
            out_.form = static_cast<record_form>(from_.integer("records.version"));
        to.lost = lost();
        to.schema_names = adjustment("schema.name.adjustment.mode");
        to.field_names = adjustment("field.name.adjustment.mode");
        skipped();
        to.message_prefixes_included = prefixes("message.prefix.include.list");
        to.message_prefixes_excluded = prefixes("message.prefix.exclude.list");
    }

    // One value never stops all tables: without a place for bad records it is null in its event.
    lost_value lost() const {
        const auto word = from_.text("event.converting.failure.handling.mode");
        if (word == "skip") return lost_value::skip;
        if (word == "warn") return lost_value::warn;
        const bool refuses = word == "fail" || from_.tolerates_bad_records();
        return refuses ? lost_value::refuse : lost_value::warn;
    }

    name_adjustment adjustment(std::string_view option) const {
        return base::name_adjustment_of(from_.text(option));
    }

    void skipped() {
        out_.events.skipped.clear();
        for (const auto& each : split_list(from_.text("skipped.operations"))) {
            if (each == "none") continue;
            const bool known = each.size() == 1 && std::string_view("cudtm").contains(each[0]);
            if (!known) wrong("skipped.operations", "'" + each + "' is not one of c, u, d, t, m");
            if (known) out_.events.skipped += each;
        }
    }

    std::vector<std::string> prefixes(std::string_view option) const {
        auto out = expressions(option);
        for (const auto& each : out)
            (void)pattern(option, each, language::regular_expression);
        return out;
    }

    void values() {
        auto& to = out_.events.values;
        static constexpr std::array<std::pair<std::string_view, decimal_mode>, 3> decimals = {
            {{"precise", decimal_mode::precise},
             {"double", decimal_mode::as_double},
             {"string", decimal_mode::string}}};
        static constexpr std::array<std::pair<std::string_view, time_mode>, 6> times = {
            {{"adaptive", time_mode::adaptive},
             {"adaptive_time_microseconds", time_mode::adaptive_microseconds},
             {"connect", time_mode::connect},
             {"isostring", time_mode::isostring},
             {"microseconds", time_mode::microseconds},
             {"nanoseconds", time_mode::nanoseconds}}};
        static constexpr std::array<std::pair<std::string_view, binary_mode>, 4> binaries = {
            {{"bytes", binary_mode::bytes},
             {"base64", binary_mode::base64},
             {"base64-url-safe", binary_mode::base64_url_safe},
             {"hex", binary_mode::hex}}};
        if (from_.text("time.precision.mode") == "structured")
            wrong("time.precision.mode",
                  "structured is not supported: use isostring, which keeps the whole value in one "
                  "string");
        to.decimal = word_of(from_.text("decimal.handling.mode"), decimals, to.decimal);
        to.time = word_of(from_.text("time.precision.mode"), times, to.time);
        to.binary = word_of(from_.text("binary.handling.mode"), binaries, to.binary);
        if (from_.text("interval.handling.mode") == "string") to.interval = interval_mode::string;
        if (from_.text("hstore.handling.mode") == "map") to.hstore = hstore_mode::map;
        to.money_fraction_digits = static_cast<int>(from_.integer("money.fraction.digits"));
        to.unknown_types = from_.boolean("include.unknown.datatypes");
        to.placeholder = from_.text("unavailable.value.placeholder");
        to.as_debezium = from_.has("debezium.values") && from_.boolean("debezium.values");
        if (!to.as_debezium || !to.placeholder.starts_with("hex:")) return;
        to.placeholder = base::from_hex(to.placeholder.substr(4)).value_or("");
        const auto is_ascii = [](unsigned char each) { return each > 0 && each < 128; };
        if (to.placeholder.empty() || !std::ranges::all_of(to.placeholder, is_ascii))
            wrong("unavailable.value.placeholder",
                  "hex: must be followed by bytes from 01 to 7f; choose another placeholder, and "
                  "tell the topics' readers");
    }

    void avro() {
        auto& to = out_.events;
        to.avro_keys = from_.boolean(sdk::avro_keys_setting);
        out_.key_converter = from_.text(sdk::key_converter_setting);
        out_.key_steps = from_.text(sdk::key_steps_setting);
        out_.has_numeric_keys = from_.has(sdk::key_decimals_setting);
        out_.takes_over = from_.has(sdk::key_takeover_setting);
        out_.was_read_only = from_.has("read.only") && from_.boolean("read.only");
        to.avro_values = from_.boolean(sdk::avro_values_setting);
        if (to.avro_values && to.toast == toast_policy::omit)
            wrong("toast",
                  "omit does not work with Avro, where all rows of a table have one schema; use "
                  "placeholder, or set REPLICA IDENTITY FULL");
    }

    void exact() {
        auto& to = out_.events;
        const value_options usual;
        const std::pair<std::string_view, bool> changed[] = {
            {"decimal.handling.mode", to.values.decimal != usual.decimal},
            {"time.precision.mode", to.values.time != usual.time},
            {"interval.handling.mode", to.values.interval != usual.interval},
            {"hstore.handling.mode", to.values.hstore != usual.hstore},
            {"binary.handling.mode", to.values.binary != usual.binary},
            {"debezium.values", to.values.as_debezium},
            {"include.unknown.datatypes", !to.values.unknown_types}};
        for (const auto& [option, is_changed] : changed) {
            if (is_changed) wrong(option, "has no effect with format = \"exact\"; remove it");
        }
        to.format = event_format::exact;
        to.toast = toast_policy::omit;
        std::erase(to.skipped, 't');
    }

    // ---- columns -------------------------------------------------------------------------------

    void add_columns(std::string_view option, language of, std::vector<name_pattern>& into) const {
        const auto texts = of == language::glob ? from_.list(option) : expressions(option);
        for (const auto& each : texts) {
            auto made = pattern(option, each, of);
            if (made) into.push_back(std::move(*made));
        }
    }

    void add_change(std::string_view option, const name_pattern& of, column_change change) {
        using enum column_change::kind;
        if (change.is == hash) {
            if (const auto reason = check_algorithm(change.algorithm)) wrong(option, *reason);
        }
        out_.events.columns.changes.push_back({of, std::move(change)});
    }

    void columns() {
        auto& to = out_.events.columns;
        add_columns("columns.include", language::glob, to.included);
        add_columns("columns.exclude", language::glob, to.excluded);
        add_columns("column.include.list", language::regular_expression, to.included);
        add_columns("column.exclude.list", language::regular_expression, to.excluded);
        both("columns.include", "column.include.list", false);
        both("columns.exclude", "column.exclude.list", false);
        std::vector<name_pattern> masked;
        add_columns("columns.mask", language::glob, masked);
        for (const auto& each : masked)
            add_change("columns.mask", each, {.is = column_change::kind::mask, .characters = 4});
        std::vector<name_pattern> hashed;
        add_columns("columns.hash", language::glob, hashed);
        if (!hashed.empty() && from_.text("columns.hash_salt").empty())
            wrong("columns.hash_salt",
                  "is required for columns.hash, because unsalted hashes can be reversed by "
                  "guessing values");
        for (const auto& each : hashed)
            add_change("columns.hash_algorithm", each,
                       {.is = column_change::kind::hash,
                        .algorithm = from_.text("columns.hash_algorithm"),
                        .salt = from_.text("columns.hash_salt"),
                        .second_version = true});
        out_.events.fills_deletes =
            from_.has("columns.fill_deletes") && from_.boolean("columns.fill_deletes");
        if (from_.has("columns.distinct_keys"))
            out_.distinct_keys = from_.boolean("columns.distinct_keys");
        out_.events.has_plain_keys = from_.boolean("columns.plain_keys");
        if (out_.events.has_plain_keys && out_.distinct_keys.value_or(true))
            wrong("columns.plain_keys", "needs columns.distinct_keys = false");
        named_rules();
        for (const auto& [name, text] : from_.map("columns.truncate")) {
            auto made = pattern("columns.truncate", name, language::glob);
            const auto characters = number_of(text);
            if (!characters)
                wrong("columns.truncate", name + ": the value must be a number of characters");
            if (made && characters)
                add_change("columns.truncate", *made,
                           {.is = column_change::kind::truncate, .characters = *characters});
        }
    }

    // Debezium's, whose parameters are in the option's name.
    void named_rules() {
        for (const auto& [name, text] : from_.map("column")) {
            const auto change = change_of(name);
            if (!change) {
                wrong("column", "unknown rule column." + rule_name(name) +
                                    "; use mask.with.N.chars, truncate.to.N.chars, "
                                    "mask.hash.ALGORITHM.with.salt.SALT or mask.hash.v2...");
                continue;
            }
            for (const auto& each : split_list(text)) {
                auto made = pattern("column", each, language::regular_expression);
                if (made) add_change("column", *made, *change);
            }
        }
    }

    // Without what may be a salt.
    static std::string rule_name(std::string_view name) {
        return std::string(name.substr(0, name.find(".salt")));
    }

    static std::optional<column_change> change_of(std::string_view name) {
        using enum column_change::kind;
        if (const auto text = between(name, "mask.with.", ".chars")) {
            const auto count = number_of(*text);
            return count ? std::optional(column_change{.is = mask, .characters = *count})
                         : std::nullopt;
        }
        if (const auto text = between(name, "truncate.to.", ".chars")) {
            const auto count = number_of(*text);
            return count ? std::optional(column_change{.is = truncate, .characters = *count})
                         : std::nullopt;
        }
        constexpr std::string_view begin = "mask.hash.";
        constexpr std::string_view second = "v2.";
        constexpr std::string_view middle = ".with.salt.";
        if (!name.starts_with(begin)) return std::nullopt;
        name.remove_prefix(begin.size());
        const bool is_second = name.starts_with(second);
        if (is_second) name.remove_prefix(second.size());
        const auto at = name.find(middle);
        if (at == name.npos) return std::nullopt;
        return column_change{.is = hash,
                             .algorithm = std::string(name.substr(0, at)),
                             .salt = std::string(name.substr(at + middle.size())),
                             .second_version = is_second};
    }

    // "schema.table:column,column;..."
    void keys() {
        const auto all = from_.text("message.key.columns");
        std::string_view rest = all;
        while (!rest.empty()) {
            const auto one = rest.substr(0, rest.find(';'));
            rest.remove_prefix(std::min(one.size() + 1, rest.size()));
            if (base::trim(one, " ").empty()) continue;
            const auto colon = one.rfind(':');
            const auto names =
                colon == one.npos ? std::vector<std::string>() : split_list(one.substr(colon + 1));
            if (names.empty()) {
                wrong("message.key.columns",
                      "must have the form \"schema.table:column,column;...\"");
                return;
            }
            const auto table = split_list(one.substr(0, colon));
            auto made = pattern("message.key.columns", table.empty() ? "" : table.front(),
                                language::regular_expression);
            if (!made) continue;
            key_rule rule = {.table = std::move(*made), .columns = names, .patterns = {}};
            for (const auto& each : names) {
                auto column = pattern("message.key.columns", rule.table.text() + "." + each,
                                      language::regular_expression);
                if (column) rule.patterns.push_back(std::move(*column));
            }
            out_.events.keys.push_back(std::move(rule));
        }
    }

    const sdk::settings& from_;
    const settings_problem& problem_;
    source_settings out_;
};

}  // namespace

source_settings read_settings(const sdk::settings& from, const settings_problem& problem) {
    return settings_reader(from, problem).read();
}

}  // namespace weir::connectors::postgres
