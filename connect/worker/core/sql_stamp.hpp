// sql_stamp: the word in the offsets of a stateless transform that says which SQL its output
// agrees with. ../FORMAT.md specifies it. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace weir::connect::worker::core {

// The output agrees with no SQL that is known.
inline constexpr std::string_view mixed_stamp = "sql=mixed";

// Equal for texts that differ only in their layout and comments.
std::string stamp_of_sql(std::string_view sql);
// Empty if the metadata has none.
std::string_view stamp_in(std::string_view metadata);

struct stamped_offset {
    std::int64_t offset = 0;
    std::string_view stamp;
    bool is_input = true;  // the present SQL reads its partition
};

enum class sql_history : std::uint8_t {
    unstarted,  // no record is consumed
    same,       // also if an earlier release or a tool has set the offsets
    edited
};

sql_history history_of(std::span<const stamped_offset> offsets, std::string_view own_stamp);

}  // namespace weir::connect::worker::core
