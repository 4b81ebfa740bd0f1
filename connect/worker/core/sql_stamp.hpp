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
// Whether it may call a function such as now(), whose value differs in each run.
bool may_be_volatile(std::string_view sql);
// Empty if the metadata has none.
std::string_view stamp_in(std::string_view metadata);

// The output may have rows of another writer or of a deleted input.
inline constexpr std::string_view unknown_inputs = "inputs=0";
// The output may have outdated rows. One partition with this word causes a comparison.
inline constexpr std::string_view unordered_inputs = "inputs=1";
// The word that identifies the input topics; empty if the metadata has none.
std::string_view inputs_in(std::string_view metadata);
// Puts the word before the stamp, in place of a former one.
std::string with_inputs(std::string_view metadata, std::string_view word);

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
