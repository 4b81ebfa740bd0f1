// input_mark: decides whether a sink or view has read all that its topics held at some moment.
// Blocks.
#pragma once

#include <span>

#include "cli/client/topic_reader.hpp"
#include "connect/pipeline/pipeline.hpp"

namespace weir::cli::verbs {

class input_mark {
  public:
    input_mark(cluster_access cluster, const connect::pipeline::component& sink)
        : cluster_(std::move(cluster)), sink_(sink) {}

    // Remembers the current high watermarks.
    text_result<void> set();
    // `next`: the sink's offsets. It need not have passed transaction markers and aborted records.
    text_result<bool> is_reached(std::span<const weir_partition> next);
    // The same with the offsets of the component's group.
    text_result<bool> is_reached_by_group();

  private:
    text_result<std::unique_ptr<topic_reader>> open(bool uncommitted) const;
    text_result<bool> has_only_markers(topic_reader& reader) const;

    cluster_access cluster_;
    const connect::pipeline::component& sink_;
    topic_reader::ranges unread_;
};

}  // namespace weir::cli::verbs
