// record_router: decides what each record means, and queues its write for its table. Belongs to
// the task's thread.
#pragma once

#include <list>

#include "connectors/iceberg/records/row_mapping.hpp"
#include "connectors/iceberg/records/table_set.hpp"

namespace weir::connectors::iceberg {

struct record_failure : failure {
    bool is_bad_record = false;

    record_failure(failure why) : failure(std::move(why)) {}  // NOLINT(*-explicit-*)
};
template <class T = void>
using routed = std::expected<T, record_failure>;

class record_router {
  public:
    record_router(run_context& context, table_set& tables)
        : context_(context), options_(context.options), tables_(tables) {}

    // `index` is that of the record in put().
    routed<> add(const weir_record& record, std::size_t index);
    // Warns of options that the records so far do not fit.
    void check_options();

  private:
    // The records of one topic for one table.
    struct feed {
        std::string input;
        std::string topic;  // after the sink's steps
        std::string schema;
        std::string source_table;
        table_name name;
        table* target = nullptr;                           // null while it does not exist
        std::map<std::int32_t, std::int64_t> stored = {};  // the table's offsets when it was found
        std::list<row_mapping> mappings = {};              // the latest first
        std::uint64_t version = 0;                         // of the table, for the mappings
        bool has_columns = false;                          // in this run
        bool has_begun = false;
        std::string moved_at = {};  // the position of the delete that awaits its create
    };
    struct input {
        const weir_record& record;
        std::size_t index;
        feed& to;
    };

    feed& feed_for(std::string_view input_topic, const record_origin& origin);
    result<> find_table(feed& of, const wanted_table* wanted);
    static bool is_applied(const input& in);
    routed<> add_tombstone(const weir_record& record, std::size_t index,
                           std::string_view input_topic);
    void note_spread_reload(const weir_record& record, const std::string& input_topic);
    routed<> define(const input& in);
    bool has_several_sources(const table& target) const;
    routed<> truncate(const input& in);
    void check_beginning(const input& in);
    result<> require(const input& in, wanted_table wanted, bool is_copy);
    routed<row_mapping*> mapping_for(const input& in);
    void note_headers(const input& in);
    routed<> add_row(const input& in);
    routed<> add_keyed(const input& in, row_mapping& mapping, sink_row row);
    routed<> add_delete(const input& in);

    run_context& context_;
    const sink_options& options_;
    table_set& tables_;
    std::map<std::string, feed> feeds_;
    feed* last_feed_ = nullptr;
};

}  // namespace weir::connectors::iceberg
