// table_schema: what the events of a table are made by: its topic, its schemas, and how each column
// is read; made once for a version of its relation. Pure.
//
// - A shape says what a row's schema depends on beside the relation: how many dimensions each array
//   has, which columns are left out of it (unchanged TOAST values, with the policy omit), and which
//   are null though the catalogue says NOT NULL by now. Most tables have one shape for ever.
// - The image before of a row of which only the key is known has a schema of its own, whose other
//   columns may be null: nothing is invented for them.
// - With Avro, each further schema would be a version in the registry that the usual one cannot
//   read. So there is only the usual shape, and unknown NOT NULL columns get fill values.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "connect/cdc/events/dialect.hpp"
#include "connect/cdc/events/fixed_schemas.hpp"
#include "connect/cdc/types/codec.hpp"

namespace weir::connect::cdc {

// A column of a relation as a field.
struct column_plan {
    std::size_t index = 0;  // in the relation
    codec with;
    const column_change* change = nullptr;
    std::uint32_t length = 0;  // of varchar(n): a hash is cut to it
    bool required = false;     // null is no value of it
    bool in_identity = false;
    const weir_value* fill = nullptr;  // with Avro: replaces null in a required column

    // Whether its rule can give different values the same text.
    bool may_merge_values() const;
    // Whether schemas may have the column's default, which its rule could otherwise hide.
    bool shows_default(const event_options& options) const;
};

inline bool can_truncate(const codec& with) {
    return with.is == form::text || with.is == form::decimal_text || with.may_cut_bytes;
}

// By column of the relation: dimensions of its arrays, with has_null if null is a value of it; 0:
// left out.
using row_shape = std::vector<std::uint8_t>;
inline constexpr std::uint8_t has_null = 0x80;

struct row_schemas {
    std::vector<column_plan> columns;
    const weir_schema* after = nullptr;
    const weir_schema* before = nullptr;
    const weir_schema* key_only = nullptr;  // of the image before
    const weir_schema* envelope = nullptr;
    const weir_schema* key_only_envelope = nullptr;
    const weir_schema* flat = nullptr;
};

class table_schema {
  public:
    struct tools {
        const event_options& options;
        const type_map& types;
        const fixed_schemas& fixed;
        schema_book& book;
        const dialect& database;
    };
    table_schema(const relation& of, tools with);

    const relation& of() const { return of_; }
    // These live as long as the schemas.
    std::string_view topic() const { return topic_; }
    std::string_view collection() const { return collection_; }  // "public.orders"
    std::string_view schema_name() const { return schema_name_; }
    std::string_view table_name() const { return table_name_; }
    bool has_key() const { return key_schema_ != nullptr; }
    const weir_schema* key_schema() const { return key_schema_; }
    // For keys of which something is not known: all fields may be null.
    const weir_schema* open_key_schema() const { return open_key_schema_; }
    const std::vector<column_plan>& key() const { return key_; }

    // In the shape that is used. Each row begins with the usual one, so that its schema depends on
    // nothing but itself.
    const row_schemas& rows() const { return *current_; }
    const row_shape& shape() const { return shape_; }
    void use(row_shape shape);
    void use_usual() {
        if (current_ != usual_) use(row_shape(of_.columns.size(), 1));
    }
    // With Avro: the value schema whose types header marks the fill values in these rows.
    struct row_images {
        std::span<const weir_value> before;
        std::span<const weir_value> after;
        std::vector<std::size_t> unchanged;  // columns with a TOAST value that has no placeholder
    };
    const weir_schema* schema_marking(const row_images& images);

  private:
    std::unique_ptr<row_schemas> make_rows() const;
    void make_key();
    // Captured columns that the current shape leaves out.
    std::vector<std::string> omitted_fields() const;
    const weir_schema* make_row(const row_schemas& rows, bool known) const;
    const weir_schema* make_envelope(const weir_schema* before, const weir_schema* after) const;
    const weir_schema* make_filled_envelope(const row_schemas& rows) const;
    void set_fill(column_plan& plan) const;
    const weir_schema* make_flat(const row_schemas& rows) const;
    // Nothing: the column is left out.
    std::optional<column_plan> plan_of(std::size_t index, int dimensions,
                                       const column_change* change) const;
    std::optional<column_plan> key_plan_of(std::size_t index) const;
    const weir_schema* field_schema(const column_plan& of, bool known) const;
    bool is_required(const column& of) const;
    std::string field_name(std::string_view column) const;

    relation of_;
    tools with_;
    std::string name_;  // "prefix.public.orders"
    std::string_view topic_;
    std::string_view collection_;
    std::string_view schema_name_;
    std::string_view table_name_;
    std::vector<column_plan> key_;
    const weir_schema* key_schema_ = nullptr;
    const weir_schema* open_key_schema_ = nullptr;
    row_shape shape_;
    std::map<row_shape, std::unique_ptr<row_schemas>> by_shape_;
    std::map<std::string, const weir_schema*> by_fill_digits_;
    const row_schemas* current_ = nullptr;
    const row_schemas* usual_ = nullptr;
};

// What tables' schemas depend on, as a text: the same text, the same schemas.
std::string fingerprint(const relation& of, const type_map& types);

}  // namespace weir::connect::cdc
