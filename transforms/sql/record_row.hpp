// record_row: a record of a topic as a row. It resolves the column names of one statement, then
// fills just those columns for each record. docs/SQL.md lists the columns. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "transforms/sql/column_decoder.hpp"
#include "transforms/sql/decoded_record.hpp"
#include "transforms/sql/scope.hpp"

namespace weir::transforms::sql {

// The name under which * asks for the whole row of a record without column types.
inline constexpr std::string_view all_columns = "*all*";

// What a statement is bound against.
struct topic_shape {
    schema_pointer schema = {};    // null: any name is a column, and untyped
    bool missing_is_null = false;  // a name that the schema lacks is no error
};

class record_row final : public scope {
  public:
    // `alias` is what the statement calls the topic.
    record_row(std::string alias, topic_shape shape)
        : alias_(std::move(alias)), shape_(std::move(shape)) {}

    result<found_column> find(std::span<const std::string> names, int at) override;
    // A column that the caller fills, as that of unnest(); returns its index.
    std::uint32_t add_computed(std::vector<std::vector<std::string>> spellings, type is);
    const std::string& alias() const { return alias_; }
    const schema_pointer& schema() const { return shape_.schema; }
    bool uses(std::string_view name) const;
    // The name of the member behind a column; empty if it is no member.
    std::string_view member_name(std::uint32_t index) const;

    // Fills the cells from `object`, which is a row of the record or null.
    result<void> load(const decoded_record& from, const json* object, connect::data::arena& memory);
    std::span<datum> cells() { return cells_; }
    // A member of the loaded row as the record has it; null if it is missing.
    const json* member(std::uint32_t index) const { return columns_[index].found; }
    // Columns that no row has had so far, with suggestions.
    std::vector<problem> missing() const;

  private:
    enum class origin : std::uint8_t {
        member,
        computed,
        whole,
        key,
        value,
        topic,
        partition,
        offset,
        timestamp,
        headers,
        change
    };
    struct column {
        std::string name;
        origin from = origin::member;
        type is = {type_id::dynamic};
        int at = -1;
        std::vector<std::vector<std::string>> spellings = {};  // of a computed one
        column_decoder decoder{};
        std::uint32_t position = 0;  // among the members of the last row that had it
        const json* found = nullptr;
        bool was_there = false;
    };
    result<column> describe(const std::string& name, int at) const;
    static const json* find_member(column& wanted, const json& object);
    static datum system_value(origin of, const decoded_record& from, connect::data::arena& memory);
    void choose_decoders(const schema_pointer& schema);
    void note_names(const json& object);

    std::string alias_;
    topic_shape shape_;
    schema_pointer decoders_of_;
    std::vector<column> columns_;
    std::vector<datum> cells_;
    std::set<std::string, std::less<>> seen_;  // members of the first rows
    int rows_seen_ = 0;
};

}  // namespace weir::transforms::sql
