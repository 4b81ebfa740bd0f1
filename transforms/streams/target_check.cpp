#include "transforms/streams/target_check.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/lists.hpp"

namespace weir::transforms::streams {
namespace {

bool is_plain_in_keys(const sql::record_row& row, std::string_view name) {
    if (!row.schema()) return true;
    const auto& columns = row.schema()->columns;
    const auto found = std::ranges::find(columns, name, &data::typed_column::name);
    if (found == columns.end()) return true;
    const auto is = sql::column_decoder(found->type).result();
    const auto category = sql::category_of(is);
    return category != sql::type_category::datetime && category != sql::type_category::interval &&
           is.id != sql::type_id::numeric && is.id != sql::type_id::bytea;
}

}  // namespace

target_check::target_check(const projection& columns, sql::record_row& row)
    : row_(&row), replaces_key_(columns.key_part() != nullptr) {
    if (const auto* key = columns.key_part()) {
        key_ignores_row_ = std::ranges::all_of(key->columns, [&](std::uint32_t index) {
            const auto name = row.column_name(index);
            return name == "_offset" || name == "_partition" || name == "_timestamp" ||
                   name == "_topic";
        });
    }
    for (const auto* part : {columns.topic_part(), columns.key_part()}) {
        if (part == nullptr) continue;
        is_computed_ = true;
        at_ = part->at;
        const bool is_key = part == columns.key_part();
        for (const auto index : part->columns) {
            if (is_key && row.column_name(index).starts_with("_key")) replaces_key_ = false;
            const auto name = row.member_name(index);
            if (!name.empty())
                members_.push_back({std::string(name), is_key, is_plain_in_keys(row, name)});
        }
    }
}

void target_check::examine(const sql::decoded_record& change, const json* key) {
    has_seen_key_ = true;
    if (key_ignores_row_) {
        row_->warn(at_,
                   "_key is not computed from the row, so updates and deletes do not find their "
                   "row in the output; use its columns, or select _op for a log of changes");
        return;
    }
    const auto key_members = key == nullptr ? std::span<const json>() : data::items(*key);
    bool contains_key = !key_members.empty();
    for (std::size_t index = 0; index < key_members.size(); index += 2) {
        contains_key = contains_key && std::ranges::any_of(members_, [&](const member& each) {
                           return each.is_in_key && each.name == data::text(key_members[index]);
                       });
    }
    depends_on_order_ = replaces_key_ && !contains_key;
    const bool key_suffices = std::ranges::all_of(members_, [&](const member& each) {
        return key != nullptr && sql::json_member(*key, each.name) != nullptr &&
               (each.has_plain_form || !change.is_of_view);
    });
    if (key_suffices || change.event != nullptr) return;
    warn_of_old_rows(change.is_of_view
                         ? "the rows and tombstones of a view have no old row; set format = "
                           "\"debezium\" on the transform that writes them"
                         : "flat records have no old row; set format = \"debezium\" on the source");
}

void target_check::note_unknown_old_target() {
    if (!has_warned_of_old_rows_)
        warn_of_old_rows("updates lack the old row; set REPLICA IDENTITY FULL on the table");
}

void target_check::note_results(std::span<const topic_record> results) {
    if (has_warned_of_shared_key_) return;
    const auto replaces = [](const topic_record& first, const topic_record& second) {
        return first.value && first.key && first.key == second.key && first.topic == second.topic;
    };
    if (std::ranges::adjacent_find(results, replaces) == results.end()) return;
    has_warned_of_shared_key_ = true;
    row_->warn(at_,
               "one row of the table yields several rows with the same key, of which compaction "
               "and sinks keep only the last; select a distinct value AS _key");
}

void target_check::warn_of_old_rows(std::string_view cause) {
    has_warned_of_old_rows_ = true;
    const auto names = base::join(members_, ", ", [](const member& each) { return each.name; });
    row_->warn(at_,
               fmt::format("a row stays under its old _key or _topic when {} changes, because {}",
                           names, cause));
}

void target_check::warn_of_partitions() {
    depends_on_order_ = false;
    row_->warn(at_,
               "_key does not contain the key of the input, whose partitions have no common order. "
               "When a _key passes from one row to another, a late tombstone can delete the new "
               "row; give the input one partition, or include its key in _key");
}

}  // namespace weir::transforms::streams
