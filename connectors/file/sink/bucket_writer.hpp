// bucket_writer: what the partitions of a task share in a bucket. It publishes their finished files
// in rounds, with the requests of each step in parallel. One thread at a time.
#pragma once

#include <functional>

#include "connectors/file/sink/partition_objects.hpp"

namespace weir::connectors::file::sink {

// The key of the output directory, with a slash at its end unless it is empty.
std::string key_prefix(const sink_options& options);
// Tries every request that the sink needs. The text, if any, is a warning.
result<std::string> check_bucket(const sink_options& options);

class bucket_writer {
  public:
    static constexpr std::size_t requests_max = 16;

    // `options` and `spill` outlive it.
    bucket_writer(const sdk::host& host, const sink_options& options, spill_file& spill);

    s3::object_store& store() { return store_; }
    part_sender& sender() { return sender_; }
    spill_file& spill() { return spill_; }

    // Once for a task: warns if the store cannot fence a frozen task.
    [[nodiscard]] result<> probe();
    // Calls `step` for each number below `count`, on several threads, until one call fails.
    [[nodiscard]] static result<> for_each(std::size_t count,
                                           const std::function<result<>(std::size_t)>& step,
                                           std::size_t threads_max = requests_max);

    // Publishes if too many files wait, or too many bytes.
    [[nodiscard]] result<> make_room();
    void add(partition_objects& owner, object_upload& sealed);
    void withdraw(const partition_objects& owner);
    // After a failure that heals, the next call continues.
    [[nodiscard]] result<> publish();
    std::uint64_t published_count() const { return published_count_; }
    // For the partitions; thread safe.
    void warn(std::string_view text) const { host_.warn(text); }
    void report_removal(const result<>& removed) const;

  private:
    struct sealed_file {
        partition_objects* owner = nullptr;
        object_upload* upload = nullptr;
    };
    result<> for_owners(result<> (partition_objects::*step)());

    sdk::host host_;
    const sink_options& options_;
    spill_file& spill_;
    s3::object_store store_;
    part_sender sender_;
    std::vector<sealed_file> sealed_;
    std::uint64_t published_count_ = 0;
    bool has_probed_ = false;
};

}  // namespace weir::connectors::file::sink
