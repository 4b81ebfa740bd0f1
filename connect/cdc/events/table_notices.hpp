// table_notices: what an operator should know of the events of tables: each thing once, what goes
// on ever less often. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "connect/cdc/events/row_reader.hpp"

namespace weir::connect::cdc {

// Whose each topic is.
class topic_owners {
  public:
    // What is wrong with it, if the topic of this table is another table's.
    std::optional<std::string> add(const relation& of, const event_options& by);

  private:
    struct owner {
        std::string table;
        std::string topic;
    };
    std::map<std::string, owner> tables_;  // by topic, with underscores for its dots
};

// Reports the columns that are renamed for Avro; the text is empty if there are none.
struct name_notice {
    std::string text;
    bool is_collision = false;
};
name_notice check_avro_names(const relation& table, const event_options& options);

// Reports a column whose field has the name of another column's, or of one that format = "flat"
// adds. Empty if there is none.
std::string find_field_collision(const relation& table, const event_options& options);

class table_notices {
  public:
    explicit table_notices(const event_options& options) : options_(options) {}

    // Events of this table begin.
    void begins(const table_schema& table);
    // A value that has no form in an event; `instead` says what became of it.
    void lost(const table_schema& of, const lost_cell& what, std::string_view instead);
    // A TRUNCATE for which no event is written.
    void skipped_truncate(const relation& table);
    // A value whose invalid bytes were replaced.
    void invalid_text(const relation& table, std::size_t column);
    // Since the last call.
    std::vector<std::string> take() { return std::exchange(texts_, {}); }

  private:
    void look_at_key(const table_schema& table);
    void look_at_rules(const table_schema& table);
    // Reports the 1st, 10th, 100th ... occurrence of `subject`.
    void count(const std::string& subject, std::string text);

    const event_options& options_;
    topic_owners topics_;
    std::map<std::string, std::uint64_t> counts_;
    std::vector<std::string> texts_;
};

}  // namespace weir::connect::cdc
