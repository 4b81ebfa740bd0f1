#include "connect/converters/default_text.hpp"

#include <utility>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "connect/avro/codec.hpp"
#include "connect/avro/resolution.hpp"
#include "connect/converters/json_tree.hpp"
#include "connect/converters/json_writer.hpp"
#include "connect/converters/time_text.hpp"
#include "connect/data/decimal.hpp"

namespace weir::connect::converters {
namespace {

using data::encoding;

// `tree` is the same value as json_tree_of() gives it.
struct default_value {
    const data::schema& type;
    const data::value& typed;
    const data::value& tree;
};

std::optional<std::string> time_literal(std::int64_t count, const data::schema& type) {
    auto out = time_text(count, type);
    const auto is = data::encoding_of(type);
    // Readers cut nanoseconds off, but a cast would round them.
    if (out && (is == encoding::time_ns || is == encoding::timestamp_ns))
        out->erase(out->find('.') + 7, 3);
    return out;
}

std::optional<std::string> scalar_literal(const default_value& value) {
    const auto& [type, typed, tree] = value;
    const auto is = data::encoding_of(type);
    if (typed.kind == WEIR_DECIMAL) return data::plain_decimal_text(typed);
    if (typed.kind == WEIR_BYTES) return "\\x" + base::to_hex(data::text(typed));
    if (typed.kind == WEIR_BOOLEAN) return typed.of.integer != 0 ? "true" : "false";
    if (tree.kind != WEIR_STRING && tree.kind != WEIR_JSON) return std::nullopt;
    std::string text(data::text(tree));
    if (tree.kind == WEIR_JSON && is == encoding::interval) return text + " microseconds";
    if (tree.kind == WEIR_JSON && std::string_view("dpqrPQR").contains(static_cast<char>(is)))
        return time_literal(typed.of.integer, type);
    return text;
}

std::optional<std::string> array_literal(const default_value& array) {
    std::string out;
    for (std::size_t index = 0; index < array.typed.count; ++index) {
        const auto& item = array.typed.of.items[index];
        out += index == 0 ? "" : ",";
        if (data::is_null(item)) {
            out += "NULL";
            continue;
        }
        const auto text = scalar_literal({*array.type.item, item, array.tree.of.items[index]});
        if (!text) return std::nullopt;
        out += '"';
        for (const char each : *text)
            out.append(each == '"' || each == '\\' ? "\\" : "").push_back(each);
        out += '"';
    }
    return "{" + out + "}";
}

std::optional<std::string> text_of(const default_value& value) {
    if (data::is_null(value.typed)) return std::nullopt;
    if (data::encoding_of(value.type) != encoding::untyped) return scalar_literal(value);
    if (value.typed.kind == WEIR_ARRAY && data::encoding_of(*value.type.item) != encoding::untyped)
        return array_literal(value);
    json_writer writer;
    if (!writer.write(nullptr, value.tree)) return std::nullopt;
    return std::string(writer.view());
}

// Resolves a record without fields against one with the given fields, which are of `schema`.
std::expected<avro::program, std::string> program_of_defaults(avro::schema& schema,
                                                              std::vector<avro::field> fields,
                                                              data::schema_store& store) {
    avro::schema empty;
    empty.nodes.emplace_back().type = avro::kind::record;
    const auto root =
        std::exchange(schema.root, static_cast<avro::node_index>(schema.nodes.size()));
    schema.nodes.emplace_back(empty.nodes.back()).fields = std::move(fields);
    avro::resolve(empty, schema);
    schema.nodes.pop_back();
    schema.root = root;
    return avro::compile(empty, store);
}

}  // namespace

data::row_types types_with_initials(const data::schema& schema) {
    auto out = data::types_of(schema);
    const auto& row = data::row_of(schema);
    data::arena memory;
    for (const auto& each : std::span(row.fields, row.field_count)) {
        if (each.schema->initial == nullptr) continue;
        auto typed = *each.schema->initial;
        typed.schema = each.schema;
        if (const auto text = text_of({*each.schema, typed, json_tree_of(typed, memory)}))
            out.initials.push_back(std::string(data::view(each.name)) + '\n' + *text);
    }
    return out;
}

// The defaults are decoded like those of an older record, so that both get the same values.
void add_default_texts(avro::schema& schema) {
    std::vector<std::pair<std::size_t, std::size_t>> owners;  // a node and its field
    std::vector<avro::field> fields;                          // named by their index
    for (std::size_t node = 0; node < schema.nodes.size(); ++node) {
        for (const auto& each : schema.nodes[node].fields) {
            if (!each.default_value || each.default_value->is_null()) continue;
            fields.emplace_back(each).name = std::to_string(owners.size());
            owners.emplace_back(node, &each - schema.nodes[node].fields.data());
        }
    }
    if (fields.empty()) return;
    data::schema_store store;
    data::arena memory;
    const auto code = program_of_defaults(schema, std::move(fields), store);
    if (!code) return;
    const auto record = avro::decode(*code, {}, memory);
    if (!record) return;
    const auto tree = json_tree_of(*record, memory);
    for (std::size_t index = 0; index < record->count; ++index) {
        const auto& field = record->schema->fields[index];
        const auto [node, place] =
            owners[base::parse_number<std::size_t>(data::view(field.name)).value_or(0)];
        schema.nodes[node].fields[place].default_text =
            text_of({*field.schema, record->of.items[index], tree.of.items[2 * index + 1]});
    }
}

}  // namespace weir::connect::converters
