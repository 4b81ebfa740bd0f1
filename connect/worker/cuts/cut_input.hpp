// cut_input: drives core::cut_reader and core::step_queues. It fetches weir-cuts and a task's share
// of the input without joining a group; its owner stores the offsets. Belongs to the thread of its
// run.
//
// Invariant: it never skips to another offset. If it cannot continue, the run ends.
#pragma once

#include "connect/worker/core/change_lists.hpp"
#include "connect/worker/core/cut_reader.hpp"
#include "connect/worker/core/step_queues.hpp"
#include "connect/worker/cuts/input_problem.hpp"
#include "connect/worker/cuts/offset_publisher.hpp"
#include "connect/worker/topics/group_reader.hpp"

namespace weir::connect::worker {

// A longer wait for input that is known to exist is reported as a problem.
inline constexpr std::int64_t stall_ms_max = 10'000;
// Under a backlog, a step takes about one fetch of each partition. With smaller steps, the rest of
// the fetches would not fit into memory, and would be fetched again.
inline constexpr std::size_t records_per_fetch = 2000;

// Receives the partitions that the owner of a cut_input has assigned to its consumer.
class side_input {
  public:
    virtual ~side_input() = default;
    // The messages from `begin` to `end` are of this partition. Returns the bytes that it kept.
    virtual std::size_t on_messages(const core::partition_name& partition,
                                    const kafka::message_batch& messages, std::size_t begin,
                                    std::size_t end) = 0;
    virtual void on_end(const core::partition_name& partition, std::int64_t end) = 0;
};

class cut_input {
  public:
    // Gets new partitions with their first offsets, and sets the stored offsets or -1.
    using resume_function = std::function<read_result(std::span<weir_partition>)>;

    // Without `resume`, the owner fetches the input itself, and adds it to queues().
    cut_input(const task_setup& setup, resume_function resume);
    ~cut_input();
    cut_input(const cut_input&) = delete;
    cut_input& operator=(const cut_input&) = delete;

    // Enough for cluster(), and for a query() of first offsets or high watermarks.
    read_result connect();
    read_result open(const kafka::setting_list& defaults = {}, side_input* side = nullptr);
    bool is_open() const { return consumer_ != nullptr; }
    // Forgets what it has read, and catches up with these topics. Without any, it reads cuts
    // only for the changes of unwrapped rows.
    read_result follow_tables(core::topic_list topics);
    // The same for an owner that fetches these partitions.
    read_result follow_partitions(const std::vector<core::partition_name>& assigned);
    // Fetches, waiting briefly if nothing has arrived, and asks the cluster what the cuts need.
    read_result read(milliseconds wait_max = idle_poll);
    // Adds a step to the current one, and returns the number of offsets that this adds.
    std::expected<std::int64_t, run_end> extend(const core::partition_offsets& ends);

    core::cut_reader& cuts() { return cuts_; }
    const core::cut_reader& cuts() const { return cuts_; }
    core::step_queues& queues() { return queues_; }
    const core::step_queues& queues() const { return queues_; }
    // What the results of a transform show after this step.
    core::cut_moment moment_of(const core::input_step& step) const;
    // The open partitions with their positions. The names are valid as long as this object.
    std::vector<weir_partition> positions() const;
    // Whether the positions have passed all that the partitions had when they were opened.
    bool is_past_backlog() const;
    // What keeps the next step from ending; empty if nothing does.
    std::string awaited() const;
    // An error that the client has recently reported and retries, or a long wait for awaited()
    // or for another transform.
    std::string problem(std::int64_t waited_ms);
    // Shows the owner's stored offsets in the lag metrics, and commits them to the group.
    // `note` gets a partition with its end, and returns words to append to its offset's mark.
    using note_function = std::function<std::string(const weir_partition&, std::int64_t)>;
    void publish(std::span<const weir_partition> stored, const note_function& note = {});

    // The size of the queues of a side_input, which may hold twice as much.
    std::size_t event_bytes_max() const;

    // The inputs that cuts have shown to hold tables.
    const core::topic_list& known_tables() const { return known_tables_; }
    const core::change_lists& unwrapped() const { return unwrapped_; }

    // Whether the partitions of a table have been listed since the last call.
    bool take_partition_news() { return std::exchange(has_partition_news_, false); }

    using partitions = std::vector<kafka::assignment>;
    enum class bound : std::uint8_t { first, stable, high };
    // Nothing if the cluster does not answer.
    std::optional<core::partition_offsets> query(partitions of, bound which);
    std::optional<std::vector<kafka::topic_info>> list_topics();
    kafka::consumer& cluster() { return *cluster_; }
    kafka::group_consumer& consumer() { return *consumer_; }

  private:
    // cut_input.cpp
    bool is_input(const std::string& topic) const;
    bool is_own(const core::partition_name& partition) const;
    void on_problem(const kafka::consumer::problem& what);
    read_result fetch(milliseconds wait);
    read_result take_messages();
    read_result take_cut(const kafka::message& message);
    void note_tables(const std::string& writer, const core::cut& cut);
    void report_cuts_end();
    void report_unnamed();

    // cut_input_queries.cpp. If the cluster does not answer, these return false or nothing.
    using answer = std::expected<bool, run_end>;
    answer refresh();
    answer open_partitions(const partitions& added);
    answer open_cuts();
    bool find_policy();
    void apply_policy();
    read_result check_topic_ids();
    read_result answer_queries();
    answer answer_query();
    bool note_failure(const kafka::client_error& error);
    read_result assign(const core::partition_offsets& offsets);

    const task_setup& setup_;
    resume_function resume_;
    core::topic_list topics_;  // or patterns
    core::topic_list known_tables_;
    core::change_lists unwrapped_;
    side_input* side_ = nullptr;
    core::cut_reader cuts_;
    core::step_queues queues_;
    partitions opened_;
    core::partition_offsets topic_ids_;
    core::partition_offsets backlog_ends_;
    core::partition_offsets ends_;  // reported during the current fetch
    std::optional<run_end> failed_;
    input_problem problem_;

    bool has_cuts_topic_ = false;
    bool is_at_cuts_end_ = true;
    struct fetched_bytes {
        std::size_t burst = 0;  // since the client last had nothing
        std::size_t side = 0;   // of the current fetch
    } fetched_;
    bool has_warned_ = false;
    bool has_partition_news_ = false;
    std::int64_t cuts_position_ = 0;
    struct deadlines {
        std::int64_t refresh_ms = 0;
        std::int64_t check_ids_ms = 0;
        std::int64_t query_ms = 0;
        std::int64_t unnamed_ms = 0;
        std::int64_t trim_ms = 0;
    } due_;
    offset_publisher published_{setup_};

    std::unique_ptr<kafka::consumer> cluster_;  // read_uncommitted, for high watermarks
    std::unique_ptr<kafka::group_consumer> consumer_;
    kafka::message_batch messages_;
};

}  // namespace weir::connect::worker
