// event_writer: changes as records: Debezium's events, or flat rows. One instance a task; all calls
// from the thread that polls. Pure.
//
// - Schemas are made once for each version of a relation, and live as long as the writer. The same
//   content under another version number has the same schema.
// - All that a record views is in the batch's own memory: what was passed in may go after the call.
// - What cannot be an event becomes a record with `error`, whose value is the row as text; the
//   function says why, for logs. It goes the way of bad records.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "connect/abi/plugin.h"
#include "connect/cdc/events/dialect.hpp"
#include "connect/cdc/events/table_activity.hpp"
#include "connect/cdc/events/written_truncates.hpp"
#include "connect/cdc/model/change.hpp"

namespace weir::connect::cdc {

class table_schema;

class event_writer {
  public:
    // `types` outlives the writer. Types that are not in it are texts.
    event_writer(event_options options, const type_map& types, std::unique_ptr<dialect> database);
    ~event_writer();
    event_writer(const event_writer&) = delete;
    event_writer& operator=(const event_writer&) = delete;

    // The records that were written are gone; their memory is used again.
    void start_batch();
    // The map that was given has changed (a type was made, an enum has another label): schemas of
    // types that changed are made anew.
    void types_changed();
    // Called from row() when a value of an enum is none of the labels in the map: Postgres does not
    // tell of labels that were added. It reads the types anew into the map; false where it could
    // not. Without it such a value has the schema with the labels that are known.
    void on_unknown_label(std::function<bool()> refresh);

    // `in` is null for rows of a snapshot. An empty text is good.
    std::string_view row(const row_change& change, const transaction_context* in,
                         const change_place& place);
    // A truncate event that skipped.operations does not suppress. The format must not be flat.
    void truncate(const relation& table, const change_place& place);
    // Around the rows of a transaction; without transaction metadata they write nothing.
    void begin(const transaction_context& in);
    void end(const transaction_context& in);
    // `in` is null for one that is not transactional.
    void message(const logical_message& given, const transaction_context* in,
                 const change_place& place);
    void heartbeat(std::int64_t now_us);
    // The event with op "s" of format = "exact".
    struct definition_text {
        std::string_view id;  // for its key
        std::string_view json;
        std::string_view origin = {};  // for origin_header
    };
    void definition(const relation& table, const definition_text& text, const change_place& place);
    // The columns and the key that the table's events have.
    const table_schema& schema_of(const relation& table);

    // What an operator should know of the tables since the last call: sentences for the log.
    std::vector<std::string> take_notices();
    // The tables whose rows were written or skipped since the last call.
    table_activities take_activities();

    // Until the next start_batch(); another call may move them.
    std::span<const weir_record> records() const;
    std::span<const written_truncate> truncates() const;  // of the batch
    // Memory that the batch takes, about.
    std::size_t bytes() const;

  private:
    class state;
    std::unique_ptr<state> state_;
};

}  // namespace weir::connect::cdc
