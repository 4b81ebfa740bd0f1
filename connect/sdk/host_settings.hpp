// host_settings: the list settings that the host adds to a component's own for one call, which
// a host of an earlier release omits; and a position that only the host reads.
#pragma once

namespace weir::sdk {

// In offsets() of a source: present if the reset is part of `weir reset`.
inline constexpr const char* reset_setting = "weir.reset";
// In deleted() of a source that has set slot.drop_on_delete: its stored positions, each as a
// partition and then its offset.
inline constexpr const char* positions_setting = "weir.positions";
// In plan() and reset() of a sink: present if it has start = "end".
inline constexpr const char* starts_at_end_setting = "weir.starts_at_end";
// The decimal columns that have no precision of up to 38 digits. A source's check() that gets this
// setting reports each under this name, as "TOPIC COLUMN". The check() of a sink with the
// option `numeric` then gets those of its topics, as "TOPIC.COLUMN".
inline constexpr const char* numerics_setting = "weir.numerics";
// In verify() of a sink: present for `weir cutover`.
inline constexpr const char* cutover_setting = "weir.cutover";
// In verify() of a sink: a JSON object for each step of `smt`, with its `source` (empty
// for the sink), `type`, `options`, `predicate`, `predicate_options` and `negate`.
inline constexpr const char* steps_setting = "weir.steps";
// Likewise for each view that the sink reads, also through another: `topic`, `sql` and `from`.
inline constexpr const char* views_setting = "weir.views";

// A position that the host takes from its batch, and does not store. In the offset, `ids` has a
// number of 32 bits for each of the batch's `topics`, which identifies the table and its database.
// `untruncated` lists those of them that are loaded without the truncate of the exact format.
// `partial` lists the loading topics that may get only some of their rows, and `unfinished` those
// whose latest load was stopped or paused. Both hold until the next such position.
// `partitions` lists, by the topic that a partitioned table would have, those of its partitions;
// none if one of them is not captured. `unsettled` names the tables whose list may be newer than
// the batch.
// `truncated` has an object for each truncate event of the batch: its `topic`; `run`, which is
// equal for truncates without a row between them; and `spares`, true if the topic has other tables.
inline constexpr const char* table_details_partition = R"({"source":"table-details"})";

}  // namespace weir::sdk
