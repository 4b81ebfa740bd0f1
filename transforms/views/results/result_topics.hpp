// result_topics: all results that wait for the next cut: the changes of each table, and the records
// of streams in their order. Pure.
#pragma once

#include <list>

#include "transforms/views/results/result_table.hpp"

namespace weir::transforms::views {

// What store_history() has written, by topic.
std::map<std::string, output_history> read_histories(std::string_view bytes, bool& is_damaged);

class result_topics {
  public:
    explicit result_topics(run_context& in) : in_(in) {}

    void write(std::string& to) const;
    void read(value_reader& from);

    // The history of each topic.
    void store_history();
    void load_history();

    result_table& table(std::string_view topic);
    const std::list<result_table>& tables() const { return tables_; }
    std::list<result_table>& tables() { return tables_; }
    // Only the key, the value and the time of the record count.
    void add_event(const result_plan& statement, const data::topic_record& record);
    bool is_full() const;
    void save();
    result<void> publish(data::result_listener& to);
    // For a rebuild by the running plan. A topic that it does not write keeps its records.
    void retract_all(data::result_listener& progress);

  private:
    void save_events();
    void publish_events(std::string_view events, data::result_listener& to);

    run_context& in_;
    std::list<result_table> tables_;
    std::string events_;
};

}  // namespace weir::transforms::views
