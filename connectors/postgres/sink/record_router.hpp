// record_router: decides what each record means, and queues its write for its table. Belongs to the
// task's thread.
#pragma once

#include <chrono>

#include "connectors/postgres/sink/schema_follower.hpp"
#include "connectors/postgres/sink/table_clearing.hpp"

namespace weir::connectors::postgres {

class record_router {
  public:
    // The index of a record that an earlier put() accepted.
    static constexpr std::size_t earlier_record = SIZE_MAX;

    record_router(target_database& database, table_set& tables, schema_follower& schema,
                  const sink_options& options, sdk::host host)
        : tables_(tables),
          schema_(schema),
          clearing_(database, tables, options, host),
          options_(options),
          host_(host) {}

    // The record must live until end_batch(), which follows the flush of all tables.
    database_result<void> add(const weir_record& record, std::size_t index);
    void end_batch();

    // The delete of a key change waits for its create, and a truncate may wait for a definition.
    // Their offsets must not be stored yet.
    void hold_back(stored_offsets& offsets) const;
    bool has_overdue_records() const;
    database_result<void> release_held();

    std::uint64_t replaced_nuls() const { return values_.replaced_nuls(); }
    const std::string& column_without_zone() const { return values_.column_without_zone(); }

  private:
    struct held_delete {
        weir_record record = {};
        std::size_t index = earlier_record;
        table_feed* feed = nullptr;
        std::chrono::steady_clock::time_point since;
    };
    struct last_truncate {
        table_feed* feed = nullptr;
        std::int32_t partition = 0;
        std::int64_t offset = 0;
        std::chrono::steady_clock::time_point since;

        bool is_waiting() const { return feed != nullptr && feed->awaits_truncate; }
        bool is_overdue() const;
    };
    struct topic_state {
        last_truncate truncate;
        std::optional<held_delete> held;
        connect::data::arena memory;  // of a delete that outlives its batch
        std::string deleted_key;      // if the previous record was a delete event
    };
    struct routed {
        const weir_record& record;
        std::size_t index;
        table_feed& feed;
    };

    database_result<void> add_event(const weir_record& record, std::size_t index,
                                    topic_state& topic);
    database_result<void> add_tombstone(const weir_record& record, std::size_t index);
    void note_masks(const routed& input);
    void note_columns(const routed& input, const row_mapping& mapping);
    void note_keyless_rows(const routed& input, const std::vector<std::size_t>& key, bool is_keyed);
    void note_nul(const routed& input);
    void note_key_text(const routed& input, sink_row row, const std::vector<std::size_t>& key);
    database_result<void> add_row(const routed& input, const weir_record* moved_from);
    database_result<void> add_delete(const routed& input);
    database_result<void> release(topic_state& topic);
    database_result<void> finish_truncate(topic_state& topic);
    bool has_future_key(const routed& input) const;
    key_mode keys_for(const routed& input) const;
    database_result<row_mapping*> mapping_for(const routed& input);
    database_result<void> queue(const routed& input, row_write write,
                                const std::vector<std::size_t>& key);

    table_set& tables_;
    schema_follower& schema_;
    table_clearing clearing_;
    const sink_options& options_;
    sdk::host host_;
    connect::data::arena memory_;
    value_writer values_{memory_};
    row_mapping::tools tools_{memory_, values_};
    std::map<std::string, topic_state, std::less<>> topics_;
};

}  // namespace weir::connectors::postgres
