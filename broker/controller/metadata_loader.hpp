// metadata_loader: applies the committed records of the metadata log to an image and publishes it
// to the node. It is the only way that metadata reaches a node, also on the active controller. It
// writes a snapshot now and then. Owned by the quorum's shard.
#pragma once

#include <unordered_set>

#include "broker/controller/core/metadata_replay.hpp"
#include "broker/controller/publisher.hpp"
#include "broker/io/task_group.hpp"
#include "broker/raft/quorum.hpp"

namespace weir::broker::controller {

class metadata_loader {
  public:
    // A snapshot is written after each `snapshot_bytes` of records.
    metadata_loader(raft::quorum& quorum, std::int64_t snapshot_bytes);

    void start();
    io::task<void> stop();
    // Publishes the whole image, and from then on each change. Completes after the first.
    io::task<void> subscribe(metadata_publisher publish);

    // The same condition as the quorum's; it is also notified after each publication.
    io::condition& changed() { return quorum_.changed(); }
    // The newest image that the subscriber has applied.
    const metadata_image& image() const { return *published_; }
    const metadata_snapshot& published() const { return published_; }
    offset end() const { return published_->applied_offset + 1; }
    // The image has all that the current leader has committed.
    bool is_caught_up() const;
    // Completes when the image has the records below `end`, or at the deadline.
    io::task<void> wait_for(offset end, io::time_point deadline);
    bool is_in_transaction() const { return replay_->is_in_transaction(); }
    // The topics that the log deleted before there was a subscriber.
    const std::unordered_set<topic_id>& removed_topics() const { return removed_topics_; }

  private:
    io::task<void> run();
    void begin_image();
    std::expected<void, std::string> load_next();
    std::expected<void, std::string> take(const metadata_record& record);
    io::task<void> save_snapshot();

    raft::quorum& quorum_;
    std::int64_t snapshot_bytes_;
    metadata_image image_;
    metadata_delta delta_;  // since `published_`
    std::optional<metadata_replay> replay_;
    metadata_snapshot published_;
    metadata_publisher publish_;
    std::unordered_set<topic_id> removed_topics_;
    std::int64_t unsaved_bytes_ = 0;
    bool owes_everything_ = false;  // to a new subscriber
    bool is_replaced_ = false;      // `image_` came from a snapshot
    bool is_saving_ = false;
    bool is_stopping_ = false;
    io::task_group tasks_;
};

}  // namespace weir::broker::controller
