// durable_store: a state_store whose changes commit in the owner's Kafka transactions. The topic is
// the state; the file is a copy. One thread at a time.
//
// For each transaction: change the store, call send_changes(), commit in Kafka, call
// on_committed(). After a failure or an aborted transaction, destroy the store and open it again.
#pragma once

#include <memory>

#include "connect/data/state_store.hpp"
#include "connect/worker/state/changelog.hpp"

namespace weir::connect::state {

struct store_options {
    std::string data_dir;  // empty: the copy is a temporary file
    std::string group;
    std::int64_t bytes_max = INT64_MAX;
    // Writes to partition 0 of the topic, and begins a transaction if none is open. put() and
    // erase() also call it when many changes wait. It must not use the store.
    record_function send;
    // Polled while the store opens, and every few thousand operations.
    std::function<bool()> is_stopping = [] { return false; };
    // For waiting changes and the file's dirty pages together.
    std::size_t memory_bytes = std::size_t{40} << 20;
};

class durable_store : public data::state_store {
  public:
    // Restores the last committed state. Earlier writers of the topic must have been fenced.
    static store_result<std::unique_ptr<durable_store>> open(store_options options,
                                                             changelog_reader& changelog);

    // Since the last commit, including changes that have been sent.
    virtual bool has_changes() const = 0;
    // Sends nothing if there are no changes. False: the store has failed; do not commit.
    [[nodiscard]] virtual bool send_changes() = 0;
    // The store must not have changed since send_changes(). Writes to the file, so it may fail.
    virtual void on_committed() = 0;
    // The first failure. usage() keeps its values of that moment.
    virtual const std::optional<store_failure>& failure() const = 0;
};

// "weir-state.GROUP" and "DATA_DIR/state/GROUP". FORMAT.md has the rule for unusual names.
std::string state_topic_name(std::string_view group);
std::string state_directory(const std::string& data_dir, std::string_view group);

}  // namespace weir::connect::state
