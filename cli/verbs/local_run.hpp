// local_run: drives a stateful transform whose state is in memory, for `weir sql`, `weir test` and
// `weir check`. Pure. After an error with `is_of_statement`, the run cannot continue.
#pragma once

#include "connect/data/memory_store.hpp"
#include "connect/data/stateful_transform.hpp"

namespace weir::cli::verbs {

// It discards what the transform reports, unless a derived class overrides the listener.
class local_run : private connect::data::result_listener {
  public:
    using outcome = connect::data::stateful_transform::outcome;
    using partition = connect::data::input_partition;
    using record = connect::data::topic_record;

    // Counts keys and values. The map that holds small entries takes about seven times as much.
    static constexpr std::int64_t state_bytes_max = std::int64_t{256} << 20;

    // `transform` is stateful.
    explicit local_run(std::unique_ptr<connect::data::stream_transform> transform)
        : transform_(std::move(transform)) {}

    // Call it first, and again when a fact changes.
    outcome assign(std::span<const connect::data::partition_facts> facts);
    const std::vector<partition*>& partitions() const { return partitions_; }
    // Learns the types of each topic from its first readable record in `sample`.
    outcome inspect(std::span<const record> sample);

    // Passes the next record of a partition. A bad record is an error, and is skipped. False: the
    // record must wait, or offsets moved back; read on from the partitions' `next_offset`.
    std::expected<bool, connect::data::stream_error> take(partition& from, const record& next,
                                                          std::int64_t now_us);
    // The partition has no further record below `offset`.
    void reach(partition& from, std::int64_t offset);
    // Ends a step. False: the results wait, for records that are read again or for a repair.
    std::expected<bool, connect::data::stream_error> publish(std::int64_t now_us);
    // How often offsets have moved back.
    int rewinds() const { return rewinds_; }

    connect::data::stateful_transform& transform() const { return *transform_->stateful(); }
    const connect::data::state_store& store() const { return store_; }

  private:
    bool on_result(const record&) override { return true; }
    void on_row_error(const connect::data::row_error&) override {}
    void on_late(const record&, std::int64_t) override {}
    void on_rebuild(std::string_view) override {}
    void on_safe_point() override {}

    outcome complete(outcome done);

    connect::data::memory_store store_{state_bytes_max};
    std::unique_ptr<connect::data::stream_transform> transform_;
    std::vector<partition*> partitions_;
    int rewinds_ = 0;
    bool is_open_ = false;
};

}  // namespace weir::cli::verbs
