#include "connectors/file/source/file_source.hpp"

#include <algorithm>

#include "base/time/clock.hpp"
#include "connect/sdk/format_version.hpp"
#include "connectors/file/source/missing.hpp"
#include "connectors/file/source/named_position.hpp"
#include "connectors/file/source/written_path.hpp"

namespace weir::connectors::file {

using namespace std::chrono_literals;

sdk::outcome file_source::create(const sdk::host& host, const sdk::settings& given,
                                 std::span<const weir_position> positions,
                                 std::unique_ptr<sdk::source>& task) {
    auto settings = read_settings(given);
    std::vector<position> known;
    std::vector<watch_mark> marks;
    if (auto read = read_start(settings, positions, known, marks); !read.is_ok()) return read;
    auto resolved = resolve_named_positions(settings, positions, known);
    if (!resolved) return sdk::restart(std::move(resolved.error()));
    // What the topic does not take is cut here, where lines are known.
    if (const auto most = given.record_bytes_max(); most > 0)
        settings.line_bytes_max = std::min<std::size_t>(settings.line_bytes_max, most);
    auto made = std::make_unique<file_source>(host, std::move(settings));
    made->tracker_.adopt(known, marks);
    made->tracker_.store_first(std::move(*resolved));
    task = std::move(made);
    return sdk::ok();
}

sdk::outcome file_source::read_start(const settings_of_source& settings,
                                     std::span<const weir_position> positions,
                                     std::vector<position>& known, std::vector<watch_mark>& marks) {
    if (settings.paths.empty()) return sdk::fatal("paths: must list at least one file");
    const auto encoding = text_encoding(settings.encoding).problem();
    if (!encoding.empty()) return sdk::fatal("encoding: " + encoding);
    if (!settings.start_pattern.empty()) {
        const auto problem = line_start(settings.start_pattern).problem();
        if (!problem.empty()) return sdk::fatal("multiline.start: " + problem);
    }
    for (const auto& each : positions) {
        const auto partition = sdk::view(each.partition);
        const auto offset = sdk::view(each.offset);
        if (const auto version = version_of(offset); version > position_version) {
            return sdk::fatal(sdk::unknown_format("the stored position " + std::string(partition),
                                                  static_cast<std::int64_t>(version),
                                                  position_version));
        }
        if (auto mark = decode_mark(partition, offset)) {
            marks.push_back(*mark);
        } else if (auto at = decode_position(partition, offset)) {
            known.push_back(std::move(*at));
        } else if (!offset.empty() && !named_file(partition)) {
            // Going on without it would read a file again, or skip it.
            return sdk::fatal("a stored position is not a valid position of a file source: " +
                              std::string(partition));
        }
    }
    return sdk::ok();
}

void file_source::check(const sdk::settings& given, bool reach, sdk::problems& into) {
    check_settings(given, into);
    if (const auto why = paths_refusal(given); !why.empty()) return into.add("paths", why);
    if (!reach) return;
    // Files may come later: nothing of it is an error.
    for (const auto& written : given.list("paths")) {
        std::vector<glob> patterns;
        for (const auto& each : patterns_of(written, home_directory()))
            patterns.emplace_back(each);
        if (!written.empty() && std::ranges::none_of(patterns, has_file))
            into.warn("paths", "\"" + written + "\" matches no file: " + why_missing(patterns));
    }
}

[[gnu::cold]] sdk::outcome file_source::serve_offsets(const sdk::host&, const sdk::settings& given,
                                                      const sdk::offsets_request& request) {
    return serve_named_positions(read_settings(given), request);
}

file_source::file_source(const sdk::host& host, settings_of_source settings)
    : host_(host),
      settings_(std::move(settings)),
      batch_(settings_, host_name()),
      tracker_(settings_, host, batch_) {}

sdk::outcome file_source::poll(std::chrono::milliseconds timeout, sdk::source_batch& into) {
    auto now = steady_now();
    const auto deadline = now + timeout;
    batch_.clear(base::wall_ms());
    if (burst_.take_end(now.time_since_epoch() / 1ms)) batch_.release_memory();
    batch_.limit_bytes(host_.batch_bytes_max());
    while (true) {
        tracker_.look(now);
        // Bounded, so that a file without records cannot hide changes, the deadline or a stop.
        const auto read_max = tracker_.lines().bytes + batch::bytes_max;
        while (tracker_.has_work() && batch_.empty() && tracker_.lines().bytes < read_max) {
            // Lines that were skipped take room, too.
            batch_.clear(base::wall_ms());
            tracker_.read(now);
        }
        if (!batch_.empty() || tracker_.has_positions() || stop_ || now >= deadline) break;
        if (!tracker_.has_work())
            tracker_.watch().wait(std::min(deadline, tracker_.next_due(now)) - now);
        now = steady_now();
    }
    burst_.count_batch(batch_.count());
    warn_of_old_records();
    into.records = batch_.records();
    into.positions = tracker_.take_positions();
    into.drained = !tracker_.has_work();
    into.wakes = true;
    if (now >= next_show_) show(now);
    return sdk::ok();
}

// Brokers delete by the time of records, not of their arrival.
void file_source::warn_of_old_records() {
    constexpr std::int64_t usual_retention_ms = std::int64_t{7} * 24 * 3600 * 1000;
    if (warned_ || batch_.empty() || base::wall_ms() - batch_.oldest_ms() < usual_retention_ms)
        return;
    warned_ = true;
    host_.warn(
        "the log has lines that are more than 7 days old, and their records carry these "
        "timestamps. A topic deletes records older than its retention.ms (7 days by default) soon "
        "after they are written. To keep them, raise retention.ms or set time_key = []");
}

void file_source::request_stop() {
    stop_ = true;
    tracker_.watch().wake();
}

void file_source::show(steady_time now) {
    next_show_ = now + 1s;
    host_.set_problem(tracker_.problem());
    const auto& lines = tracker_.lines();
    const auto& files = tracker_.counts();
    const auto as_real = [](std::uint64_t count) { return static_cast<double>(count); };
    host_.gauge("weir_file_source_files", "Files whose position is tracked.",
                as_real(tracker_.files()));
    host_.gauge("weir_file_source_open_files", "Open files.", as_real(tracker_.open_files()));
    host_.gauge("weir_file_source_waiting_files",
                "Files waiting until older rotated files of the same log have been read.",
                as_real(tracker_.waiting()));
    host_.gauge("weir_file_source_lag_bytes",
                "Bytes in the files that have not been delivered yet.",
                as_real(tracker_.lag_bytes()));
    host_.counter("weir_file_source_read_bytes_total", "Bytes read.", as_real(lines.bytes));
    host_.counter("weir_file_source_lines_total", "Lines or multiline events read.",
                  as_real(lines.lines));
    host_.counter("weir_file_source_long_lines_total", "Lines longer than max_line_bytes.",
                  as_real(lines.long_lines));
    host_.counter("weir_file_source_split_lines_total",
                  "Lines that were delivered before their end was written.",
                  as_real(lines.split_lines));
    host_.counter("weir_file_source_skipped_bytes_total",
                  "Bytes skipped in lines that were too long.", as_real(lines.skipped_bytes));
    host_.counter("weir_file_source_rotations_total", "Files that were renamed.",
                  as_real(files.rotations));
    host_.counter("weir_file_source_truncations_total", "Files that were truncated.",
                  as_real(files.truncations));
    host_.counter("weir_file_source_lost_bytes_total",
                  "Bytes that were deleted or truncated before they could be read.",
                  as_real(files.lost_bytes));
    host_.counter("weir_file_source_failures_total", "Files that could not be opened or read.",
                  as_real(files.failures));
}

}  // namespace weir::connectors::file
