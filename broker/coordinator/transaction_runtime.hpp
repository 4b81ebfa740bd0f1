// transaction_runtime: drives transaction_core for one partition of __transaction_state: loads it,
// appends its records, lets replies go when what was appended before them is committed, and has the
// markers of decided transactions written, as often as it takes.
// Owned by the partition's shard; every call runs there.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>

#include "broker/coordinator/state_log.hpp"
#include "broker/coordinator/transaction/core/transaction_core.hpp"
#include "broker/coordinator/waiting_room.hpp"
#include "broker/io/task_group.hpp"

namespace weir::broker::coordinator {

// Writes a transaction's markers to its partitions, wherever they are. Returns the partitions that
// have to be tried again.
using marker_writer = std::function<io::task<std::vector<topic_partition>>(
    transaction::marker_work, std::int32_t coordinator_epoch)>;

class transaction_runtime : public std::enable_shared_from_this<transaction_runtime> {
  public:
    transaction_runtime(io::shard& home, replication::replica_manager& replicas,
                        replication::partition_ref partition,
                        const transaction::core_options& options, marker_writer writer,
                        io::task_group& tasks);

    // As state_log::load_some; nothing may be asked before it returns true. Then it begins to write
    // the markers that are missing.
    std::expected<bool, error_code> load_some();

    using step = std::function<void(transaction::transaction_core&, transaction::request_token,
                                    transaction::time_ms, transaction::effects&)>;
    // When an answer leaves: once what the step has appended is durable; or at once, for those who
    // write behind it, on this shard, and tell nobody before that is durable; or before ask()
    // waits, since all of it became durable in one piece (README.md).
    enum class answers : std::uint8_t { when_durable, at_once, by_now };
    // Runs a step that answers `token`, and waits for the answer. The error when the answer cannot
    // be made durable any more.
    io::task<std::expected<transaction::answer, error_code>> ask(
        step call, answers when = answers::when_durable);
    // Whether `by_now` can be: for the end of this id's transaction, whose records are on this
    // shard or durable.
    bool can_end_now(const std::string& transactional_id) const;
    // Runs a step that reads; its result counts when all it may have seen is committed.
    io::task<error_code> read(std::function<void(const transaction::transaction_core&)> call);

    // Waits while the id's transaction is ending: its markers are being written. False at once when
    // it is not.
    io::task<bool> wait_for_end(std::string transactional_id, io::time_point deadline);

    // Steps without a request.
    void tick();
    void expire_ids();
    const transaction::transaction_core& core() const { return core_; }
    // The partition is no more: everyone who waits gets `error`, no marker is tried again.
    void fail(error_code error) { log_.fail(error); }
    bool was_sole_replica() const { return log_.partition()->was_sole_replica(); }
    bool is_failed() const { return log_.is_failed(); }

  private:
    // The core, told what the metadata says now.
    transaction::transaction_core& core_now();
    void carry_out(transaction::effects effects, answers when = answers::when_durable);
    bool shares_round(const transaction::marker_work& work) const;
    static io::task<void> finish(std::shared_ptr<transaction_runtime> self,
                                 transaction::marker_work work);

    io::shard& home_;
    replication::replica_manager& replicas_;
    transaction::transaction_core core_;
    marker_writer write_;
    io::task_group& tasks_;
    waiting_room<transaction::answer> waiting_;
    io::condition ended_;  // some transaction
    state_log log_;
};

}  // namespace weir::broker::coordinator
