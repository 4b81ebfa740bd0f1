// What the file sink does without a task: checks its settings, and creates one.
#include "base/time/clock.hpp"
#include "connect/files/written_path.hpp"
#include "connectors/file/sink/bucket_writer.hpp"
#include "connectors/file/sink/file_sink.hpp"

namespace weir::connectors::file::sink {
namespace {

void set_forms(const sink_options& options, weir_sink_wish& wish) {
    const auto& rows = options.rows;
    const bool has_json_key =
        rows.format == row_format::json && std::ranges::count(rows.fields, record_field::key) > 0;
    const auto json = rows.has_base64_decimals ? WEIR_FORM_CONNECT_JSON : WEIR_FORM_JSON;
    wish.key_form = has_json_key && !options.table ? json : WEIR_FORM_BYTES;
    wish.value_form = options.table                     ? WEIR_FORM_ROWS
                      : rows.is_java_text               ? WEIR_FORM_TEXT
                      : rows.format == row_format::json ? json
                      : rows.format == row_format::raw  ? WEIR_FORM_BYTES
                                                        : WEIR_FORM_TYPED;
}

void check_destination(const sdk::settings& settings, const sink_options& options,
                       sdk::problems& into) {
    if (options.store) {
        const auto warning = check_bucket(options);
        if (!warning) into.add("path", warning.error().reason);
        if (warning && !warning->empty()) into.warn("path", *warning);
        return;
    }
    const auto writable = may_write_below(options.path.directory());
    if (!writable) into.add("path", writable.error().reason);
    if (writable && is_directory(settings.text("path")))
        into.add("path", "is a directory; add a file name");
}

}  // namespace

sdk::outcome file_sink::create(const sdk::host& host, const sdk::settings& settings,
                               weir_sink_wish& wish, std::unique_ptr<sdk::sink>& task) {
    std::vector<finding> wrong;
    auto options = read_options(settings, wrong);
    if (!wrong.empty()) return sdk::fatal(wrong[0].first + ": " + wrong[0].second);
    if (options.table) {
        const auto library = parquet::load_library();
        if (!library) return sdk::fatal(library.error());
        options.parquet_library = *library;
    }
    set_forms(options, wish);
    // Parsed rows are large, and a small batch stays in the processor's cache.
    if (options.table) wish.records_max = 512;
    wish.keeps_records = options.store || options.table ? 1 : 0;
    auto machine = make_posix_disk(options.sync, sdk::confinement::of(settings));
    task =
        std::make_unique<file_sink>(host, std::move(options), std::move(machine), base::steady_ms);
    return sdk::ok();
}

void file_sink::check(const sdk::settings& settings, bool reach, sdk::problems& into) {
    std::vector<finding> wrong;
    const auto options = read_options(settings, wrong);
    if (options.table) {
        const auto library = parquet::load_library();
        if (!library)
            wrong.emplace_back(settings.text("format") == "auto" ? "path" : "format",
                               library.error());
    }
    for (const auto& [option, reason] : wrong)
        into.add(option, reason);
    for (const auto& [option, reason] : options.doubts)
        into.warn(option, reason);
    if (const auto doubt = doubt_of(settings.text("path")); !doubt.empty())
        into.warn("path", doubt);
    const auto& rows = options.rows;
    if (wrong.empty() && rows.format == row_format::csv && !rows.header && rows.columns.empty())
        into.warn("csv.header",
                  "each file takes its columns from its first record, so their order can differ "
                  "between files; set columns");
    if (reach && wrong.empty()) check_destination(settings, options, into);
}

}  // namespace weir::connectors::file::sink
