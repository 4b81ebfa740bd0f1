#include "connectors/iceberg/options.hpp"

#include <algorithm>
#include <filesystem>

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
#include "base/text/placeholders.hpp"
#include "connect/cdc/field_list.hpp"
#include "connectors/iceberg/storage/bucket_storage.hpp"
#include "connectors/iceberg/storage/directory_storage.hpp"

namespace weir::connectors::iceberg {
namespace {

constexpr auto own_options = std::to_array<sdk::option>({
    {.name = "catalog",
     .text = "URL of a REST catalog, without /v1. Default: none; the tables are then found by "
             "their paths in warehouse.",
     .content = WEIR_OPTION_ADDRESS},
    {.name = "warehouse",
     .text = "With catalog, the name of its warehouse, if it needs one. Otherwise a directory or "
             "s3://BUCKET/PREFIX."},
    {.name = "table",
     .text = "NAMESPACE.TABLE, with the placeholders {schema}, {table} and {topic}. Default: "
             "{schema}.{table} of a change event, otherwise default.{topic}."},
    {.name = "primary.key.mode",
     .valid = "none|record_key|record_value|kafka",
     .text =
         "Where a row's key comes from. Default: record_key for change events and views, otherwise "
         "none. With kafka, every row is appended with its topic, partition and offset."},
    {.name = "primary.key.fields",
     .type = WEIR_OPTION_LIST,
     .text = "The key's columns. Default: all members of the record's key."},
    {.name = "field.exclude.list",
     .type = WEIR_OPTION_LIST,
     .text = "Columns not to write, as column or topic:column. Key columns are always written."},
    {.name = "schema",
     .text = "Columns with Postgres's types, such as \"id bigint, ts timestamptz, _offset "
             "bigint\". Default: the types of the records."},
    {.name = "schema.evolution",
     .initial = "full",
     .valid = "full|basic|none",
     .text = "full adds, renames, retypes and drops columns. basic keeps dropped columns. none "
             "waits until you have made the change."},
    {.name = "numeric",
     .initial = "string",
     .text = "Type of a numeric without a precision of up to 38 digits: string, double or "
             "decimal(P,S)."},
    {.name = "unfit",
     .initial = "nearest",
     .valid = "nearest|reject",
     .text = "What to do with a value that its column cannot hold, such as an infinite date: write "
             "the nearest value, or treat the record as bad."},
    {.name = "timestamp.offset",
     .initial = "utc",
     .valid = "utc|ignore",
     .text = "What a timestamp column without a zone gets for a text with an offset: the time in "
             "UTC, or as it is written."},
    {.name = "partition_by",
     .type = WEIR_OPTION_MAP,
     .text = "For each table's name or pattern, a list of COLUMN, year(COLUMN), month(COLUMN), "
             "day(COLUMN), hour(COLUMN), bucket(N, COLUMN) and truncate(N, COLUMN)."},
    {.name = "deletes",
     .initial = "position",
     .valid = "position|vector|rewrite",
     .text = "How rows are deleted: by position delete files, by deletion vectors, which need "
             "format version 3, or by rewriting their files."},
    {.name = "properties",
     .type = WEIR_OPTION_MAP,
     .text = "Properties of the tables that the sink creates."},
    {.name = "commit.every",
     .type = WEIR_OPTION_DURATION,
     .initial = "1m",
     .valid = "100..86400000",
     .text = "Time between commits."},
    {.name = "compaction.files",
     .type = WEIR_OPTION_INTEGER,
     .initial = "10",
     .valid = "0..",
     .text = "Number of small files in a partition that start a merge; 0 disables merges."},
    {.name = "compaction.size",
     .type = WEIR_OPTION_BYTES,
     .initial = "128MiB",
     .valid = "1024..4294967296",
     .text = "Size of the data files that loads and merges aim for."},
    {.name = "snapshots.keep",
     .type = WEIR_OPTION_DURATION,
     .initial = "1d",
     .valid = "0..",
     .text = "How long a snapshot is kept after the next one; 0s keeps all, whatever snapshots.max "
             "is."},
    {.name = "snapshots.max",
     .type = WEIR_OPTION_INTEGER,
     .initial = "1000",
     .valid = "1..",
     .text = "Number of snapshots of a table beyond which the oldest expire."},
    {.name = "memory",
     .type = WEIR_OPTION_BYTES,
     .initial = "256MiB",
     .valid = "1048576..",
     .text = "Memory for buffers and key indexes. Beyond it, the largest buffer is written, and "
             "indexes move to the data directory."},
    {.name = "auth.service",
     .initial = "glue",
     .valid = "glue|s3tables|execute-api",
     .text = "With auth.type aws, the service that requests are signed for. The credentials are "
             "those of s3.*."},
});

constexpr auto catalog_options = [] {
    auto out = web::access_option_table;
    for (auto& each : out) {
        if (each.name == "auth.type") {
            each.valid = "none|basic|bearer|oauth2|aws";
            each.text = "How to log in to the catalog.";
        }
        if (each.name == "auth.token_url")
            each.text =
                "URL of the OAuth2 token endpoint. Default: the catalog's /v1/oauth/tokens.";
        if (each.name == "auth.client_auth") each.initial = "body";
    }
    return out;
}();

constexpr auto all_options =
    web::joined(web::joined(own_options, catalog_options), s3::option_table);

template <class Choice>
Choice choice_of(const std::string& word, std::string_view words) {
    const auto all = base::split(words, '|');
    return static_cast<Choice>(std::ranges::find(all, word) - all.begin());
}

// AWS's endpoints are SERVICE.REGION.amazonaws.com.
std::string region_in(const std::string& host) {
    const auto labels = base::split(host, '.');
    return labels.size() >= 4 && labels[2] == "amazonaws" ? std::string(labels[1]) : "";
}

void read_catalog(const sdk::settings& given, sink_options& into,
                  const web::report_function& report) {
    auto root = web::parse_url(base::trim(given.text("catalog")));
    if (root && (!root->user.empty() || root->target.contains('?')))
        root = std::unexpected("must have no login and no query; use auth.*");
    if (!root) return report("catalog", root.error());
    auto& target = root->target;
    target.resize(target.find_last_not_of('/') + 1);
    if (target.ends_with("/v1")) target.resize(target.size() - 3);
    auto& rest = into.catalog.emplace(*root, given.text("warehouse"));
    const bool has_token_url = given.has("auth.token_url");
    rest.auth = web::read_auth(given, [&](std::string_view option, std::string reason) {
        if (option != "auth.token_url" || has_token_url) report(option, std::move(reason));
    });
    if (!has_token_url) (rest.auth.token_url = *root).target += "/v1/oauth/tokens";
    if (rest.auth.scope.empty() && !has_token_url) rest.auth.scope = "catalog";
    rest.client = web::read_client(given, report);
    rest.client.request_ms = 60'000;
    rest.client.body_bytes_max = std::size_t{256} << 20;
    const auto kind = given.text("auth.type");
    for (const auto* each : {"auth.token", "auth.client_id", "auth.user"}) {
        if (given.has(each) && kind == "none") report(each, "has no effect without auth.type");
    }
    if (kind != "aws") return;
    rest.aws_service = given.text("auth.service");
    rest.aws_login = into.store.login;
    if (const auto region = region_in(root->host); !region.empty()) {
        rest.aws_login.region = region;
        if (into.store.place.region.empty()) into.store.place.region = region;
    }
}

void read_warehouse(const sdk::settings& given, sink_options& into,
                    const web::report_function& report) {
    auto text = given.text("warehouse");
    if (given.text("auth.type") != "none") report("auth.type", "needs catalog");
    if (const auto object = object_at(text)) {
        if (!s3::is_bucket_name(object->bucket)) report("warehouse", "must begin with s3://BUCKET");
    } else if (text.empty()) {
        return report("catalog",
                      "is required, unless warehouse is a directory or s3://BUCKET/PREFIX");
    } else if (text.contains("://") && !local_path(text)) {
        return report(
            "warehouse",
            "must be a directory or s3://BUCKET/PREFIX; the URL of a catalog goes in catalog");
    } else {
        std::error_code ignored;
        text =
            std::filesystem::absolute(local_path(text).value_or(text), ignored).lexically_normal();
        if (auto refusal = into.limits.path_refusal(text); !refusal.empty())
            report("warehouse", std::move(refusal));
    }
    if (text.find_first_of("#?") != text.npos)
        report("warehouse", "must not contain # or ?, because readers take it for a URL");
    into.warehouse = text.substr(0, text.find_last_not_of('/') + 1);
}

void check_table(const sink_options& of, const web::report_function& report) {
    if (of.table.empty()) return;
    const auto parts = base::split_template(of.table, base::literal_braces::none);
    const auto is_unknown = [](const base::template_part& each) {
        return each.is_placeholder && each.text != "schema" && each.text != "table" &&
               each.text != "topic";
    };
    if (!parts || std::ranges::any_of(*parts, is_unknown) ||
        std::ranges::count(base::split(of.table, '.'), "") > 0)
        report("table",
               "must be NAMESPACE.TABLE; the placeholders are {schema}, {table} and {topic}");
}

void check_choices(const sink_options& of, const web::report_function& report) {
    if (of.keys == key_mode::record_value && of.key_fields.empty())
        report("primary.key.fields", "is required with primary.key.mode = \"record_value\"");
    if (!of.key_fields.empty() && of.keys != key_mode::record_key &&
        of.keys != key_mode::record_value)
        report("primary.key.fields",
               "requires primary.key.mode = \"record_key\" or \"record_value\"");
    for (const auto& [table, text] : of.partition_by) {
        if (const auto fields = parse_partition_by(text); !fields)
            report("partition_by", table + ": " + fields.error());
    }
    for (const auto& [key, text] : of.properties) {
        if (key.starts_with("weir.")) report("properties", key + " is the sink's own");
    }
    const auto version = property_of(of.properties, "format-version");
    if (!version.empty() && version != "3" && (version != "2" || of.deletes == delete_mode::vector))
        report("properties", "format-version must be 2 or 3, and 3 with deletes = \"vector\"");
    if (of.columns.schema && of.columns.schema->has(column_origin::value) && !of.excluded.empty())
        report("field.exclude.list",
               "cannot remove a member from _value; remove that column from schema");
}

void warn_of_unused(const sdk::settings& given, sink_options& of) {
    for (const auto& [key, text] : of.properties) {
        for (const auto* prefix : {"write.parquet.", "write.metadata.metrics.", "history.expire.",
                                   "write.format.", "write.target-file-size"}) {
            if (key.starts_with(prefix))
                of.warnings.emplace_back(
                    "properties",
                    key + " is stored for other engines; the sink does not follow it");
        }
    }
    if (of.catalog || object_at(of.warehouse + '/')) return;
    for (const auto& each : s3::option_table) {
        if (each.initial.data() == nullptr && given.has(each.name))
            of.warnings.emplace_back(each.name, "has no effect, because warehouse is not in s3://");
    }
}

}  // namespace

std::span<const sdk::option> option_table() {
    return all_options;
}

table_name sink_options::table_for(const record_origin& origin) const {
    std::string topic(origin.topic);
    std::ranges::replace(topic, '.', '_');
    std::string_view pattern = table;
    if (pattern.empty()) pattern = "{schema}.{table}";
    table_name out;
    for (const auto level : base::split(pattern, '.')) {
        auto& text = out.space.emplace_back();
        for (const auto& part : base::split_template(level, base::literal_braces::none)
                                    .value_or(std::vector<base::template_part>())) {
            if (!part.is_placeholder)
                text += part.text;
            else if (part.text == "schema")
                text += origin.schema.empty() ? "default" : origin.schema;
            else
                text += part.text == "table" && !origin.table.empty() ? origin.table : topic;
        }
    }
    out.table = std::move(out.space.back());
    out.space.pop_back();
    if (out.space.empty()) out.space = {"default"};
    return out;
}

std::vector<table_name> sink_options::likely_tables(std::string_view topic) const {
    std::vector<table_name> out = {table_for({topic})};
    const auto parts = base::split(topic, '.');
    if (parts.size() < 3) return out;
    auto captured = table_for({topic, parts[parts.size() - 2], parts.back()});
    if (captured != out.front()) out.insert(out.begin(), std::move(captured));
    return out;
}

const std::pair<std::string, std::string>* sink_options::partitioning_of(
    const table_name& of) const {
    const std::pair<std::string, std::string>* best = nullptr;
    for (const auto& each : partition_by) {
        if (each.first == of.text() || each.first == of.table) return &each;
        const bool is_longer = best == nullptr || each.first.size() > best->first.size();
        if (is_longer && base::glob_matches(each.first, of.text())) best = &each;
    }
    return best;
}

bool sink_options::excludes(std::string_view topic, std::string_view column) const {
    return std::ranges::any_of(excluded, [&](const std::string& each) {
        return std::ranges::count(connect::cdc::columns_named_by(each, topic), column) > 0;
    });
}

std::string sink_options::destination() const {
    return (catalog ? catalog->root.shown() + " " + catalog->warehouse : warehouse) + " " + table;
}

sink_options read_options(const sdk::settings& given) {
    sink_options out{
        .name = given.component(),
        .data_dir = given.data_dir(),
        .limits = sdk::confinement::of(given),
        .table = given.text("table"),
        .keys = choice_of<key_mode>(given.text("primary.key.mode"),
                                    "|none|record_key|record_value|kafka"),
        .key_fields = given.list("primary.key.fields"),
        .excluded = given.list("field.exclude.list"),
        .evolution = choice_of<evolution_mode>(given.text("schema.evolution"), "full|basic|none"),
        .partition_by = given.map("partition_by"),
        .deletes = choice_of<delete_mode>(given.text("deletes"), "position|vector|rewrite"),
        .commit_ms = given.integer("commit.every"),
        .merges = {static_cast<std::size_t>(given.integer("compaction.files")),
                   given.integer("compaction.size")},
        .expiry = {given.integer("snapshots.keep"),
                   static_cast<std::size_t>(given.integer("snapshots.max"))},
        .memory_bytes = static_cast<std::size_t>(given.integer("memory"))};
    out.ignores_offsets = given.text("timestamp.offset") == "ignore";
    const web::report_function report = [&out](std::string_view option, std::string reason) {
        out.errors.emplace_back(option, std::move(reason));
    };
    for (auto& [key, text] : given.map("properties"))
        out.properties[key] = std::move(text);
    // Each location names its own bucket.
    out.store = s3::read_options(given, "bucket", report);
    given.has("catalog") ? read_catalog(given, out, report) : read_warehouse(given, out, report);
    read_column_options(given, out.columns, out.errors, out.warnings);
    check_table(out, report);
    check_choices(out, report);
    warn_of_unused(given, out);
    if (given.task_count() > 1)
        report("tasks", "must be 1, because one task commits all tables together");
    return out;
}

}  // namespace weir::connectors::iceberg
