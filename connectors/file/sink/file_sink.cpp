#include "connectors/file/sink/file_sink.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/json/escape.hpp"
#include "base/time/clock.hpp"
#include "connect/limits/process_limits.hpp"
#include "connectors/file/sink/appended_file.hpp"
#include "connectors/file/sink/written_path.hpp"

namespace weir::connectors::file::sink {
namespace {

constexpr std::int64_t report_every_ms = 1000;
constexpr std::size_t logged_names_max = 100;

std::string_view key_of(const weir_record& record) {
    const bool text = record.key.kind == WEIR_BYTES || record.key.kind == WEIR_STRING ||
                      record.key.kind == WEIR_JSON;
    return text ? std::string_view(record.key.of.data, record.key.count) : std::string_view();
}

// A record without a time belongs to 1970: a name must be the same when the record comes again.
std::int64_t time_of(const weir_record& record) {
    return std::max<std::int64_t>(record.timestamp_ms, 0);
}

}  // namespace

// One bucket of a partition, or one appended file.
struct file_sink::slot {
    partition* owner = nullptr;  // null: appended
    std::string name;            // of the bucket, or the path
    // Files from before a crash that have records which come again.
    std::vector<finished_file> before;
    std::unique_ptr<output_file> file;
    finished_file range;  // of `file`
    std::int64_t begun_ms = 0;
    std::int64_t touched_ms = 0;
    std::uint64_t used = 0;
    bool due = false;
};

struct file_sink::partition {
    std::string topic;
    std::int32_t number = 0;
    std::int64_t taken = -1;                 // the next offset after what was taken
    std::uint32_t topic_id = 0;              // 0: unknown
    bool has_begun = false;                  // a record was there
    std::unique_ptr<partition_files> files;  // with {offset}
    std::unordered_map<std::string, std::unique_ptr<slot>> slots;
    std::vector<std::string> next_columns;  // of the CSV file that begins with the next record
};

sdk::outcome file_sink::create(const sdk::host& host, const sdk::settings& settings,
                               weir_sink_wish& wish, std::unique_ptr<sdk::sink>& task) {
    std::vector<finding> wrong;
    auto options = read_options(settings, wrong);
    if (!wrong.empty()) return sdk::fatal(wrong[0].first + ": " + wrong[0].second);
    wish.key_form = WEIR_FORM_BYTES;
    wish.value_form = options.rows.format == row_format::json  ? WEIR_FORM_JSON
                      : options.rows.format == row_format::raw ? WEIR_FORM_BYTES
                                                               : WEIR_FORM_TYPED;
    if (options.rows.is_java_text) wish.value_form = WEIR_FORM_TEXT;
    auto machine = make_posix_disk(options.sync, sdk::confinement::of(settings));
    task =
        std::make_unique<file_sink>(host, std::move(options), std::move(machine), base::steady_ms);
    return sdk::ok();
}

void file_sink::check(const sdk::settings& settings, bool reach, sdk::problems& into) {
    std::vector<finding> wrong;
    const auto options = read_options(settings, wrong);
    for (const auto& [option, reason] : wrong)
        into.add(option, reason);
    if (const auto doubt = doubt_of(settings.text("path")); !doubt.empty())
        into.warn("path", doubt);
    const auto& rows = options.rows;
    if (wrong.empty() && rows.format == row_format::csv && !rows.header && rows.columns.empty())
        into.warn("csv.header",
                  "each file takes its columns from its first record, so their order can differ "
                  "between files; set columns");
    if (!reach || !wrong.empty()) return;
    const auto writable = may_write_below(options.path.directory());
    if (!writable) into.add("path", writable.error().reason);
    if (writable && is_directory(settings.text("path")))
        into.add("path", "is a directory; add a file name");
}

file_sink::file_sink(const sdk::host& host, sink_options options, std::unique_ptr<disk> on,
                     steady_clock_ms clock)
    : host_(host),
      options_(std::move(options)),
      disk_(std::move(on)),
      clock_(std::move(clock)),
      now_ms_(clock_()) {}

// Files that are not finished stay hidden; who opens the partition next removes them.
file_sink::~file_sink() = default;

file_sink::partition* file_sink::find(std::string_view topic, std::int32_t number) {
    for (const auto& each : partitions_) {
        if (each->number == number && each->topic == topic) return each.get();
    }
    return nullptr;
}

result<file_sink::partition*> file_sink::take_partition(std::string_view topic, std::int32_t number,
                                                        partition_files::origin from) {
    auto made = std::make_unique<partition>();
    made->topic = topic;
    made->number = number;
    made->topic_id = from.topic_id;
    if (options_.path.has_offset()) {
        made->files = std::make_unique<partition_files>(*disk_, options_, made->topic, number);
        watch_.set_time(clock_());
        const auto opened = made->files->open(from, watch_);
        if (!opened) return std::unexpected(opened.error());
        if (!opened->empty())
            host_.warn(made->topic + "-" + std::to_string(number) + ": " + *opened);
    }
    partitions_.push_back(std::move(made));
    return partitions_.back().get();
}

void file_sink::drop_partition(std::size_t index, std::int64_t committed) {
    auto& gone = *partitions_[index];
    at_partition_ = nullptr;
    at_slot_ = nullptr;
    std::erase_if(open_, [&gone](const slot* each) { return each->owner == &gone; });
    std::erase_if(refused_, [&gone](const refused& each) { return each.of == &gone; });
    // Not committed: whoever reads on from there writes it again.
    gone.slots.clear();
    if (gone.files) {
        gone.files->release(committed);
        gone.files->discard();
    }
    partitions_.erase(partitions_.begin() + static_cast<std::ptrdiff_t>(index));
}

sdk::outcome file_sink::open(std::span<const weir_partition> partitions) {
    if (auto closed = close(partitions); !closed.is_ok()) return closed;
    // Of all of them before the first one is changed.
    for (const auto& each : partitions) {
        if (!options_.path.has_offset()) break;
        partition_files files(*disk_, options_, std::string(sdk::view(each.topic)), each.partition);
        if (const auto known = files.check_format(); !known) return outcome_of(known.error());
    }
    // All locks are watched at the same time.
    auto outcome = sdk::ok();
    for (const auto& each : partitions) {
        const auto made = take_partition(sdk::view(each.topic), each.partition,
                                         {.start = each.offset, .topic_id = each.topic_id});
        if (!made) outcome = outcome_of(made.error());
        if (!made && !made.error().is_locked) break;
    }
    return outcome;
}

void file_sink::renew_locks() {
    if (now_ms_ - renewed_ms_ < partition_lock::renew_every_ms) return;
    renewed_ms_ = now_ms_;
    for (const auto& each : partitions_) {
        if (each->files) each->files->renew_lock();
    }
}

sdk::outcome file_sink::close(std::span<const weir_partition> partitions) {
    // Another task may append to them next.
    const bool appends = !options_.path.has_offset() && !partitions.empty();
    const auto finished = appends ? finish_due(true) : result<>{};
    for (const auto& each : partitions) {
        for (std::size_t index = partitions_.size(); index-- > 0;) {
            const auto& at = *partitions_[index];
            const bool same = at.number == each.partition && at.topic == sdk::view(each.topic);
            if (same) drop_partition(index, each.offset);
        }
    }
    // Rows that did not fit on the disk are still buffered, and a later call writes them.
    return finished || finished.error().heals ? sdk::ok() : outcome_of(finished.error());
}

bool file_sink::is_routed(const weir_record& record) const {
    if (at_slot_ == nullptr || at_partition_->number != record.partition) return false;
    if (at_partition_->topic != input_topic_ || at_topic_ != sdk::view(record.topic)) return false;
    const auto time = time_of(record);
    if (time < at_span_.from_ms || time >= at_span_.until_ms) return false;
    return !options_.path.has_key() || at_key_ == key_of(record);
}

file_sink::slot& file_sink::slot_of(partition& of, std::string name) {
    auto& among = of.files ? of.slots : appended_;
    auto& at = among[name];
    if (at == nullptr) {
        at = std::make_unique<slot>();
        if (of.files) {
            at->owner = &of;
            at->before = of.files->finished_of(name);
        }
        at->name = std::move(name);
    }
    return *at;
}

// A router can send several topics to one bucket, where their files may have the same first offset.
result<> file_sink::use_unique_names(partition& input) {
    if (!input.files || input.files->has_unique_names()) return {};
    for (auto* each : open_)
        each->due = each->due || each->owner == &input;
    if (const auto done = finish_due(false); !done) return done;
    return input.files->use_unique_names();
}

// `reason` is filled when the record can have no file.
result<> file_sink::route(const weir_record& record, std::string& reason) {
    at_slot_ = nullptr;
    const auto topic = sdk::view(record.topic);
    at_partition_ = find(input_topic_, record.partition);
    if (at_partition_ == nullptr) {
        const auto made = take_partition(input_topic_, record.partition, {});
        if (!made) return std::unexpected(made.error());
        at_partition_ = *made;
    }
    if (topic != input_topic_) {
        if (const auto done = use_unique_names(*at_partition_); !done) return done;
    }
    const auto key = key_of(record);
    auto name = options_.path.bucket({.topic = topic,
                                      .partition = record.partition,
                                      .timestamp_ms = time_of(record),
                                      .key = key});
    if (!name) {
        reason = std::move(name.error());
        return {};
    }
    at_slot_ = &slot_of(*at_partition_, std::move(*name));
    at_slot_->used = ++uses_;
    at_topic_ = topic;
    at_span_ = options_.path.span(time_of(record));
    if (options_.path.has_key()) at_key_ = key;
    return {};
}

void file_sink::refuse(const partition& of, const weir_record& record, std::string reason,
                       weir_result& answer) {
    refused_.push_back({&of, record.offset, std::move(reason)});
    answer.status = WEIR_BAD_RECORD;
    // The texts are set when the call ends: the list may still move.
}

// Where the group's offset was set back, what is in finished files is written again.
result<> file_sink::begin_reading(partition& of, std::int64_t offset) {
    of.has_begun = true;
    if (!of.files) return {};
    const auto set_back = of.files->begin_reading(offset);
    if (!set_back) return std::unexpected(set_back.error());
    if (!*set_back) return {};
    host_.warn(of.topic + "-" + std::to_string(of.number) + ": reading begins at offset " +
               std::to_string(offset) +
               ", before the committed offset; records that are already in finished files will be "
               "written again");
    for (const auto& [name, each] : of.slots)
        each->before.clear();
    return {};
}

// Offsets that go back while a partition is read are those of another topic of this name.
result<> file_sink::read_anew(const weir_record& record) {
    const auto& of = *at_partition_;
    host_.warn(of.topic + "-" + std::to_string(of.number) + ": offsets went back from " +
               std::to_string(of.taken) + " to " + std::to_string(record.offset) +
               ": the topic was recreated; its existing files are kept");
    const auto found =
        std::ranges::find(partitions_, at_partition_, &std::unique_ptr<partition>::get);
    const auto id = of.topic_id;
    drop_partition(static_cast<std::size_t>(found - partitions_.begin()), -1);
    const auto made = take_partition(input_topic_, record.partition, {.topic_id = id});
    if (!made) return std::unexpected(made.error());
    (*made)->has_begun = true;
    return (*made)->files ? (*made)->files->forget() : result<>{};
}

// Whether the record is in a file that was finished before this task began. One that does not
// look as it did then is of another topic of the same name.
result<bool> file_sink::is_finished_already(const weir_record& record) {
    auto& before = at_slot_->before;
    while (!before.empty() && record.offset > before.front().last)
        before.erase(before.begin());
    if (before.empty() || record.offset < before.front().first) return false;
    const bool same =
        record.offset != before.front().first || time_of(record) == before.front().first_ms;
    if (same) return true;
    host_.warn(at_partition_->topic + "-" + std::to_string(at_partition_->number) +
               ": the topic was recreated; its existing files are kept");
    for (const auto& [name, each] : at_partition_->slots)
        each->before.clear();
    if (const auto done = at_partition_->files->forget(); !done)
        return std::unexpected(done.error());
    return false;
}

// A sink with many files leaves descriptors for other connectors.
bool file_sink::must_spare_descriptors() {
    using connect::limits::priority;
    constexpr std::size_t many_files = 16;
    const auto rank = open_.size() < many_files ? priority::first : priority::extra;
    if (open_.size() < 2 || !connect::limits::lacks_descriptors(rank)) return false;
    if (!std::exchange(has_warned_of_descriptors_, true)) {
        host_.warn(
            "closing files before max_open is reached, because the node is short of file "
            "descriptors; raise LimitNOFILE or ulimit -n");
    }
    return true;
}

// Room for one more open file.
result<> file_sink::make_room() {
    while (open_.size() >= options_.open_max || must_spare_descriptors()) {
        auto& oldest = **std::ranges::min_element(open_, {}, &slot::used);
        if (const auto done = finish(oldest); !done) return done;
    }
    return {};
}

result<> file_sink::begin(slot& of, const weir_record& first) {
    if (const auto done = make_room(); !done) return done;
    auto opened = of.owner != nullptr ? of.owner->files->begin({first.offset, of.name})
                                      : open_appended(*disk_, options_.path.directory() + of.name,
                                                      options_.rows, host_);
    if (!opened) return std::unexpected(opened.error());
    const bool has_header = (*opened)->size_bytes() > 0;
    of.file = std::make_unique<output_file>(std::move(*opened), options_.packing, options_.rows);
    if (has_header) of.file->rows().skip_header();
    if (of.owner != nullptr) of.file->rows().set_columns(std::exchange(of.owner->next_columns, {}));
    of.range = {first.offset, first.offset, time_of(first), of.name};
    of.begun_ms = now_ms_;
    of.touched_ms = now_ms_;
    of.due = false;
    open_.push_back(&of);
    return {};
}

void file_sink::remove_slot(slot& of) {
    if (at_slot_ == &of) at_slot_ = nullptr;
    std::erase(open_, &of);
    auto& among = of.owner != nullptr ? of.owner->slots : appended_;
    among.erase(std::string(of.name));
}

result<> file_sink::finish(slot& of) {
    of.due = true;
    if (of.owner != nullptr && of.file->row_count() == 0) {
        // All its records were refused.
        of.file.reset();
        of.owner->files->abandon({of.range.first, of.name});
        remove_slot(of);
        return {};
    }
    const auto before = of.file->written_bytes();
    const auto written = of.file->finish(options_.sync);
    bytes_count_ += of.file->written_bytes() - before;
    if (!written) return written;
    report_left_out(of);
    left_out_count_ += of.file->rows().left_out();
    if (of.owner != nullptr) {
        auto& files = *of.owner->files;
        if (const auto done = files.finish(of.range); !done) return done;
        if (const auto notice = files.take_notice(); !notice.empty()) host_.warn(notice);
        ++finished_count_;
    }
    remove_slot(of);
    return {};
}

result<> file_sink::finish_due(bool all) {
    for (std::size_t index = open_.size(); index-- > 0;) {
        auto& each = *open_[index];
        const bool old = each.owner != nullptr && now_ms_ - each.begun_ms >= options_.roll_every_ms;
        const bool idle = now_ms_ - each.touched_ms >= options_.roll_idle_ms;
        if (!(all || each.due || old || idle)) continue;
        if (const auto done = finish(each); !done) return done;
    }
    return {};
}

result<> file_sink::take(const weir_record& record, weir_result& answer) {
    if (!is_routed(record)) {
        std::string reason;
        if (const auto done = route(record, reason); !done) return done;
        if (!reason.empty() && record.offset >= at_partition_->taken) {
            refuse(*at_partition_, record, std::move(reason), answer);
            at_partition_->taken = record.offset + 1;
            return {};
        }
    }
    if (record.offset < at_partition_->taken && !is_again_) {
        if (const auto done = read_anew(record); !done) return done;
        return take(record, answer);
    }
    auto& of = *at_partition_;
    if (!of.has_begun) {
        if (const auto done = begin_reading(of, record.offset); !done) return done;
    }
    if (record.offset < of.taken) {
        // The call before ended early; it took this one.
        const auto is_it = [&](const refused& each) {
            return each.of == &of && each.offset == record.offset;
        };
        if (std::ranges::any_of(refused_, is_it)) answer.status = WEIR_BAD_RECORD;
        return {};
    }
    auto& into = *at_slot_;
    if (!into.before.empty()) {
        const auto already = is_finished_already(record);
        if (!already) return std::unexpected(already.error());
        if (*already) {
            ++skipped_count_;
            of.taken = record.offset + 1;
            return {};
        }
    }
    if (into.file == nullptr) {
        if (const auto done = begin(into, record); !done) return done;
    } else if (into.file->is_full(host_.batch_bytes_max())) {
        const auto before = into.file->written_bytes();
        if (const auto done = into.file->write(); !done) return done;
        bytes_count_ += into.file->written_bytes() - before;
    }
    const auto reason = into.file->append(record.value);
    if (!reason.empty()) return take_without_row(record, reason, answer);
    of.taken = record.offset + 1;
    into.range.last = record.offset;
    into.touched_ms = now_ms_;
    const bool large = into.owner != nullptr && into.file->size_bytes() >= options_.roll_size_bytes;
    return large ? finish(into) : result<>{};
}

result<> file_sink::take_without_row(const weir_record& record, std::string_view reason,
                                     weir_result& answer) {
    auto& of = *at_partition_;
    const auto& rows = at_slot_->file->rows();
    if (rows.last_refusal() == row_writer::refusal::extra_field) {
        auto columns = rows.wider_columns();
        if (const auto done = finish(*at_slot_); !done) return done;
        of.next_columns = std::move(columns);
        return take(record, answer);
    }
    of.taken = record.offset + 1;
    if (rows.last_refusal() == row_writer::refusal::bad)
        refuse(of, record, std::string(reason), answer);
    return {};
}

void file_sink::report_left_out(slot& of) {
    for (const auto& name : of.file->rows().take_left_out_names()) {
        if (left_out_names_.size() >= logged_names_max || !left_out_names_.insert(name).second)
            continue;
        std::string line = "the field ";
        base::json::append_quoted(line, name);
        host_.warn(line + " is omitted from the CSV rows, because columns does not list it");
    }
}

sdk::outcome file_sink::put(std::span<const weir_record> records, std::span<weir_result> results) {
    now_ms_ = clock_();
    renew_locks();
    is_again_ = again_;
    if (!again_) refused_.clear();
    again_ = true;
    if (const auto done = finish_due(false); !done) return outcome_of(done.error());
    for (std::size_t index = 0; index < records.size(); ++index) {
        input_topic_ = host_.input_topic(records[index], index);
        if (const auto done = take(records[index], results[index]); !done)
            return outcome_of(done.error());
    }
    again_ = false;
    if (now_ms_ - report_every_ms >= reported_ms_) report();
    if (refused_.empty()) return sdk::ok();
    for (std::size_t index = 0; index < records.size(); ++index) {
        if (results[index].status == WEIR_OK) continue;
        const auto* of = find(host_.input_topic(records[index], index), records[index].partition);
        for (const auto& each : refused_) {
            if (each.of == of && each.offset == records[index].offset)
                results[index].reason = sdk::text(each.reason);
        }
    }
    return sdk::ok();
}

result<> file_sink::sync_appended() {
    for (auto* each : open_) {
        const auto before = each->file->written_bytes();
        const auto done = each->file->finish(options_.sync);
        bytes_count_ += each->file->written_bytes() - before;
        // The next put() tries again, and so reports the problem even if no record comes.
        each->due = each->due || !done;
        if (!done) return done;
    }
    return {};
}

sdk::outcome file_sink::committable(std::span<weir_partition> partitions) {
    if (!options_.path.has_offset()) {
        const auto done = sync_appended();
        return done ? sdk::ok() : outcome_of(done.error());
    }
    for (auto& each : partitions) {
        auto* of = find(sdk::view(each.topic), each.partition);
        if (of == nullptr) continue;
        for (const auto& [name, at] : of->slots) {
            if (at->file != nullptr) each.offset = std::min(each.offset, at->range.first);
        }
        of->files->may_commit(each.offset);
    }
    return sdk::ok();
}

sdk::outcome file_sink::flush() {
    now_ms_ = clock_();
    const auto done = options_.path.has_offset() ? finish_due(true) : sync_appended();
    report();
    return done ? sdk::ok() : outcome_of(done.error());
}

void file_sink::report() {
    reported_ms_ = now_ms_;
    for (auto* each : open_)
        report_left_out(*each);
    host_.gauge("weir_file_sink_files_open", "Files that are being written.",
                static_cast<double>(open_.size()));
    host_.counter("weir_file_sink_files_finished_total",
                  "Files that were finished and renamed to their final name.",
                  static_cast<double>(finished_count_));
    host_.counter("weir_file_sink_written_bytes_total", "Bytes written to files.",
                  static_cast<double>(bytes_count_));
    host_.counter("weir_file_sink_records_skipped_total",
                  "Redelivered records that were skipped because a finished file contains them.",
                  static_cast<double>(skipped_count_));
    host_.counter("weir_file_sink_fields_left_out_total",
                  "Fields omitted from CSV rows because they have no column.",
                  static_cast<double>(left_out_count_));
}

}  // namespace weir::connectors::file::sink
