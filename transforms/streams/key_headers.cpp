#include "transforms/streams/key_headers.hpp"

#include <algorithm>

#include "connect/data/key_headers.hpp"

namespace weir::transforms::streams {
namespace {

namespace data = connect::data;

// Unwrapped rows of a table do not say which change they are.
bool is_of_table(const sql::decoded_record& record) {
    return !record.change.empty() || (record.has_types_header && !record.schema->is_of_transform());
}

bool has_members(const data::value& key, const std::vector<std::string>& names) {
    if (key.count != names.size()) return false;
    for (std::size_t at = 0; at < key.count; ++at) {
        if (data::text(key.of.items[2 * at]) != names[at]) return false;
    }
    return true;
}

bool is_encoded_anew(const data::column_type& type) {
    return type.is_array ||
           !std::string_view("?bhilsucCeaAdz").contains(static_cast<char>(type.is));
}

// The key of a view's row encodes its members as the row does. Empty if the result selects them
// all, or if the row does not show their types.
std::string unselected_key_types(const sql::decoded_record& record, const data::value& key,
                                 std::span<const output_column> outputs) {
    const auto& headers = record.record->headers;
    if (!record.schema ||
        std::ranges::count(headers, data::key_types_header, &data::record_header::key) > 0)
        return {};
    data::row_types types{.role = data::record_role::result};
    bool is_needed = false;
    for (std::size_t at = 0; at < key.count; ++at) {
        const auto name = data::text(key.of.items[2 * at]);
        const auto& all = record.schema->columns;
        const auto column = std::ranges::find(all, name, &data::typed_column::name);
        const auto* found = data::find_field(*record.row, name);
        if (column == all.end() || found == nullptr) return {};
        // A key that a stateless transform has inherited may be that of a captured table.
        const auto& value = *found;
        const auto& member = key.of.items[2 * at + 1];
        const bool are_numbers = value.kind == WEIR_JSON && member.kind == WEIR_JSON;
        if (!are_numbers && column->type.is != data::encoding::json && !data::equal(value, member))
            return {};
        types.columns.push_back(*column);
        is_needed |= std::ranges::count(outputs, name, &output_column::name) == 0;
    }
    return is_needed ? data::write_types_headers(types).back() : "";
}

}  // namespace

void key_headers::take(const sql::decoded_record& record, sql::value_decoder& decoder,
                       projection& columns, const sql::record_row& row, data::arena& memory) {
    if (record.row == nullptr) return;
    const auto* key = is_of_table(record) ? decoder.key_columns(*record.record, memory) : nullptr;
    const bool is_object = key != nullptr && key->kind == WEIR_MAP;
    const bool is_same = topic_ == record.record->topic && schema_ == record.schema;
    if (is_same && is_object && has_members(*key, members_)) return;
    if (!is_same) {
        topic_ = record.record->topic;
        schema_ = record.schema;
    }
    members_.clear();
    types_.clear();
    computed_.clear();
    if (!is_object) return;
    const bool has_types =
        record.schema && !record.is_of_view && !record.record->key->starts_with(R"({"schema":)");
    data::row_types types{.is_exact = has_types && record.schema->is_exact};
    bool needs_types = false;
    for (std::size_t at = 0; at < key->count; ++at) {
        auto& member = types.columns.emplace_back(std::string(data::text(key->of.items[2 * at])));
        members_.push_back(member.name);
        const auto output = std::ranges::find(columns.columns(), member.name, &output_column::name);
        if (output == columns.columns().end()) continue;
        if (!output->value.is_column ||
            row.member_name(output->value.columns.front()) != member.name)
            computed_.push_back(member.name);
        if (!has_types) continue;
        const auto& all = record.schema->columns;
        const auto input = std::ranges::find(all, member.name, &data::typed_column::name);
        if (input != all.end()) member.type = input->type;
        needs_types |= is_encoded_anew(member.type);
    }
    if (needs_types) types_ = data::write_types_headers(types).back();
    if (record.is_of_view) types_ = unselected_key_types(record, *key, columns.columns());
}

header_list key_headers::added_to(header_list headers, const sql::decoded_record& record,
                                  bool is_event, data::arena& memory) const {
    for (const auto& each : record.record->headers) {
        if (data::is_key_header(each.key)) headers = with_header(headers, each, memory);
    }
    if (topic_ != record.record->topic) return headers;
    if (!types_.empty() && !is_event)
        headers = with_header(headers, {data::key_types_header, memory.copy(types_)}, memory);
    for (const auto& each : computed_)
        headers = with_header(headers, {data::computed_key_header, memory.copy(each)}, memory);
    return headers;
}

}  // namespace weir::transforms::streams
