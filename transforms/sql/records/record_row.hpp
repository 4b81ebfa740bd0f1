// record_row: a record of a topic as a row. It resolves the column names of one statement
// (record_columns.cpp), then fills just those columns for each record. docs/SQL.md lists the
// columns. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "connect/data/toast_placeholder.hpp"
#include "transforms/sql/expression.hpp"
#include "transforms/sql/member_sample.hpp"
#include "transforms/sql/records/column_decoder.hpp"
#include "transforms/sql/records/decoded_record.hpp"
#include "transforms/sql/records/replaced_bytes.hpp"
#include "transforms/sql/scope.hpp"

namespace weir::transforms::sql {

// The name under which * asks for the whole row of a record without column types.
inline constexpr std::string_view all_columns = "*all*";

// What a statement is bound against.
struct topic_shape {
    schema_pointer schema = {};    // null: any name is a column, and untyped
    bool missing_is_null = false;  // a name that the schema lacks is no error
    connect::data::stream_input input = connect::data::stream_input::automatic;
};

class record_row final : public scope {
  public:
    // `alias` is what the statement calls the topic.
    record_row(std::string alias, topic_shape shape)
        : alias_(std::move(alias)), shape_(std::move(shape)) {}

    // Whether the name means a part of the record even if the value has such a member.
    static bool hides_member(std::string_view name);

    result<found_column> find(std::span<const std::string> names, int at) override;
    // Learns of an operation before its arguments are converted.
    void note_call(std::string_view name, std::span<const expression> arguments) override;
    // Members of columns that are not this row's: those of a plan over several topics.
    struct member_read {
        std::uint32_t column;
        std::vector<std::string> path;
        int at;
    };
    const std::vector<member_read>& foreign_reads() const { return foreign_reads_; }
    void expect_member(member_read read);
    bool is_bit_string(const expression& of) const override;
    // Gives a constant of an enum type the order of its labels.
    void complete_constant(expression& of) override;
    const std::string& alias() const { return alias_; }
    const schema_pointer& schema() const { return shape_.schema; }
    bool uses(std::string_view name) const;
    bool reads_old_row() const;
    // The name of the member behind a column; empty if it is no member.
    std::string_view member_name(std::uint32_t index) const;
    std::string_view column_name(std::uint32_t index) const { return columns_[index].name; }

    // Fills the cells from `object`, which is a row of the record or null.
    result<void> load(const decoded_record& from, const json* object, connect::data::arena& memory);
    std::span<datum> cells() { return cells_; }
    // A member of the loaded row as the record has it; null if it is missing.
    const json* member(std::uint32_t index) const { return columns_[index].found; }
    replaced_bytes& replaced() { return replaced_; }

    // Columns, and members within columns, that no row has had so far, with suggestions.
    bool has_sample() const { return rows_seen_ > 0; }
    std::vector<problem> missing() const;
    std::vector<problem> missing_members() const;
    // Why results may differ from those of Postgres. No text is listed twice.
    const std::vector<problem>& warnings() const { return warnings_; }
    void warn(int at, std::string text);

  private:
    enum class origin : std::uint8_t {
        member,
        before_member,  // _before.name, with the type of the column
        whole,
        key,
        value,
        key_bytes,
        value_bytes,
        topic,
        partition,
        offset,
        timestamp,
        headers,
        change,
        // Of an event; otherwise the member with that name.
        before,
        source
    };
    static constexpr int sampled_rows = 1000;
    struct system_column;
    struct column {
        std::string name;
        origin from = origin::member;
        type is = {type_id::dynamic};
        int at = -1;
        column_decoder decoder{};
        std::uint32_t position = 0;  // among the members of the last row that had it
        const json* found = nullptr;
        bool was_there = false;
        bool is_omitted = false;  // by the schema of the last record
        unchanged_value unchanged = {};
        member_sample members = {};
    };

    static const system_column* system_column_named(std::string_view name);
    static const connect::data::typed_column* column_in(const schema_pointer& schema,
                                                        std::string_view name);
    result<column> describe(const std::string& name, origin from, int at);
    void note_member(const expression& of, const expression& name);
    void note_row_columns(const expression& row, const expression& names);

    void warn_of_hidden_columns(const row_schema& other);
    void prepare(const schema_pointer& schema);
    static const json* find_member(column& wanted, const json& object);
    result<void> load_member(column& of, const decoded_record& from, const json* object,
                             connect::data::arena& memory);
    static void mark_unchanged(column& of, const json& placeholder, datum& cell);
    datum whole_row(column& of, const decoded_record& from, const json& object) const;
    datum event_part(column& of, const decoded_record& from, const json* object,
                     connect::data::arena& memory);
    datum record_part(origin of, const decoded_record& from, connect::data::arena& memory);
    void sample(const decoded_record& from);

    std::string alias_;
    topic_shape shape_;
    std::vector<column> columns_;
    std::vector<datum> cells_;
    std::vector<std::shared_ptr<derived_value>> sampled_;  // those whose members are read
    std::vector<member_read> foreign_reads_;
    std::vector<problem> warnings_;
    // For the schema of the last record.
    std::optional<schema_pointer> prepared_for_;
    connect::data::toast_placeholder placeholder_;
    bool needs_members_ = false;
    bool reads_only_message_ = false;
    bool waits_for_old_row_ = false;
    replaced_bytes replaced_;
    name_sample seen_;  // members of the first rows
    int rows_seen_ = 0;
};

// Reading _op turns a table into a log, so * omits a captured table's own column of that name.
inline bool is_in_star(const connect::converters::row_schema& schema, std::string_view column) {
    return column != "_op" || schema.is_of_transform();
}

}  // namespace weir::transforms::sql
