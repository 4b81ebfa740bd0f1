// table_topics: remembers which topic holds the rows of each captured table, and notices when that
// topic is deleted, a router chooses another one, or the table returns after an absence. Pure.
// FORMAT.md describes its stored form.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace weir::connect::worker::core {

inline constexpr const char* ledger_partition = R"({"source":"table-topics"})";
// The partitions of all parts begin with this.
inline constexpr const char* ledger_partition_prefix = R"({"source":"table-topics")";

class table_topics {
  public:
    // Offsets by partition. An empty offset deletes its partition.
    using position_map = std::map<std::string, std::string>;
    // Removes its own positions from `stored`. What cannot be read is left out, and so is adopted
    // again.
    static table_topics take_from(position_map& stored);
    // The stored form, if it has changed since the last call.
    position_map take_positions();

    struct route {
        std::string name;         // as the connector calls the topic
        std::string topic;        // after the source's transforms
        std::uint32_t table = 0;  // identifies the table and its database; 0: not known
    };
    enum class arrival : std::uint8_t { known, added, returned };
    // The source captures this table in the current run. Without `is_watched`, its topic need not
    // have all rows.
    arrival follow(const route& table, bool is_watched = true);
    // The tables that the current run does not capture have left. They are remembered for as long
    // as their topics exist, and those count as abandoned.
    void leave_others();
    // The lists have names of tables.
    struct load_state {
        std::span<const std::string> loading;          // all their rows are being read
        std::span<const std::string> unfinished = {};  // that read was stopped or paused
        std::int64_t now_ms = 0;
        std::span<const std::string> partial = {};  // only some of their rows are still being read
    };
    // A load replaces what was lost, unless it stays unfinished. Returns whether a load has begun
    // or ended.
    bool set_loading(const load_state& now);
    // The source has lost its position, so its next load is a new one. `weir reset` also ends the
    // problems.
    void start_anew(bool is_reset);
    // From `weir reset` until leave_others().
    bool is_after_reset() const { return is_after_reset_; }

    // Those of the last run, and with `includes_left` the earlier ones.
    std::vector<route> routes(bool includes_left) const;
    std::vector<std::string> topics(bool includes_left) const;
    // By topic; 0 means that it is missing.
    using id_map = std::map<std::string, std::uint32_t>;
    void compare(const id_map& ids);
    // The reset of `source` truncates these topics.
    void erase_rows(std::span<const std::string> topics, const std::string& source);

    // A truncate event that this source has written to a topic that other tables may share.
    struct truncate {
        std::string name;
        std::int64_t at_ms = 0;
        bool spares = false;     // the connector gives this name to other tables too
        std::string topic = {};  // set by truncates()
    };
    void note_truncate(const truncate& written);
    // The latest one of each table.
    std::vector<truncate> truncates() const;
    void forget_truncates(const std::string& topic);
    // What a truncate, of this source or another one, has done to the other tables of this source.
    // With `needs_same_name`, only a table with the name of the truncated one counts.
    enum class erasure : std::uint8_t { none, reloading, lasting };
    erasure erasure_by(const truncate& written, bool needs_same_name = false) const;

    struct loss {
        std::string topic;      // empty: no topic lacks the rows of its table
        std::string erased_by;  // the source whose reset was the cause, if any
    };
    loss first_loss() const;

    // The topics that earlier runs wrote and this one does not; the most recent ones if many.
    const std::vector<std::string>& abandoned_topics() const { return abandoned_topics_; }

    // The existing topics that a captured table has left for another one.
    std::vector<std::string> superseded_topics() const;

    // A topic that has records from before a time in which no source captured its table, or those
    // of a table that now has another topic; empty if there is none.
    const std::string& inherited_topic() const { return inherited_topic_; }
    void set_inherited_topic(std::string topic);
    // Identifies the server that the source reads, if the ids of its tables do not. Otherwise 0.
    std::int64_t server() const { return server_; }
    void set_server(std::int64_t id) { has_changed_ |= std::exchange(server_, id) != id; }

    // The tables that have had an update or a delete, by name; true: a delete.
    using change_map = std::map<std::string, bool, std::less<>>;
    const change_map& changes() const { return changes_; }
    // Returns whether that is news.
    bool add_change(std::string_view name, bool is_delete);

  private:
    struct entry {
        std::string topic;
        std::uint32_t table = 0;
        std::uint32_t id = 0;  // 0: not seen yet
        std::string erased_by = {};
        std::int64_t loaded_ms = 0;  // when its latest load began; 0 if that is unfinished
        std::int64_t truncated_ms = 0;
        bool truncate_spares = false;
        bool is_loading = false;
        bool replaces_loss = false;  // the running load
        bool is_lost = false;
        bool has_left = false;
        bool is_followed = false;  // not stored
        bool was_missing = false;  // at the last comparison; not stored

        void forget_loss();
        void begin_load(std::int64_t now_ms);
        void end_load(bool is_finished);
    };

    void read_part(std::string_view offset);

    std::map<std::string, entry, std::less<>> entries_;
    std::vector<std::string> abandoned_topics_;
    std::vector<std::string> moved_from_;  // the topics that tables have left in this run
    std::string inherited_topic_;
    std::int64_t server_ = 0;
    change_map changes_;
    std::size_t part_count_ = 0;  // that are stored
    bool is_after_reset_ = false;
    bool has_changed_ = false;
};

}  // namespace weir::connect::worker::core
