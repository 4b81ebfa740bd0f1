// opening: connects to a server, checks it, and settles the position and the tables. Blocks.
#pragma once

#include "connectors/mysql/server/catalog.hpp"
#include "connectors/mysql/source/findings.hpp"
#include "connectors/mysql/tables/table_events.hpp"

namespace weir::connectors::mysql {

class opening {
  public:
    opening(task_state& task, table_events& events) : task_(task), events_(events) {}

    // Sets the task's session and facts, and the position to stream from. It writes no events.
    // `gap` is set if the previous stream ended because the binlog lacked changes.
    result<> connect(const std::optional<error>& gap);
    // Follows the tables that the catalog has now. The first call creates the task's writer.
    void survey();
    // After connect(): an `initial_only` source has read all tables of this server, and so needs no
    // binlog.
    bool is_finished() const;

  private:
    // What on_gap = "accept" skips.
    enum class gap_extent : std::uint8_t { purged_files, without_gtids, whole_binlog };

    void note_grants(std::span<const finding> found);
    void follow_logging(bool loses_changes);
    result<> check_findings();
    result<> read_file_facts();
    result<> note_server_change();
    result<> follow_filter();
    result<> check_gtid_mode() const;
    result<> check_file_order();
    result<> check_successor();
    result<> choose_position(const std::optional<error>& gap);
    result<> pass_gap(gap_extent extent, const std::string& reason);
    void follow_earlier_start(table_state& table);
    void follow_jump(table_state& table);
    void follow_moved_offset(table_state& table);
    void add_table(table_state& table, bool is_moved);
    void follow_server_change(table_state& table, const catalog_table& listed);

    task_state& task_;
    table_events& events_;
    std::vector<catalog_table> captured_;
    bool is_first_ = true;       // of the task's connections
    bool starts_over_ = false;   // no position was stored
    bool has_accepted_ = false;  // the problems from before this start
    bool has_skipped_binlog_ = false;
    bool has_other_server_ = false;    // the stored position belongs to another server
    bool may_have_restarted_ = false;  // the server may have restarted since that position
    bool may_have_crashed_ = false;
    std::string lost_changes_;  // why all tables must be read again
    std::set<std::string> reported_;
};

}  // namespace weir::connectors::mysql
