// position_writer: adds the source's positions (slot/FORMAT.md) to a batch.
#pragma once

#include "connectors/postgres/source/signal_performer.hpp"

namespace weir::connectors::postgres {

class position_writer {
  public:
    position_writer(source_state& task, topic_flaws& flaws, backfill_requests& requests,
                    const signal_performer& signals)
        : task_(task), flaws_(flaws), requests_(requests), signals_(signals) {}

    // Gives the claim to the slot that the source is about to create.
    void give_claim();
    bool has_given_claim() const;
    bool is_claim_committed() const {
        return has_given_claim() && task_.committed_batches >= claimed_in_;
    }

    // Whether the batch of the stream is worth a position.
    bool is_due() const;
    void give(const position& at);

  private:
    using clock = std::chrono::steady_clock;

    void give_columns();

    source_state& task_;
    topic_flaws& flaws_;
    backfill_requests& requests_;
    const signal_performer& signals_;
    // The texts that the batch's positions point to.
    struct {
        std::string log;
        std::string tables;
        std::string claim;
        std::string columns;
    } offsets_;
    std::uint64_t claimed_in_ = 0;  // the batch that had the claim; 0: an earlier task's
    clock::time_point position_given_at_;
};

}  // namespace weir::connectors::postgres
