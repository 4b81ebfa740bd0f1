// cluster_source: reads topics and offsets for a trace, within its limits and the user's rights.
// Single-threaded.
#pragma once

#include "cli/client/avro_text.hpp"
#include "cli/verbs/trace/topic_source.hpp"

namespace weir::cli::trace {

// Reports to the job, or to a terminal. `done` refers to the current topic; 1 clears the line.
void show_progress(std::size_t records, double done);

class cluster_source final : public topic_source {
  public:
    cluster_source(const broker_choice& choice, const cluster_access& cluster,
                   std::int64_t offsets_max);

    scan_result scan(const std::string& topic, std::int64_t since_ms,
                     const connect::kafka::consumer::visitor& visit) override;
    std::string read_offsets(const std::string& group,
                             std::vector<group_offset>& partitions) override;
    message decode(const message& record) override { return avro_.decode(record); }

  private:
    bool is_overdue() const;
    void limit_ranges(cli::topic_reader& reader, std::int64_t since_ms, scan_result& out) const;
    void read(cli::topic_reader& reader, const connect::kafka::consumer::visitor& visit,
              scan_result& out);

    const cluster_access& cluster_;
    avro_text avro_;
    std::int64_t offsets_max_;  // of each topic
    std::int64_t deadline_ms_;
    std::int64_t progress_due_ms_;
    std::size_t records_ = 0;
};

}  // namespace weir::cli::trace
