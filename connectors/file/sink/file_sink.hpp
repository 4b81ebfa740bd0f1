// file_sink: the task of the file sink: leads each record to its file, and finishes files when
// their time has come.
//
// With {offset} in the path a file is hidden until it is finished, and an offset may be committed
// once all files with earlier records are. Without it lines are appended, and may be committed once
// they are on the medium.
//
// One thread at a time, as the host promises. Disk and clock come from outside.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "connect/files/spill_file.hpp"
#include "connect/sdk/plugin.hpp"
#include "connectors/file/sink/partition_store.hpp"
#include "connectors/file/sink/sink_figures.hpp"
#include "connectors/file/sink/sink_file.hpp"

namespace weir::connectors::file::sink {

class bucket_writer;
struct parquet_format;

// Milliseconds that only grow.
using steady_clock_ms = std::function<std::int64_t()>;

class file_sink final : public sdk::sink {
  public:
    static sdk::outcome create(const sdk::host& host, const sdk::settings& settings,
                               weir_sink_wish& wish, std::unique_ptr<sdk::sink>& task);
    static void check(const sdk::settings& settings, bool reach, sdk::problems& into);
    static sdk::outcome plan(const sdk::host& host, const sdk::change& change);
    static sdk::outcome set_offsets(const sdk::host& host, const sdk::settings& settings,
                                    std::span<const weir_partition> partitions);

    file_sink(const sdk::host& host, sink_options options, std::unique_ptr<disk> on,
              steady_clock_ms clock);
    ~file_sink() override;

    sdk::outcome open(std::span<const weir_partition> partitions) override;
    sdk::outcome close(std::span<const weir_partition> partitions) override;
    sdk::outcome put(std::span<const weir_record> records, std::span<weir_result> results) override;
    sdk::outcome committable(std::span<weir_partition> partitions) override;
    sdk::outcome flush() override;
    void request_stop() override;

  private:
    struct partition;
    struct slot;
    struct refused {
        const partition* of = nullptr;
        std::int64_t offset = 0;
        std::string reason;
    };

    // Where the previous record went, and what else goes there.
    struct last_route {
        partition* input = nullptr;
        slot* to = nullptr;
        time_span span;
        std::string key;
        std::string topic;
    };

    void note_skipped(partition& of, std::int64_t offset);
    partition* find(std::string_view topic, std::int32_t number);
    std::unique_ptr<partition> make_partition(const weir_partition& given);
    result<> open_store(partition& of, std::int64_t start);
    partition* add_partition(std::unique_ptr<partition> made);
    result<partition*> take_partition(const weir_partition& given);
    result<> open_objects(std::span<const weir_partition> partitions);
    std::unique_ptr<partition> drop_partition(partition& gone);
    result<> begin_reading(partition& of, std::int64_t offset);
    result<> read_anew(const weir_record& record);
    result<> use_unique_names(partition& input);
    result<> route(const weir_record& record, std::string& reason);
    bool is_routed(const weir_record& record) const;
    slot& slot_of(partition& of, std::string name);
    result<> take(const weir_record& record, weir_result& answer);
    result<bool> is_finished_already(const weir_record& record);
    result<> begin(slot& of, const weir_record& first);
    bool takes_no_row(const weir_record& record, weir_result& answer);
    result<> append(const weir_record& record, weir_result& answer);
    result<> counted(slot& of, const std::function<result<>(sink_file&)>& call);
    void count_memory(slot& of);
    result<> release_memory();
    void report_left_out(slot& of);
    bool must_spare_descriptors();
    result<> make_room();
    result<> finish(slot& of);
    result<> finish_due(bool all);
    result<> publish();
    result<> sync_appended();
    void remove_slot(slot& of);
    void refuse(const partition& of, const weir_record& record, std::string reason,
                weir_result& answer);
    void report();
    void renew_locks();

    sdk::outcome take_all(std::span<const weir_record> records, std::span<weir_result> results);
    void touch(slot& of, const weir_record& record);
    bool is_idle(const slot& of) const;

    sdk::host host_;
    bool has_warned_of_descriptors_ = false;
    sink_options options_;
    std::unique_ptr<disk> disk_;
    steady_clock_ms clock_;
    spill_file spill_;
    std::unique_ptr<bucket_writer> bucket_;    // with a path in S3
    std::unique_ptr<parquet_format> parquet_;  // with that format
    // By number and topic; the key views the partition's own name.
    std::map<std::pair<std::int32_t, std::string_view>, std::unique_ptr<partition>> partitions_;
    // Of appended files; those of files with {offset} are with their partitions.
    std::unordered_map<std::string, std::unique_ptr<slot>> appended_;
    std::vector<slot*> open_;  // with a file

    std::size_t memory_bytes_ = 0;  // of these

    last_route at_;
    std::string_view input_topic_;  // of the current record, before any router

    // Records that put() has refused, for when the same call is made again.
    std::vector<refused> refused_;
    std::set<std::string> left_out_names_;  // that were logged
    bool again_ = false;                    // the call before ended early
    bool is_again_ = false;                 // this call is the same one
    std::int64_t now_ms_ = 0;
    struct file_work {
        std::int64_t spent_ms = 0;  // in calls of put() that have begun or finished a file
        std::uint64_t begun_count = 0;
    } work_;
    std::uint64_t uses_ = 0;
    sink_figures figures_;
    std::int64_t reported_ms_ = INT64_MIN;
    std::int64_t renewed_ms_ = now_ms_;
    lock_watch watch_;
};

}  // namespace weir::connectors::file::sink
