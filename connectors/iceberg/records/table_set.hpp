// table_set: the tables of a run, and the topics that feed them. It finds the offsets at which the
// run resumes. Calls block. Belongs to the task's thread.
//
// A table's name may depend on its records, but a run must know its offsets before it reads any.
// So it tries the names that a topic suggests, those that earlier runs on this node have noted,
// and the siblings of what it finds. If it learns of a table too late, it notes it and restarts.
#pragma once

#include "connectors/iceberg/table/table.hpp"

namespace weir::connectors::iceberg {

class table_set {
  public:
    explicit table_set(run_context& context);

    const std::vector<table*>& all() const { return all_; }
    [[nodiscard]] result<> resume(std::span<weir_partition> partitions);

    // The table, which the topic feeds from now on. Null if it does not exist and `wanted` is null.
    result<table*> feed(const std::string& topic, const table_name& name,
                        const wanted_table* wanted);
    const std::vector<table*>& tables_of(const std::string& topic) { return topics_[topic].tables; }
    std::vector<std::string> topics_of(const table& fed) const;
    // The lowest offset that this run may read of the topic; and whether retention has decided
    // that.
    std::pair<std::int64_t, bool> beginning_of(const std::string& topic) const;

    // Sets the offsets and the state of each table for the next commit.
    void advance(const weir_cut& cut);

  private:
    struct partition_state {
        std::uint32_t topic_id = 0;
        std::int64_t first = 0;     // that the topic still had
        std::int64_t resumed = -1;  // -1: as the option `start` says
    };
    struct topic_state {
        std::map<std::int32_t, partition_state> partitions;
        std::vector<table*> tables;
        std::set<table_name> lost_tables;  // that it has fed, but that have no offsets now
    };

    result<table*> open(const table_name& name, const std::string* only_with_topic);
    result<> discover(const std::string& topic);
    result<> check_offsets(const table& of, const std::string& topic) const;
    result<> attach_late(table& found, const std::string& topic);
    void save_hints(const std::string& topic, const table_name& name);

    run_context& context_;
    std::map<table_name, std::unique_ptr<table>> tables_;
    std::vector<table*> all_;
    std::set<table_name> missing_;
    std::map<std::string, topic_state> topics_;
    std::map<std::string, std::vector<table_name>> hints_;  // by topic
};

// The tables in the catalog that belong to the sink. Only the second function reads manifests.
result<std::vector<std::pair<table_name, loaded_table>>> load_own_tables(run_context& context);
result<std::vector<std::unique_ptr<table>>> open_own_tables(run_context& context);
// Those of them that the topic feeds. With `adopts`, if there is none, it adds the existing table
// that the topic's name suggests, and refuses a topic without one.
result<std::vector<table*>> tables_for_offsets(run_context& context,
                                               std::vector<std::unique_ptr<table>>& own,
                                               const std::string& topic, bool adopts);

}  // namespace weir::connectors::iceberg
