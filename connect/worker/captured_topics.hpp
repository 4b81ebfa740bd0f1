// captured_topics: follows the lists `loading` and `topics` in the batches of a source, under the
// names that its transforms give them. Belongs to the thread of its run.
#pragma once

#include "connect/worker/cut_writer.hpp"
#include "connect/worker/record_encoder.hpp"

namespace weir::connect::worker {

class captured_topics {
  public:
    // All arguments outlive it.
    captured_topics(record_encoder& encoder, cut_writer& cuts) : encoder_(encoder), cuts_(cuts) {}

    // Call it when the batch is certain to be part of the next commit.
    write_result take(const weir_batch& batch);
    // Creates the topics that the batches so far have named.
    write_result create(const pipeline::component& source, topic_writer& out);

  private:
    void add_routed(std::span<const weir_text> topics, core::topic_list& routed);

    record_encoder& encoder_;
    cut_writer& cuts_;
    core::topic_list loading_;  // as the connector lists them
    core::topic_list wanted_;
};

}  // namespace weir::connect::worker
