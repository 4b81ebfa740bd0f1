// change: what a snapshot or the stream says happened, before it is an event. Views live as long as
// the buffer that they were decoded from. Pure data.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "connect/cdc/model/lsn.hpp"
#include "connect/cdc/model/relation.hpp"

namespace weir::connect::cdc {

// One column's value of a row. Text is Postgres's output format; binary its send format.
struct cell {
    enum class kind : std::uint8_t { null, unchanged, text, binary };
    kind is = kind::null;
    std::string_view data = {};
};

enum class operation : char {
    read = 'r',
    create = 'c',
    update = 'u',
    remove = 'd',
    truncate = 't',
    message = 'm',
};

// How much of the row before is known.
enum class before_image : std::uint8_t { none, key_only, whole };

struct row_change {
    operation op = operation::create;
    const relation* of = nullptr;
    before_image has_before = before_image::none;
    std::span<const cell> before;  // by column of the relation; key_only: the others are null
    std::span<const cell> after;   // by column; empty for remove and truncate
};

// pg_logical_emit_message().
struct logical_message {
    bool transactional = false;
    std::string_view prefix;
    std::string_view content;
};

// The database transaction that a change belongs to.
struct transaction_context {
    std::uint32_t id = 0;                // xid
    lsn commit;                          // of its Commit (final LSN of Begin)
    std::int64_t committed_us = 0;       // microseconds since 1970-01-01
    std::optional<lsn> previous_commit;  // of the commit before, as far as it was seen
    std::string_view origin = {};        // empty: none
    lsn origin_lsn = {};
};

// Debezium's source.snapshot.
enum class snapshot_marker : std::uint8_t {
    no,     // "false"
    yes,    // "true"
    first,  // of the snapshot
    first_in_data_collection,
    last_in_data_collection,
    last,
    incremental,
};

// Which records of a change Debezium is known to have written before a takeover.
enum class earlier_delivery : std::uint8_t { none, first_record, all };

// Where in the log a change stands.
struct change_place {
    lsn at;  // of this change
    snapshot_marker snapshot = snapshot_marker::no;
    std::int64_t now_us = 0;           // when it was processed: the envelope's ts_*
    bool is_partial = false;           // the row is of a back-fill with a condition
    bool precedes_load = false;        // see data::early_change_header
    bool begins_keyless_load = false;  // see data::keyless_load_header
    bool repeats_load = false;         // see data::repeated_load_header
    std::string_view excluded = {};    // the value of the row's excluded_header; empty: none
    std::string_view masked = {};      // see data::masked_header
    std::string_view redefined = {};   // see data::redefined_header
    earlier_delivery delivered = earlier_delivery::none;

    bool operator==(const change_place&) const = default;
};

}  // namespace weir::connect::cdc
