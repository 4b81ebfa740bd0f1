// The part of table.hpp that opens a table and changes it. table_commit.cpp has the rest.
#include "connectors/iceberg/table/table.hpp"

#include <algorithm>

#include "base/text/glob.hpp"
#include "base/text/lists.hpp"

namespace weir::connectors::iceberg {
namespace {

// Smaller groups compress worse; larger ones slow down the reading of one TOAST value.
constexpr std::size_t group_bytes_max = std::size_t{16} << 20;

table_io io_for(const run_context& context, const loaded_table& found) {
    const auto& options = context.options;
    const auto prefix = file_prefix(*found.metadata, context.run);
    return {.files = found.files,
            .library = context.around.library,
            .data_prefix = found.metadata->data_directory() + prefix,
            .metadata_prefix = found.metadata->metadata_directory() + prefix,
            .group_bytes = std::min({options.memory_bytes / 32, group_bytes_max,
                                     static_cast<std::size_t>(options.merges.target_bytes)})};
}

int version_for(const sink_options& options) {
    return options.deletes == delete_mode::vector ? 3 : 2;
}

// Returns the text that it has applied. A pattern passes over the tables that it does not fit.
// `moved` has the fields of that text, after changes of their columns.
result<std::string> apply_partitioning(
    run_context& context, const table_name& name, table_format& to,
    const std::optional<std::vector<partition_field>>& moved = {}) {
    const auto* entry = context.options.partitioning_of(name);
    auto text = entry == nullptr ? "" : entry->second;
    const auto done = set_partitioning(to, moved.value_or(parse_partition_by(text).value()));
    if (done) return text;
    const auto reason = "partition_by = \"" + text + "\" does not fit: " + done.error().reason;
    if (!base::is_glob(entry->first)) return refuse(reason);
    context.warn_once("partitions " + name.text(),
                      "table " + name.text() + " is not partitioned, because " + reason);
    return with_value(set_partitioning(to, {}), std::string());
}

}  // namespace

table::table(run_context& context, table_name name, const loaded_table& found)
    : context_(context),
      name_(std::move(name)),
      metadata_(found.metadata),
      head_(metadata_->current),
      format_(metadata_->format),
      committed_format_(format_),
      rows_(io_for(context, found), context.room, context.options.merges.target_bytes) {}

result<std::unique_ptr<table>> table::open(run_context& context, table_name name,
                                           const loaded_table& found) {
    auto out = std::make_unique<table>(context, std::move(name), found);
    if (const auto done = out->load(); !done) return failure_of(out->name_, done.error());
    return out;
}

result<> table::load() {
    auto found = read_ledger(*metadata_);
    if (!found) return std::unexpected(found.error());
    ledger = std::move(found->ledger);
    const auto& sink = context_.options.name;
    if (!ledger.sink.empty() && ledger.sink != sink)
        return refuse(
            "it belongs to the sink " + ledger.sink +
            "; choose another table, or if this is that sink under a new name, set was = \"" +
            ledger.sink + "\"");
    committed_ledger_ = ledger_properties(ledger, {}, no_snapshot);
    committed_partitions_ = ledger.offsets.size();
    was_loading_ = ledger.is_loading;
    auto manifests = rows_.io().read_manifests(metadata_->find(head_), format_, {});
    if (!manifests) return std::unexpected(manifests.error());
    if (auto done = rows_.commit(std::move(*manifests)); !done) return done;
    ledger.sink = sink;
    ledger.owns_rows |= is_empty();
    // A rollback leaves the schema as it is, but the records that follow are those of its time.
    const auto former = std::ranges::find(metadata_->schemas, found->schema_id, &table_schema::id);
    if (former != metadata_->schemas.end())
        format_.schema = with_partition_sources(*former, format_);
    if (found->has_foreign_changes) note_foreign_change();
    if (!context_.around.is_read_only) warn_of_options();
    return rows_.set_format(format_, {});
}

void table::warn_of_options() {
    const auto& options = context_.options;
    const auto warn = [this](const std::string& text) {
        context_.warn_once(name_.text() + text, "table " + name_.text() + text);
    };
    if (format_.version >= 3 && options.deletes == delete_mode::position)
        warn(
            " has format version 3, so it gets deletion vectors; set deletes = \"vector\" or "
            "\"rewrite\"");
    for (const auto& [key, text] : options.properties) {
        if (key != "format-version" && property_of(metadata_->properties, key) != text)
            warn(" has another value of " + key +
                 ", because `properties` applies only to new tables; set it in the catalog");
    }
}

result<table_creation> table::creation_for(run_context& context, const table_name& name,
                                           const wanted_table& wanted) {
    const auto& options = context.options;
    table_creation out{
        evolve({.version = version_for(options)}, {}, wanted, {.is_empty = true}).format,
        options.properties};
    if (const auto applied = apply_partitioning(context, name, out.format); !applied)
        return std::unexpected(applied.error());
    if (out.properties.extract("format-version") &&
        property_of(options.properties, "format-version") == "3")
        out.format.version = 3;
    out.properties.insert({{sink_property, options.name},
                           {"write.metadata.delete-after-commit.enabled", "true"},
                           {"write.metadata.previous-versions-max", "10"}});
    return out;
}

result<> table::require(const wanted_table& wanted) {
    const auto& options = context_.options;
    auto evolved = evolve(format_, ledger.origins, wanted,
                          {options.evolution == evolution_mode::basic, is_empty()});
    if (options.evolution == evolution_mode::none && !evolved.steps.empty())
        return restart_for("schema.evolution is \"none\", and the records need this change: " +
                           base::join(evolved.steps, "; "));
    evolved.format.version = std::max(evolved.format.version, version_for(options));
    const auto* entry = options.partitioning_of(name_);
    const bool is_edited = ledger.partition_by != (entry == nullptr ? "" : entry->second);
    const auto moved =
        is_edited || entry == nullptr ? std::nullopt : moved_partitioning(format_, evolved);
    if (is_edited || moved) {
        auto applied = apply_partitioning(context_, name_, evolved.format, moved);
        if (!applied) return std::unexpected(applied.error());
        ledger.partition_by = std::move(*applied);
    }
    if (wanted.by == wanted_by::definition) warn_of_lost_partition_columns(wanted);
    if (auto done = evolved.steps.empty() ? result<>() : check_partition_names(evolved.format);
        !done)
        return done;
    return apply(std::move(evolved));
}

void table::warn_of_lost_partition_columns(const wanted_table& wanted) {
    const auto fields = parse_partition_by(ledger.partition_by);
    for (const auto& field : fields.value_or(std::vector<partition_field>())) {
        const auto is_it = [&](const wanted_column& each) { return each.is.name == field.name; };
        if (std::ranges::any_of(wanted.columns, is_it)) continue;
        context_.warn_once("lost " + name_.text() + field.name,
                           "table " + name_.text() + ": partition_by names the column " +
                               field.name +
                               ", which the source has renamed or dropped; edit that entry");
    }
}

result<> table::apply(evolution evolved) {
    ledger.origins = std::move(evolved.origins);
    const bool is_same = evolved.format.schema.is_same(format_.schema) &&
                         evolved.format.spec_id == format_.spec_id && evolved.fills.empty();
    if (auto done = is_same ? result<>() : flush(); !done) return done;
    const auto former = std::exchange(format_, std::move(evolved.format));
    if (is_same) return {};
    ++version_;
    // The index stays if the columns that it hashes do.
    auto identity = rows_.identity();
    bool is_whole = true;
    for (auto* list : {&identity.key, &identity.columns}) {
        for (auto& each : *list) {
            const auto position = format_.schema.position_of(former.schema.columns[each].id);
            is_whole &= position.has_value();
            each = position.value_or(0);
        }
    }
    if (auto done = rows_.set_format(format_, is_whole ? identity : row_identity()); !done)
        return done;
    if (!evolved.steps.empty())
        context_.waits.host().info("table " + name_.text() + ": " +
                                   base::join(evolved.steps, "; "));
    if (evolved.fills.empty()) return {};
    const auto lost = rows_.fill(evolved.fills);
    if (!lost) return std::unexpected(lost.error());
    if (*lost == 0) return {};
    const auto text =
        std::to_string(*lost) +
        " values of older rows do not convert for this change: " + base::join(evolved.steps, "; ");
    if (!ledger.is_copy) return refuse(text + "; undo it, or use another name for the column");
    context_.waits.host().warn("table " + name_.text() + ": " + text +
                               "; they are null until their rows are written again");
    return {};
}

result<> table::identify_by(const row_identity& identity) {
    if (identity == rows_.identity()) return {};
    const auto flushed = flush();
    return flushed ? rows_.set_format(format_, identity) : flushed;
}

result<> table::flush() {
    if (writes_->empty()) return {};
    const auto unmatched = rows_.write(*std::exchange(writes_, std::make_unique<write_buffer>()));
    if (!unmatched) return failure_of(name_, unmatched.error());
    if (*unmatched > 0)
        note_problem(
            "it has no key, and lacks the old row of an update or delete, so it differs from its "
            "source; with format = \"exact\" on the source, run weir snapshot");
    return {};
}

void table::truncate() {
    writes_ = std::make_unique<write_buffer>();
    rows_.truncate();
    ledger.problem.clear();
    ledger.problem_ms = 0;
    ledger.running_loads.clear();
    ledger.absent_fields.clear();
    ++version_;
}

void table::note_problem(const std::string& text, std::int64_t ms) {
    const bool has_worse =
        !ledger.problem.empty() && (ledger.problem_ms == 0 || (ms != 0 && ledger.problem_ms >= ms));
    context_.warn_once("problem " + name_.text() + text, "table " + name_.text() + ": " + text);
    ledger.stale_topics.clear();
    if (has_worse) return;
    ledger.problem = text;
    ledger.problem_ms = ms;
}

void table::note_foreign_change() {
    if (!ledger.is_copy) return;
    note_problem(
        "another engine has changed its rows, so it differs from its source; roll it back, run "
        "`weir reset " +
        ledger.sink + "`, or accept that by removing its property weir.problem");
}

}  // namespace weir::connectors::iceberg
