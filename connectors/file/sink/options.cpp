#include "connectors/file/sink/options.hpp"

#include <algorithm>
#include <cstdlib>

#include "base/text/java_hash.hpp"
#include "base/text/lists.hpp"
#include "connect/files/written_path.hpp"
#include "connect/sdk/avro_output.hpp"

namespace weir::connectors::file::sink {
namespace {

constexpr std::size_t delimiter_bytes_max = 64;
constexpr std::size_t kept_objects_max = 10'000;  // each write of the index lists them

// Indexes store it, so it must stay the same in all releases.
std::uint32_t routing_of(const sdk::settings& from, const path_template& path,
                         const base::time_zone& zone) {
    // The zone's offsets in each week of 2026, because "local" may differ between nodes.
    constexpr std::int64_t first_s = 1'767'225'600;
    constexpr std::int64_t week_s = 604'800;
    std::string text;
    for (int week = 0; path.has_time() && week < 53; ++week)
        text += std::to_string(zone.at(first_s + week * week_s).offset_s) + ' ';
    text.append("|").append(path.has_topic() ? from.text(sdk::topic_routing_setting) : "");
    text.append("|").append(path.has_key() ? from.text(sdk::key_routing_setting) : "");
    return static_cast<std::uint32_t>(base::java_hash(text));
}

// "dt" for out/dt={ts:%F}/file.
std::vector<std::string> directory_columns(std::string_view path) {
    std::vector<std::string> out;
    for (const auto each : base::split(path.substr(0, path.rfind('/') + 1), '/')) {
        if (each.contains('=')) out.emplace_back(each.substr(0, each.find('=')));
    }
    return out;
}
constexpr std::size_t usual_memory_bytes = std::size_t{256} << 20;

compression packing_of(const std::string& chosen, std::string_view path, bool is_parquet) {
    if (is_parquet && path.ends_with(".parquet")) path.remove_suffix(std::size(".parquet") - 1);
    const bool automatic = chosen == "auto";
    if (chosen == "gzip" || (automatic && path.ends_with(".gz"))) return compression::gzip;
    if (chosen == "zstd" || (automatic && path.ends_with(".zst"))) return compression::zstd;
    if (chosen == "snappy" || (automatic && is_parquet && path.ends_with(".snappy")))
        return compression::snappy;
    return automatic && is_parquet ? compression::zstd : compression::none;
}

row_format format_of(const std::string& chosen, std::string_view path) {
    if (chosen == "csv") return row_format::csv;
    if (chosen == "raw" || chosen == "text" || chosen == "base64") return row_format::raw;
    for (const std::string_view ending : {".gz", ".zst"}) {
        if (path.ends_with(ending)) path.remove_suffix(ending.size());
    }
    const bool automatic_csv = (chosen == "auto" || chosen.empty()) && path.ends_with(".csv");
    return automatic_csv ? row_format::csv : row_format::json;
}

void read_rows(const sdk::settings& from, row_options& rows, std::vector<finding>& wrong) {
    const auto format = from.text("format");
    rows.format = format_of(format, from.text("path"));
    rows.is_java_text = format == "text";
    rows.is_base64 = format == "base64";
    rows.has_base64_decimals = from.text("json.decimals") == "base64";
    rows.is_array = format == "json_array";
    rows.ends_last_row = !from.has("final_delimiter") || from.boolean("final_delimiter");
    rows.delimiter = from.text("delimiter");
    rows.columns = from.list("columns");
    const auto separator = from.text("csv.separator");
    const bool fits = separator.size() == 1 && separator.find_first_of("\"\r\n") == separator.npos;
    if (fits)
        rows.separator = separator[0];
    else
        wrong.emplace_back("csv.separator",
                           "must be one character other than a quote or a line break");
    rows.header = from.boolean("csv.header");
    const auto* const escape = "csv.escape_formulas";
    rows.escapes_formulas = from.has(escape) ? from.boolean(escape) : !from.began_earlier();
    for (const auto& name : from.list("fields")) {
        const auto field = field_named(name);
        if (!field || std::ranges::count(rows.fields, *field) > 0)
            wrong.emplace_back("fields",
                               "may have key, value, offset, timestamp and headers, once each");
        else
            rows.fields.push_back(*field);
    }
    if (!rows.fields.empty() && (rows.format == row_format::csv || rows.is_java_text))
        wrong.emplace_back("fields", "is not available for the formats csv and text");
    if (rows.is_base64 && rows.fields.empty()) rows.fields = {record_field::value};
    if (!rows.ends_last_row && rows.format == row_format::csv)
        wrong.emplace_back("final_delimiter", "cannot be false for the format csv");
}

void read_table(const sdk::settings& from, sink_options& into, std::vector<finding>& wrong) {
    auto& table = into.table.emplace();
    table.fields = into.rows.fields;
    table.writes_tombstones = from.text("tombstone") == "write";
    table.separates_topics = into.path.has_topic();
    read_column_options(from, table, wrong, into.doubts);
    if (from.has("schema") && !table.fields.empty())
        wrong.emplace_back("fields", "cannot be combined with schema; name _key or _offset there");
    if (std::ranges::count(table.fields, record_field::headers) > 0)
        wrong.emplace_back("fields", "cannot have headers in Parquet");
    if (!into.rows.columns.empty())
        wrong.emplace_back("columns", "is for CSV; name the columns of Parquet in schema");
}

void read_store(const sdk::settings& from, sink_options& into, std::vector<finding>& wrong) {
    std::string_view place = into.path.directory();
    place.remove_prefix(s3::scheme.size());
    const auto bucket = place.substr(0, place.find('/'));
    into.store = s3::read_options(from, std::string(bucket), [&](auto option, std::string reason) {
        wrong.emplace_back(option, std::move(reason));
    });
    const auto prefix = place.substr(std::min(bucket.size() + 1, place.size()));
    if (!prefix.empty() && !is_safe(prefix.substr(0, prefix.size() - 1)))
        wrong.emplace_back("path", "must not have an empty, \".\", \"..\" or very long component");
    // The key of an index has the names of the sink and of a topic.
    if (prefix.size() > s3::key_bytes_max - 300) wrong.emplace_back("path", "is too long for S3");
    const auto part_bytes = into.store->part_bytes;
    if (into.memory_bytes < 2 * part_bytes)
        wrong.emplace_back("memory", "must be at least twice s3.part_size");
    // The last record or row group needs a reserve.
    if (into.roll_size_bytes > part_bytes * (s3::parts_max - 100))
        wrong.emplace_back("roll.size",
                           "needs more than the 10,000 parts of S3; raise s3.part_size");
}

// Settings that are only for another format or destination.
void check_extension(std::string_view path, sink_options& options) {
    for (const std::string_view ending : {".gzip", ".zstd", ".snappy", ".bz2", ".xz", ".lz4"}) {
        if (path.ends_with(ending) && options.packing == compression::none)
            options.doubts.emplace_back("path", "is not compressed; end it with .gz or .zst");
    }
    for (const std::string_view ending : {".gz", ".zst", ".snappy"}) {
        if (path.ends_with(ending)) path.remove_suffix(ending.size());
    }
    if (path.ends_with(".parquet") || path.ends_with(".PARQUET"))
        options.doubts.emplace_back("path", "gets JSON Lines; for Parquet, end it with .parquet");
    if (path.ends_with(".avro") || path.ends_with(".orc"))
        options.doubts.emplace_back("path", "gets JSON Lines; the sink writes no Avro or ORC");
}

void check_unused(const sdk::settings& from, sink_options& options, std::vector<finding>& wrong) {
    if (!options.table && from.has("schema"))
        wrong.emplace_back("schema", "is only for Parquet; end path with .parquet, or set format");
    if (!options.table && options.packing == compression::snappy)
        wrong.emplace_back("compression", "snappy is only for Parquet");
    if (!options.table && from.text("format") == "auto")
        check_extension(from.text("path"), options);
    const auto doubt_unless = [&](bool applies, const char* formats, const char* name) {
        const auto initial = std::ranges::find(own_option_table, name, &sdk::option::name)->initial;
        if (!applies && from.text(name) != initial)
            options.doubts.emplace_back(name, std::string("has no effect; it is for ") + formats);
    };
    const bool is_parquet = options.table.has_value();
    doubt_unless(is_parquet, "Parquet", "unfit");
    doubt_unless(is_parquet, "Parquet", "numeric");
    doubt_unless(!is_parquet, "formats of text", "delimiter");
    doubt_unless(!is_parquet, "formats of text", "csv.separator");
    doubt_unless(!is_parquet && options.rows.format == row_format::json, "JSON", "json.decimals");
    for (const auto& each : s3::option_table) {
        if (from.text("path").starts_with(s3::scheme) || each.initial.data() != nullptr) continue;
        if (from.has(each.name))
            options.doubts.emplace_back(each.name, "has no effect, because path is not in s3://");
    }
}

void check_rows(const row_options& rows, bool has_offset, std::vector<finding>& wrong) {
    const auto size = rows.delimiter.size();
    if (rows.format == row_format::raw && (size == 0 || size > delimiter_bytes_max))
        wrong.emplace_back("delimiter", "must be 1 to 64 bytes long");
    if (rows.format != row_format::csv) return;
    if (!has_offset && rows.columns.empty())
        wrong.emplace_back("columns",
                           "is required when CSV is appended to a file; list the columns, or add "
                           "{partition} and {offset} to path");
    auto sorted = rows.columns;
    std::ranges::sort(sorted);
    if (std::ranges::adjacent_find(sorted) != sorted.end())
        wrong.emplace_back("columns", "names a column twice");
}

void check_path(const sink_options& options, std::vector<finding>& wrong) {
    if (options.path.has_offset() && !options.path.has_partition())
        wrong.emplace_back("path",
                           "must contain {partition} if it contains {offset}, because offsets are "
                           "unique only within a partition");
    if (options.path.has_offset()) return;
    if (options.table || options.store) {
        const std::string what = options.table ? "a Parquet file" : "an object";
        wrong.emplace_back("path",
                           "must contain {partition} and {offset}, because the sink cannot "
                           "append to " +
                               what);
        return;
    }
    if (options.roll_records != UINT64_MAX)
        wrong.emplace_back("roll.records", "needs {offset} in path");
    if (options.rows.is_array || !options.rows.ends_last_row)
        wrong.emplace_back(options.rows.is_array ? "format" : "final_delimiter",
                           "needs {offset} in path, because the sink cannot append to such a file");
    if (options.packing != compression::none)
        wrong.emplace_back(
            "compression",
            "needs {offset} in path, because the sink cannot append to a compressed file");
    if (options.keep > 0)
        wrong.emplace_back("keep", "needs {offset} in path: without it no file is ever finished");
}

}  // namespace

sink_options read_options(const sdk::settings& from, std::vector<finding>& wrong) {
    sink_options out;
    const char* home = std::getenv("HOME");
    const auto path = from.text("path");
    const auto plain = connect::files::path_of(path, home == nullptr ? "" : home);
    auto parsed = plain ? path_template::parse(*plain) : std::unexpected(plain.error());
    if (parsed)
        out.path = std::move(*parsed);
    else
        wrong.emplace_back("path", parsed.error());
    auto zone = base::time_zone::find(from.text("timezone"));
    const bool is_utc = from.text("timezone").empty() || from.text("timezone") == "UTC";
    if (zone) out.routing = routing_of(from, out.path, *zone);
    if (!zone)
        wrong.emplace_back("timezone", zone.error());
    else if (!is_utc)
        out.path.set_zone(std::move(*zone));
    out.component = harmless(from.component());
    out.data_dir = from.data_dir();
    const bool is_parquet = from.text("format") == "parquet" ||
                            (from.text("format") == "auto" && path.ends_with(".parquet"));
    out.packing = packing_of(from.text("compression"), path, is_parquet);
    read_rows(from, out.rows, wrong);
    if (is_parquet) read_table(from, out, wrong);
    if (out.table) out.table->directory_columns = directory_columns(path);
    if (from.text("tombstone") == "skip") out.tombstones = tombstone_rule::skip;
    if (from.text("tombstone") == "fail") out.tombstones = tombstone_rule::fail;
    const auto at_least_one = [&from, &wrong](const char* name) {
        const auto number = from.integer(name);
        if (number < 1) wrong.emplace_back(name, "must be at least 1");
        return std::max<std::int64_t>(number, 1);
    };
    out.roll_size_bytes = static_cast<std::uint64_t>(at_least_one("roll.size"));
    out.roll_every_ms = at_least_one("roll.every");
    out.roll_idle_ms = at_least_one("roll.idle");
    if (from.has("roll.records"))
        out.roll_records = static_cast<std::uint64_t>(at_least_one("roll.records"));
    // A limit would split the compressed streams of a sink that has never had one.
    if (is_parquet || path.starts_with(s3::scheme)) out.memory_bytes = usual_memory_bytes;
    if (from.has("memory")) out.memory_bytes = static_cast<std::size_t>(at_least_one("memory"));
    if (parsed && path.starts_with(s3::scheme)) read_store(from, out, wrong);
    // An upload needs no file descriptor.
    out.open_max = out.store ? 10'000 : 64;
    if (from.has("max_open")) out.open_max = static_cast<std::size_t>(at_least_one("max_open"));
    out.keep = static_cast<std::size_t>(std::max<std::int64_t>(from.integer("keep"), 0));
    out.sync = from.boolean("fsync");
    if (parsed) check_path(out, wrong);
    if (out.store && out.keep > kept_objects_max)
        wrong.emplace_back("keep", "can be at most 10000 in S3; use a lifecycle rule");
    check_unused(from, out, wrong);
    check_rows(out.rows, parsed && out.path.has_offset(), wrong);
    return out;
}

}  // namespace weir::connectors::file::sink
