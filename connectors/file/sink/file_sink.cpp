#include "connectors/file/sink/file_sink.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/json/escape.hpp"
#include "base/text/utf8.hpp"
#include "connect/data/row_form.hpp"
#include "connect/limits/process_limits.hpp"
#include "connectors/file/sink/appended_file.hpp"
#include "connectors/file/sink/bucket_writer.hpp"
#include "connectors/file/sink/parquet_file.hpp"
#include "connectors/file/sink/partition_files.hpp"
#include "connectors/file/sink/text_file.hpp"

namespace weir::connectors::file::sink {
namespace {

constexpr std::int64_t report_every_ms = 1000;
constexpr std::size_t logged_names_max = 100;
constexpr std::size_t refused_records_max = 10'000;  // of one file, because its index lists them

std::string_view key_of(const weir_record& record) {
    const bool text = record.key.kind == WEIR_BYTES || record.key.kind == WEIR_STRING ||
                      record.key.kind == WEIR_JSON;
    return text ? std::string_view(record.key.of.data, record.key.count) : std::string_view();
}

// A record without a time belongs to 1970: a name must be the same when the record comes again.
std::int64_t time_of(const weir_record& record) {
    return std::max<std::int64_t>(record.timestamp_ms, 0);
}

// S3 refuses a key that is too long, or is not UTF-8.
std::expected<std::string, std::string> object_name(std::string name, const sink_options& options) {
    constexpr std::size_t number_bytes_max = 12;
    if (!base::is_utf8(name))
        std::ranges::replace_if(name, [](char each) { return (each & 0x80) != 0; }, '_');
    const auto size = key_prefix(options).size() + connect::files::name_of(name, INT64_MAX).size();
    if (size + number_bytes_max <= s3::key_bytes_max) return name;
    return std::unexpected(
        "the record produces a name that exceeds the 1,024 bytes of a key in S3");
}

}  // namespace

// One bucket of a partition, or one appended file.
struct file_sink::slot {
    partition* owner = nullptr;  // null: appended
    std::string name;            // of the bucket, or the path
    // Files from before a crash that have records which come again.
    std::vector<finished_file> before;
    std::unique_ptr<sink_file> file;
    text_file* text = nullptr;     // `file`, unless that is Parquet
    std::size_t memory_bytes = 0;  // of `file`, when it was last counted
    finished_file range;           // of `file`
    std::int64_t begun_ms = 0;
    // At its latest record: the clock, the time spent on files, and the record's own time.
    std::int64_t touched_ms = 0;
    std::int64_t touched_work_ms = 0;
    std::int64_t record_ms = 0;
    std::uint64_t used = 0;
    bool due = false;
};

struct file_sink::partition {
    std::string topic;
    std::int32_t number = 0;
    std::int64_t taken = -1;     // the next offset after what was taken
    std::uint32_t topic_id = 0;  // 0: unknown
    std::int64_t record_ms = 0;  // the time of its latest record
    bool has_skipped = false;
    bool has_begun = false;                  // a record was there
    std::unique_ptr<partition_store> files;  // with {offset}
    std::unordered_map<std::string, std::unique_ptr<slot>> slots;
    std::vector<std::string> next_columns;  // of the CSV file that begins with the next record
};

file_sink::file_sink(const sdk::host& host, sink_options options, std::unique_ptr<disk> on,
                     steady_clock_ms clock)
    : host_(host),
      options_(std::move(options)),
      disk_(std::move(on)),
      clock_(std::move(clock)),
      spill_(options_.data_dir),
      now_ms_(clock_()) {
    if (options_.store) bucket_ = std::make_unique<bucket_writer>(host_, options_, spill_);
    if (!options_.table) return;
    options_.table->may_change = [this](auto name) { return host_.may_change(input_topic_, name); };
    parquet_ = std::make_unique<parquet_format>(*options_.parquet_library, options_);
}

// Files that are not finished stay hidden; who opens the partition next removes them.
file_sink::~file_sink() {
    request_stop();
}

void file_sink::request_stop() {
    if (bucket_) bucket_->store().request_stop();
}

file_sink::partition* file_sink::find(std::string_view topic, std::int32_t number) {
    const auto found = partitions_.find({number, topic});
    return found == partitions_.end() ? nullptr : found->second.get();
}

std::unique_ptr<file_sink::partition> file_sink::make_partition(const weir_partition& given) {
    auto made = std::make_unique<partition>();
    made->topic = sdk::view(given.topic);
    made->number = given.partition;
    made->topic_id = given.topic_id;
    if (bucket_) {
        made->files =
            std::make_unique<partition_objects>(*bucket_, options_, made->topic, made->number);
    } else if (options_.path.has_offset()) {
        made->files =
            std::make_unique<partition_files>(*disk_, options_, made->topic, made->number);
    }
    return made;
}

// For a bucket, several threads call it at once.
result<> file_sink::open_store(partition& of, std::int64_t start) {
    const auto opened = of.files->open({.start = start, .topic_id = of.topic_id}, watch_);
    if (!opened) return std::unexpected(opened.error());
    if (!opened->empty()) host_.warn(of.topic + "-" + std::to_string(of.number) + ": " + *opened);
    if (const auto notice = of.files->take_notice(); !notice.empty()) host_.warn(notice);
    return {};
}

file_sink::partition* file_sink::add_partition(std::unique_ptr<partition> made) {
    auto& place = partitions_[{made->number, made->topic}];
    place = std::move(made);
    return place.get();
}

result<file_sink::partition*> file_sink::take_partition(const weir_partition& given) {
    auto made = make_partition(given);
    // They would share an index, so the task would wait for its own lock.
    for (const auto& [name, each] : partitions_) {
        if (!made->files || options_.path.has_topic()) break;
        if (each->number == made->number && each->topic != made->topic)
            return std::unexpected(same_names(each->topic, made->topic));
    }
    watch_.set_time(clock_());
    const auto opened = made->files ? open_store(*made, given.offset) : result<>{};
    if (!opened) return std::unexpected(opened.error());
    return add_partition(std::move(made));
}

result<> file_sink::open_objects(std::span<const weir_partition> partitions) {
    if (auto probed = bucket_->probe(); !probed) return probed;
    std::vector<std::unique_ptr<partition>> made;
    for (const auto& each : partitions)
        made.push_back(make_partition(each));
    const auto open_one = [&](std::size_t at) {
        return open_store(*made[at], partitions[at].offset);
    };
    if (auto opened = bucket_writer::for_each(made.size(), open_one); !opened) return opened;
    for (auto& each : made)
        add_partition(std::move(each));
    return {};
}

// Its open files are not committed: whoever reads on from there writes them again.
std::unique_ptr<file_sink::partition> file_sink::drop_partition(partition& gone) {
    at_ = {};
    for (const auto& [name, each] : gone.slots)
        memory_bytes_ -= each->memory_bytes;
    std::erase_if(open_, [&gone](const slot* each) { return each->owner == &gone; });
    std::erase_if(refused_, [&gone](const refused& each) { return each.of == &gone; });
    gone.slots.clear();
    return std::move(partitions_.extract({gone.number, gone.topic}).mapped());
}

sdk::outcome file_sink::open(std::span<const weir_partition> partitions) {
    if (auto closed = close(partitions); !closed.is_ok()) return closed;
    if (bucket_) {
        const auto opened = open_objects(partitions);
        return opened ? sdk::ok() : outcome_of(opened.error());
    }
    // Of all of them before the first one is changed.
    for (const auto& each : partitions) {
        if (!options_.path.has_offset()) break;
        if (const auto known = make_partition(each)->files->check_format(); !known)
            return outcome_of(known.error());
    }
    // All locks are watched at the same time.
    auto outcome = sdk::ok();
    for (const auto& each : partitions) {
        const auto made = take_partition(each);
        if (!made) outcome = outcome_of(made.error());
        if (!made && !made.error().is_locked) break;
    }
    return outcome;
}

void file_sink::renew_locks() {
    if (now_ms_ - renewed_ms_ < partition_lock::renew_every_ms) return;
    renewed_ms_ = now_ms_;
    for (const auto& [name, each] : partitions_) {
        if (each->files) each->files->renew_lock();
    }
}

sdk::outcome file_sink::close(std::span<const weir_partition> partitions) {
    // Another task may append to them next.
    const bool appends = !options_.path.has_offset() && !partitions.empty();
    const auto finished = appends ? finish_due(true) : result<>{};
    std::vector<std::pair<std::unique_ptr<partition>, std::int64_t>> dropped;
    for (const auto& each : partitions) {
        if (auto* found = find(sdk::view(each.topic), each.partition))
            dropped.emplace_back(drop_partition(*found), each.offset);
    }
    const auto release = [&](std::size_t at) {
        const auto& [gone, committed] = dropped[at];
        return gone->files ? gone->files->release(committed) : result<>{};
    };
    // The next task clears away what remains.
    (void)bucket_writer::for_each(dropped.size(), release,
                                  bucket_ ? bucket_writer::requests_max : 1);
    // Rows that did not fit on the disk are still buffered, and a later call writes them.
    return finished || finished.error().heals ? sdk::ok() : outcome_of(finished.error());
}

bool file_sink::is_routed(const weir_record& record) const {
    if (at_.to == nullptr || at_.input->number != record.partition) return false;
    if (at_.input->topic != input_topic_ || at_.topic != sdk::view(record.topic)) return false;
    const auto time = time_of(record);
    if (time < at_.span.from_ms || time >= at_.span.until_ms) return false;
    return !options_.path.has_key() || at_.key == key_of(record);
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
    at_.to = nullptr;
    const auto topic = sdk::view(record.topic);
    at_.input = find(input_topic_, record.partition);
    if (at_.input == nullptr) {
        const auto made = take_partition({sdk::text(input_topic_), record.partition, 0, -1});
        if (!made) return std::unexpected(made.error());
        at_.input = *made;
    }
    if (topic != input_topic_) {
        if (const auto done = use_unique_names(*at_.input); !done) return done;
    }
    const auto key = key_of(record);
    auto name = options_.path.bucket({.topic = topic,
                                      .partition = record.partition,
                                      .timestamp_ms = time_of(record),
                                      .key = key});
    if (name && bucket_) name = object_name(std::move(*name), options_);
    if (!name) {
        reason = std::move(name.error());
        return {};
    }
    at_.to = &slot_of(*at_.input, std::move(*name));
    at_.to->used = ++uses_;
    at_.topic = topic;
    at_.span = options_.path.span(time_of(record));
    if (options_.path.has_key()) at_.key = key;
    return {};
}

void file_sink::refuse(const partition& of, const weir_record& record, std::string reason,
                       weir_result& answer) {
    refused_.push_back({&of, record.offset, std::move(reason)});
    answer.status = WEIR_BAD_RECORD;
    if (auto* in = at_.to; in != nullptr && in->owner != nullptr && in->file != nullptr) {
        in->range.refused.push_back(record.offset);
        in->due |= in->range.refused.size() >= refused_records_max;
    }
    // The texts are set when the call ends: the list may still move.
}

// Where the group's offset was set back, what is in finished files is written again.
result<> file_sink::begin_reading(partition& of, std::int64_t offset) {
    of.has_begun = true;
    if (!of.files || !of.files->is_committed(offset)) return {};
    host_.warn(of.topic + "-" + std::to_string(of.number) + ": reading begins at offset " +
               std::to_string(offset) +
               ", before the committed offset; records that are already in finished files will be "
               "written again");
    for (const auto& [name, each] : of.slots)
        each->before.clear();
    return of.files->forget();
}

// Records come again after a crash, but the sink cannot tell that from a reset of its group.
void file_sink::note_skipped(partition& of, std::int64_t offset) {
    ++figures_.skipped_records;
    if (std::exchange(of.has_skipped, true)) return;
    host_.warn(
        of.topic + "-" + std::to_string(of.number) + ": from offset " + std::to_string(offset) +
        ", skipping records that finished files already have, as is usual after a crash. If you "
        "have reset the group or restored a backup, run `weir reset` for this sink to write them");
}

// Offsets that go back while a partition is read are those of another topic of this name.
result<> file_sink::read_anew(const weir_record& record) {
    const auto& of = *at_.input;
    host_.warn(of.topic + "-" + std::to_string(of.number) + ": offsets went back from " +
               std::to_string(of.taken) + " to " + std::to_string(record.offset) +
               ": the topic was recreated; its existing files are kept");
    const auto id = of.topic_id;
    if (const auto gone = drop_partition(*at_.input); gone->files) (void)gone->files->release(-1);
    const auto made = take_partition({sdk::text(input_topic_), record.partition, id, -1});
    if (!made) return std::unexpected(made.error());
    (*made)->has_begun = true;
    return (*made)->files ? (*made)->files->forget() : result<>{};
}

// Whether the record is in a file that was finished before this task began. One that does not
// look as it did then is of another topic of the same name.
result<bool> file_sink::is_finished_already(const weir_record& record) {
    auto& before = at_.to->before;
    while (!before.empty() && record.offset > before.front().last)
        before.erase(before.begin());
    // Ranges can overlap, because a later file may contain a record that an earlier one refused.
    auto found = before.begin();
    for (;; ++found) {
        if (found == before.end() || record.offset < found->first) return false;
        if (record.offset <= found->last &&
            !std::ranges::binary_search(found->refused, record.offset))
            break;
    }
    if (record.offset != found->first || time_of(record) == found->first_ms) return true;
    host_.warn(at_.input->topic + "-" + std::to_string(at_.input->number) +
               ": the topic was recreated; its existing files are kept");
    for (const auto& [name, each] : at_.input->slots)
        each->before.clear();
    if (const auto done = at_.input->files->forget(); !done) return std::unexpected(done.error());
    return false;
}

// A sink with many files leaves descriptors for other connectors.
bool file_sink::must_spare_descriptors() {
    using connect::limits::priority;
    constexpr std::size_t many_files = 16;
    const auto rank = open_.size() < many_files ? priority::first : priority::extra;
    if (bucket_ || open_.size() < 2 || !connect::limits::lacks_descriptors(rank)) return false;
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
    if (parquet_) {
        of.file = std::make_unique<parquet_file>(std::move(*opened), *parquet_, spill_);
    } else {
        const bool has_header = (*opened)->size_bytes() > 0;
        auto made =
            std::make_unique<text_file>(std::move(*opened), options_.packing, options_.rows);
        of.text = made.get();
        of.file = std::move(made);
        if (has_header) of.text->rows().skip_header();
        if (of.owner != nullptr)
            of.text->rows().set_columns(std::exchange(of.owner->next_columns, {}));
    }
    of.range = {first.offset, first.offset, time_of(first), of.name};
    of.begun_ms = now_ms_;
    touch(of, first);
    of.due = false;
    open_.push_back(&of);
    ++work_.begun_count;
    return {};
}

void file_sink::remove_slot(slot& of) {
    if (at_.to == &of) at_.to = nullptr;
    std::erase(open_, &of);
    memory_bytes_ -= of.memory_bytes;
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
    const auto written = counted(of, [this](auto& file) { return file.finish(options_.sync); });
    if (!written) return written;
    report_left_out(of);
    if (of.owner != nullptr) {
        auto& files = *of.owner->files;
        if (const auto done = files.finish(of.range); !done) return done;
        if (const auto notice = files.take_notice(); !notice.empty()) host_.warn(notice);
        ++figures_.finished_files;
    }
    if (of.text != nullptr) figures_.omitted_fields += of.text->rows().left_out();
    remove_slot(of);
    return {};
}

void file_sink::touch(slot& of, const weir_record& record) {
    of.touched_ms = now_ms_;
    of.touched_work_ms = work_.spent_ms;
    of.record_ms = time_of(record);
    if (of.owner != nullptr) of.owner->record_ms = of.record_ms;
}

// Records wait while files are begun and finished, so counting that time would finish ever more
// files. It counts only if the records' own times show the pause too.
bool file_sink::is_idle(const slot& of) const {
    const auto quiet_ms = now_ms_ - of.touched_ms;
    const bool has_paused =
        of.owner == nullptr || of.owner->record_ms - of.record_ms >= options_.roll_idle_ms;
    const auto busy_ms = has_paused ? 0 : work_.spent_ms - of.touched_work_ms;
    return quiet_ms - busy_ms >= options_.roll_idle_ms;
}

result<> file_sink::finish_due(bool all) {
    for (std::size_t index = open_.size(); index-- > 0;) {
        auto& each = *open_[index];
        const bool old = each.owner != nullptr && now_ms_ - each.begun_ms >= options_.roll_every_ms;
        if (!(all || each.due || old || is_idle(each))) continue;
        if (const auto done = finish(each); !done) return done;
    }
    return publish();
}

result<> file_sink::publish() {
    return bucket_ ? bucket_->publish() : result<>{};
}

result<> file_sink::counted(slot& of, const std::function<result<>(sink_file&)>& call) {
    const auto before = of.file->written_bytes();
    auto done = call(*of.file);
    figures_.written_bytes += of.file->written_bytes() - before;
    count_memory(of);
    return done;
}

void file_sink::count_memory(slot& of) {
    memory_bytes_ -= std::exchange(of.memory_bytes, of.file->memory_bytes());
    memory_bytes_ += of.memory_bytes;
}

// The counted bytes get a quarter of `memory`. Buffers may have twice their size, and encoding a
// row group and sending parts need the rest.
result<> file_sink::release_memory() {
    auto largest = open_;
    std::ranges::sort(largest, std::greater(), &slot::memory_bytes);
    for (auto* each : largest) {
        if (memory_bytes_ <= options_.memory_bytes / 6) break;
        if (auto done = counted(*each, &sink_file::release_memory); !done) return done;
    }
    return {};
}

result<> file_sink::take(const weir_record& record, weir_result& answer) {
    if (!is_routed(record)) {
        std::string reason;
        if (const auto done = route(record, reason); !done) return done;
        if (!reason.empty() && record.offset >= at_.input->taken) {
            refuse(*at_.input, record, std::move(reason), answer);
            at_.input->taken = record.offset + 1;
            return {};
        }
    }
    if (record.offset < at_.input->taken && !is_again_) {
        if (const auto done = read_anew(record); !done) return done;
        return take(record, answer);
    }
    auto& of = *at_.input;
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
    const auto is_written =
        of.files && record.offset < of.files->written_below() ? true : is_finished_already(record);
    if (!is_written) return std::unexpected(is_written.error());
    if (*is_written) note_skipped(of, record.offset);
    // Parquet has to see a delete to recognize its tombstone.
    const bool has_no_row = (parquet_ && parquet_->table.skips(record)) || *is_written;
    if (!has_no_row && !takes_no_row(record, answer)) return append(record, answer);
    of.taken = record.offset + 1;
    if (at_.to->file == nullptr && at_.to->before.empty()) remove_slot(*at_.to);
    return {};
}

bool file_sink::takes_no_row(const weir_record& record, weir_result& answer) {
    if (options_.tombstones == tombstone_rule::write) return false;
    const auto& value = record.value;
    if (parquet_ ? !connect::data::row_form(value).is_absent() : value.kind != WEIR_NULL)
        return false;
    if (options_.tombstones == tombstone_rule::fail)
        refuse(*at_.input, record, "the value is null, and tombstone is \"fail\"", answer);
    return true;
}

result<> file_sink::append(const weir_record& record, weir_result& answer) {
    auto& of = *at_.input;
    auto& into = *at_.to;
    if (memory_bytes_ > options_.memory_bytes / 4) {
        if (const auto done = release_memory(); !done) return done;
    }
    if (into.file == nullptr) {
        if (const auto done = begin(into, record); !done) return done;
    } else if (into.file->is_full(host_.batch_bytes_max())) {
        if (const auto done = counted(into, &sink_file::write); !done) return done;
    }
    const auto verdict = into.file->append(record);
    if (verdict == sink_file::verdict::other_file) {
        auto columns = into.text ? into.text->rows().wider_columns() : std::vector<std::string>();
        if (const auto done = finish(into); !done) return done;
        of.next_columns = std::move(columns);
        return take(record, answer);
    }
    of.taken = record.offset + 1;
    if (verdict == sink_file::verdict::bad) {
        refuse(of, record, std::string(into.file->reason()), answer);
        // A file must not be named after a bad record, which may come again and begin another.
        if (into.owner != nullptr && into.file->row_count() == 0) return finish(into);
    }
    if (verdict != sink_file::verdict::added) return {};
    into.range.last = record.offset;
    touch(into, record);
    count_memory(into);
    const bool is_complete = into.file->size_bytes() >= options_.roll_size_bytes ||
                             into.file->row_count() >= options_.roll_records;
    return into.owner != nullptr && is_complete ? finish(into) : result<>{};
}

void file_sink::report_left_out(slot& of) {
    if (of.text == nullptr) return;
    for (const auto& name : of.text->rows().take_left_out_names()) {
        if (left_out_names_.size() >= logged_names_max || !left_out_names_.insert(name).second)
            continue;
        std::string line = "the field ";
        base::json::append_quoted(line, name);
        host_.warn(line + " is omitted from the CSV rows, because columns does not list it");
    }
}

sdk::outcome file_sink::put(std::span<const weir_record> records, std::span<weir_result> results) {
    now_ms_ = clock_();
    const auto before = std::pair(open_.size(), work_.begun_count);
    auto done = take_all(records, results);
    if (before != std::pair(open_.size(), work_.begun_count)) {
        const auto began_ms = std::exchange(now_ms_, clock_());
        work_.spent_ms += now_ms_ - began_ms;
    }
    return done;
}

sdk::outcome file_sink::take_all(std::span<const weir_record> records,
                                 std::span<weir_result> results) {
    renew_locks();
    if (parquet_) parquet_->table.start_batch();
    is_again_ = again_;
    if (!again_) refused_.clear();
    again_ = true;
    if (const auto done = finish_due(false); !done) return outcome_of(done.error());
    for (std::size_t index = 0; index < records.size(); ++index) {
        input_topic_ = host_.input_topic(records[index], index);
        if (const auto done = take(records[index], results[index]); !done)
            return outcome_of(done.error());
    }
    if (const auto done = publish(); !done) return outcome_of(done.error());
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
        const auto done = counted(*each, [this](auto& file) { return file.finish(options_.sync); });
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
        each.offset = of->files->may_commit(each.offset);
        if (!of->files->is_held_back()) continue;
        for (const auto& [name, at] : of->slots)
            at->due |=
                at->file != nullptr && at->range.first < of->taken - (of->taken - each.offset) / 2;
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
    figures_.open_files = open_.size();
    if (bucket_) figures_.finished_files = bucket_->published_count();
    if (parquet_) {
        for (const auto& each : parquet_->table.take_warnings())
            host_.warn(each);
        figures_.unfit_values = parquet_->table.unfit_count();
    }
    figures_.report(host_);
}

}  // namespace weir::connectors::file::sink
