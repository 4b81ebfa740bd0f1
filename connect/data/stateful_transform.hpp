// stateful_transform: a transform that groups, joins or ranks, as its driver sees it.
// transforms/views implements it. Pure; one thread at a time.
//
// Everything durable, also the input offsets, is in the store. After save() or publish(), the
// driver commits the changes of the store together with what the listener has received. After an
// error with `is_of_statement`, or a failure of the store, it commits nothing and destroys the
// transform.
#pragma once

#include "connect/data/state_store.hpp"
#include "connect/data/stream_transform.hpp"

namespace weir::connect::data {

inline constexpr std::int64_t no_time = INT64_MIN;

// How the driver reads a topic.
enum class input_role : std::uint8_t {
    unknown,  // no row yet: inspect() the next record, and take() it at once if that changes
              // nothing
    table,    // from cut to cut
    stream    // only while the tables are loaded and stand at a cut
};

// An entry with this key makes the next open() start anew.
inline constexpr std::string_view reset_key{"\0\0r", 3};
// This entry lists the topics that a state has published to.
inline constexpr std::string_view outputs_key{"\0\0o", 3};
// This one has a line for each topic in which rows of this state alone wait for later changes: its
// name, a space and its id.
inline constexpr std::string_view row_topics_key{"\0\0t", 3};
// These entries of a store are all that forecast() needs.
inline constexpr std::string_view summary_keys[] = {
    {"\0\0d", 3}, outputs_key, {"\0\0p", 3}, {"\0\0x", 3}, reset_key};

// Whether records without an operation are the rows of a captured table.
enum class unwrapping : std::uint8_t {
    never,
    rekeyed,         // if the types header says so, but several rows may have one key
    suspected,       // if the types header says so; the writer is unknown, and so is its key
    if_header_says,  // and the key identifies a row
    always
};

struct partition_facts {
    std::string topic;
    std::int32_t partition = 0;
    std::int64_t first_offset = 0;  // above 0 if retention has removed records
    std::int64_t start_offset = 0;  // a stream that is read for the first time begins here
    std::int64_t topic_id = 0;      // 0: not known
    bool is_table = false;          // the topic is compacted, or known to hold a captured table
    unwrapping is_unwrapped = unwrapping::never;
    std::int64_t end_offset = 0;            // the high watermark
    std::int64_t asked_at_ms = 0;           // for these facts, by the wall clock
    std::int64_t delete_retention_ms = -1;  // below 0: compaction removes no tombstones
    // The topic to which a source has written an unwrapped update or delete: this topic, or an
    // input of the stateless transforms that write it. Empty if there was no such change.
    std::string changed_topic = {};
    bool has_hidden_delete = false;  // among those changes
};

// Lives as long as the transform.
struct input_partition {
    std::string topic;
    std::int32_t partition = 0;
    input_role role = input_role::unknown;
    std::int64_t next_offset = 0;    // to read; at least the first offset
    bool is_captured = false;        // its records come from a database's table
    bool is_timed = false;           // it takes part in the watermark
    std::int64_t time_us = no_time;  // the largest event time so far
    // Set by assign() to the stored offset if retention has removed it. The driver reports and
    // clears it.
    std::int64_t lost_from = -1;
    // Set by the driver: for how long the broker has confirmed that there is nothing to read.
    std::int64_t silent_us = 0;
    // Set by the driver: the topic's partitions are merged in the order in which they were written.
    bool is_merged_in_order = false;
};

enum class result_kind : std::uint8_t {
    table,     // compacted
    windowed,  // compacted, with retention
    stream
};

struct result_topic {
    std::string name;
    result_kind kind = result_kind::table;
    bool is_certain = false;  // false: the kind depends on an input that has no records yet
};

struct output_facts {
    // Returning false ends the read.
    using visitor = std::function<bool(const topic_record&)>;

    std::string topic;
    bool is_shared = false;               // another component writes it too
    std::vector<std::int64_t> ends = {};  // the high watermark of each partition
    // Visits the committed records from an offset on. False: it has not reached the end.
    std::function<bool(std::int32_t partition, std::int64_t from, const visitor&)> read = {};
};

struct state_owner {
    std::string name = "NAME";    // for messages
    std::string state_name = {};  // empty: any state fits
    bool has_own_group = false;   // the user has chosen its `group`
};

struct change_loss {
    std::string what;
    std::string remedy;
};

struct change_forecast {
    enum class action : std::uint8_t { resumes, builds, rebuilds };

