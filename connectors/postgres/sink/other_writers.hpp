// other_writers: notices a sink that has written a copy while its own sink was away, and is gone
// again, as after a cutover that was undone. Sinks that run together are shards, and no problem.
// Blocks.
#pragma once

#include <map>

#include "connectors/postgres/sink/target_database.hpp"

namespace weir::connectors::postgres {

// By sink: the time of its last commit in microseconds, or `runs_beside`.
using writer_times = std::map<std::string, std::int64_t>;
inline constexpr std::int64_t runs_beside = -1;

// The other sinks of this state schema that write the feed's table, but not from its topic.
database_result<writer_times> read_other_writers(sql_session& on, const sink_options& options,
                                                 const stored_table& feed);

// Another sink that still reads a topic for the table, and is connected or has run beside this one.
// Empty if there is none.
database_result<std::string> find_shard(sql_session& on, const sink_options& options,
                                        const stored_table& feed, writer_times known);

// Updates `known`. Returns a sink that has committed since then and is not connected, if any.
database_result<std::string> find_intruder(sql_session& on, const sink_options& options,
                                           const stored_table& feed, writer_times& known);

}  // namespace weir::connectors::postgres
