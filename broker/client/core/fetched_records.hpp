// fetched_records: goes over the records of a fetched part, as Kafka's clients do: leaves out what
// is no record, what was not asked for, and what was aborted. Every batch is checked. Pure.
#pragma once

#include <functional>
#include <set>

#include "broker/client/core/fetch_types.hpp"
#include "broker/client/core/reused_memory.hpp"
#include "broker/protocol/record_reader.hpp"

namespace weir::broker::client {

// The batches at the front of `records` that are whole, and the offset behind them; `first` if
// there is nothing at or above it. Without any whole batch what is wrong with the first.
struct whole_batches {
    std::size_t size = 0;
    std::int64_t next = 0;
    std::int64_t first_gap = 0;  // `next`, or the start of the first batch that compaction changed
};
std::expected<whole_batches, protocol::batch_errc> whole_batches_in(base::bytes_view records,
                                                                    std::int64_t first);

using kept_memory = std::vector<std::shared_ptr<const void>>;

class fetched_records {
  public:
    using visitor = std::function<void(const fetched_record&)>;
    // `inflating` outlives it.
    fetched_records(fetched_part& of, bool committed_only, reused_memory& inflating)
        : rest_(of.records),
          next_(of.first),
          committed_only_(committed_only),
          inflating_(&inflating),
          aborted_(std::move(of.aborted)) {}

    // Visits at most `count_max` records, and returns how many. What they are views of, but for
    // the answer itself, goes into `memory`.
    std::size_t take(std::size_t count_max, const visitor& visit, kept_memory& memory);
    // Nothing is left, or nothing that can be read.
    bool is_over() const { return !batch_ && (rest_.empty() || damage_); }
    const std::optional<protocol::batch_errc>& damage() const { return damage_; }
    // Everything below it was visited or left out.
    std::int64_t next() const { return next_; }

  private:
    struct open_batch {
        protocol::batch_view header;
        protocol::record_reader records;
        std::shared_ptr<base::bytes> inflated;  // null when it is not compressed
    };

    bool open_next();
    bool is_left_out(const protocol::batch_view& batch);
    void leave(const protocol::batch_view& batch);
    void fail(protocol::batch_errc why);

    base::bytes_view rest_;
    std::int64_t next_;
    bool committed_only_;
    reused_memory* inflating_;
    std::vector<aborted_transaction> aborted_;  // by their first offset
    std::size_t begun_ = 0;                     // of those: the ones that lie behind
    std::set<producer_id> aborting_;
    std::optional<open_batch> batch_;
    std::optional<protocol::batch_errc> damage_;
};

}  // namespace weir::broker::client