    action does = action::resumes;
    std::string reason = {};   // of a rebuild
    std::int64_t records = 0;  // offsets and stored rows to read; transaction markers count too
    std::vector<change_loss> losses = {};
    bool keeps_closed_windows = false;  // the rebuild does not compute them again
};

// A row that cannot be computed.
struct row_error {
    stream_problem problem;
    std::string topic;  // an input of the row
    std::string key;    // a JSON object; empty if the row has no key
};

// Views live for the call.
class result_listener {
  public:
    virtual ~result_listener() = default;
    // Only within publish(). A timestamp below 0 means the time of writing. False: the record was
    // rejected as a bad record, so its row is left out.
    virtual bool on_result(const topic_record& result) = 0;
    // Only within publish(). The size above which on_result() rejects a record of the topic.
    virtual std::int64_t result_bytes_max(std::string_view /*topic*/) { return INT64_MAX; }
    // Only within publish(), and only if errors are tolerated: once when the error appears.
    virtual void on_row_error(const row_error& error) = 0;
    // Only within take(). `grace_us` would have kept the record in time.
    virtual void on_late(const topic_record& record, std::int64_t grace_us) = 0;
    virtual void on_rebuild(std::string_view reason) = 0;
    // Called often during a rebuild. The store may be committed now, as after save().
    virtual void on_safe_point() = 0;
};

struct transform_status {
    std::int64_t watermark_us = no_time;
    const input_partition* holder = nullptr;  // of the watermark; null if all are idle
    bool has_published = false;               // in this run or an earlier one
    // Why the last publish() wrote nothing although the input was complete.
    std::optional<stream_problem> blocked = {};
    // Why the SQL does not fit the types that are known so far.
    std::optional<stream_problem> misfit = {};
    // A change may still be refused. A commit now would give up the state that an undo needs.
    bool is_undecided = false;
    // Why the published results may be wrong, and the remedy.
    std::string problem = {};
};

struct operator_description {
    int depth = 0;  // its inputs follow it, one deeper
    std::string name;
    std::string keys;                    // the columns by which it stores or matches rows
    std::optional<std::uint16_t> space;  // of its state
};

// take() replaces apply(), which it refuses.
class stateful_transform : public stream_transform {
  public:
    using outcome = std::expected<void, stream_error>;
    stateful_transform* stateful() final { return this; }

    // Before open().
    virtual void set_owner(state_owner owner) = 0;
    // Both arguments outlive the transform's last call.
    virtual outcome open(state_store& store, result_listener& listener) = 0;
    // After open(). The state of the transform `name` has this value under `outputs_key`. If it has
    // written an output of this one, messages suggest that name for `was`.
    virtual void compare_outputs(const std::string& name, std::string_view outputs) = 0;
    // All partitions of all inputs: after open(), and again when a fact changes. The result has
    // their order.
    virtual std::expected<std::vector<input_partition*>, stream_error> assign(
        std::span<const partition_facts> partitions) = 0;
    // If the topic had another id before, its rows are published again. Not within a callback.
    virtual outcome set_result_id(std::string_view topic, std::int64_t topic_id) = 0;
    // Looks for the records of other writers. Call it for each output that exists: after
    // set_result_id(), before the first publish() and whenever `is_shared` changes.
    virtual void check_output(const output_facts& output) = 0;
    // The published results end at this offset. Changes the store.
    virtual void set_output_end(std::string_view topic, std::int32_t partition,
                                std::int64_t offset) = 0;
    // Instead of take(), on a copy of the `summary_keys`: makes the decisions that a run would
    // make. `samples` are the first and the last unread records; `usage` is of the whole store.
    virtual std::expected<change_forecast, stream_error> forecast(
        std::span<const topic_record> samples,
        const std::map<std::uint16_t, state_usage>& usage) = 0;

    // Learns the role and the types of an input from its next record, without consuming it.
    virtual outcome inspect(input_partition& from, const topic_record& record) = 0;
    // False while this record of a stream must wait for other partitions.
    virtual bool may_take(const input_partition& from, std::int64_t offset) const = 0;
    // A bad record changes nothing; reach() passes it.
    virtual outcome take(input_partition& from, const topic_record& record,
                         std::int64_t now_us) = 0;
    // The partition has no further record below `offset`.
    virtual void reach(input_partition& from, std::int64_t offset) = 0;
    // Any call may move offsets back or change a known role. Until this function has returned true
    // for that, take() and reach() do nothing. The driver then reads all partitions from their
    // `next_offset`, as at a start.
    virtual bool take_rewind() = 0;

    // At any time: puts all progress into the store. The results wait there.
    virtual outcome save() = 0;
    // At a cut: closes windows, passes the results on, and saves. Without new input it is cheap and
    // changes the store only if a window closes. False: the results wait; see status().
    virtual std::expected<bool, stream_error> publish(std::int64_t now_us) = 0;
    // So many results wait in memory that a step should end soon.
    virtual bool is_full() const = 0;
    // No more records follow: the next publish() closes all windows.
    virtual void end_input() = 0;

    virtual std::vector<result_topic> result_topics() const = 0;
    virtual transform_status status() const = 0;
    // The operator that owns a space of the store, such as "join 2" or "table shop.orders".
    virtual std::string space_name(std::uint16_t space) const = 0;
    // From each output down to its inputs. Empty while a rebuild is due.
    virtual std::vector<operator_description> operators() const = 0;
};

}  // namespace weir::connect::data
