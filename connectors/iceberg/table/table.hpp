// table: one Iceberg table that a run writes: its last known metadata, and the columns, rows and
// offsets of its next commit. Calls block. Belongs to the task's thread.
//
// After a failure, the run must end. Nothing of the next commit is visible to readers before it.
#pragma once

#include "connectors/iceberg/table/row_store.hpp"
#include "connectors/iceberg/table/run_context.hpp"

namespace weir::connectors::iceberg {

// A commit whose files are written.
struct prepared_commit {
    commit_request request;
    std::string token;
    std::optional<snapshot> added = {};
    manifest_list manifests = {};
};

enum class commit_state : std::uint8_t { applied, repeatable, outdated };

class table {
  public:
    // Refuses the table of another sink.
    static result<std::unique_ptr<table>> open(run_context& context, table_name name,
                                               const loaded_table& found);
    // The definition of a table that does not exist yet.
    static result<table_creation> creation_for(run_context& context, const table_name& name,
                                               const wanted_table& wanted);

    const table_name& name() const { return name_; }
    const std::shared_ptr<const table_metadata>& metadata() const { return metadata_; }
    const std::vector<column>& columns() const { return format_.schema.columns; }
    // Changes when a row's cells, or the rules for its key, may have.
    std::uint64_t version() const { return version_; }
    bool is_empty() const { return rows_.files().files().empty() && writes_->empty(); }
    row_store& rows() { return rows_; }
    write_buffer& writes() { return *writes_; }

    // Changes columns and partitions, and rewrites the older rows where that needs it.
    [[nodiscard]] result<> require(const wanted_table& wanted);
    [[nodiscard]] result<> identify_by(const row_identity& identity);
    // Writes the buffer to files.
    [[nodiscard]] result<> flush();
    void truncate();
    // A lasting problem of the table's rows. With `ms`, a load that begins later ends it.
    void note_problem(const std::string& text, std::int64_t ms = 0);

    // Whether columns or rows differ from the last commit.
    bool has_changes() const;
    bool has_first_offsets() const { return ledger.offsets.size() > committed_partitions_; }
    // Nothing if there is nothing to commit. With `merges`, the table has no changes.
    result<std::optional<prepared_commit>> prepare(std::int64_t timestamp_ms);
    // Takes the metadata after an attempt.
    result<commit_state> settle(const prepared_commit& attempt,
                                std::shared_ptr<const table_metadata> found);
    // Takes newer metadata, and follows what other engines have done.
    result<table_change> follow(std::shared_ptr<const table_metadata> found);

    table_ledger ledger;
    std::vector<std::shared_ptr<file_merge>> merges;  // finished ones, for the next commit
    std::vector<std::string> garbage;                 // files that no commit can use any more
    std::optional<snapshot> first_snapshot;           // of this run

    table(run_context& context, table_name name, const loaded_table& found);

  private:
    result<> load();
    result<> apply(evolution evolved);
    result<file_changes> collect_changes();
    result<> write_snapshot(const file_changes& changes, prepared_commit& into);
    result<> accept(const prepared_commit& attempt);
    void note_foreign_change();
    void warn_of_options();
    void warn_of_lost_partition_columns(const wanted_table& wanted);

    run_context& context_;
    table_name name_;
    std::shared_ptr<const table_metadata> metadata_;
    std::int64_t head_;
    table_format format_;
    table_format committed_format_;
    property_map committed_ledger_;
    std::size_t committed_partitions_ = 0;
    bool was_loading_ = false;
    std::uint64_t version_ = 0;
    row_store rows_;
    std::unique_ptr<write_buffer> writes_ = std::make_unique<write_buffer>();
};

}  // namespace weir::connectors::iceberg
