#include "transforms/views/input/shape_tracker.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "connect/data/generated_key.hpp"
#include "transforms/sql/records/column_decoder.hpp"

namespace weir::transforms::views {
namespace {

name_list member_names(const sql::json& object) {
    name_list out;
    const auto pairs = data::items(object);
    for (std::size_t index = 0; index < pairs.size() && out.size() < sql::columns_max; index += 2)
        out.emplace_back(data::text(pairs[index]));
    return out;
}

std::string_view text_member(const sql::json& object, std::string_view name) {
    const auto* found = sql::json_member(object, name);
    return found != nullptr && found->kind == WEIR_STRING ? data::text(*found) : "";
}

change_order order_of(const sql::decoded_record& value) {
    change_order out = {value.record->partition};
    const auto* source =
        value.event == nullptr ? nullptr : data::find_field(*value.event, "source");
    const auto* offset = source == nullptr ? nullptr : data::find_field(*source, "pos");
    if (offset == nullptr) return out;
    out.binlog_file = text_member(*source, "file");
    if (offset->kind == WEIR_INT64) out.binlog_offset = offset->of.integer;
    if (offset->kind == WEIR_JSON)
        out.binlog_offset = base::parse_number<std::int64_t>(data::text(*offset)).value_or(0);
    return out;
}

// A key that is no JSON object is the column _key.
name_list key_names(const input_record& of) {
    return of.key == nullptr ? name_list{"_key"} : member_names(*of.key);
}

std::string checksum_of(const input_record& of, bool has_key) {
    std::string bytes;
    if (of.value.schema) append_columns(of.value.schema->columns, bytes);
    if (has_key) append_names(key_names(of), bytes);
    return std::to_string(base::crc32c(base::as_bytes(bytes)));
}

// Whether a row keeps the text of its key if a key column changes from one type to the other.
bool keeps_text(const data::column_type& before, const data::column_type& now) {
    const auto is_plain = [](data::encoding of) {
        return std::string_view("hilsuCe").contains(static_cast<char>(of));
    };
    return (before.is == now.is && before.scale == now.scale) ||
           (is_plain(before.is) && is_plain(now.is));
}

}  // namespace

void shape_tracker::write(std::string& to) const {
    append_number(std::to_underlying(shape.kind), to);
    for (const bool each : {shape.is_declared_table, is_captured, is_keyless, !!shape.schema})
        append_number(each ? 1 : 0, to);
    if (const auto& schema = shape.schema) {
        append_columns(schema->columns, to);
        append_names(schema->omitted, to);
        append_bytes(schema->placeholder, to);
        append_number(std::to_underlying(schema->role), to);
    }
    append_number(newest_ms_, to);
    for (const auto* each : {&shape.members, &shape.key, &seen_})
        append_names(*each, to);
    history.write(to);
}

void shape_tracker::read(value_reader& from) {
    shape.kind = static_cast<input_kind>(from.number());
    for (auto* each : {&shape.is_declared_table, &is_captured, &is_keyless})
        *each = from.number() != 0;
    if (from.number() != 0)
        shape.schema = std::make_shared<sql::row_schema>(
            data::row_types{read_columns(from), read_names(from), std::string(from.bytes()),
                            static_cast<data::record_role>(from.number())});
    newest_ms_ = from.number();
    for (auto* each : {&shape.members, &shape.key, &seen_})
        *each = read_names(from);
    history.read(from);
}

void shape_tracker::learn_first(const input_record& record) {
    const auto& value = record.value;
    const bool is_table = shape.is_declared_table || !value.change.empty();
    shape.kind = is_table ? input_kind::table : input_kind::stream;
    shape.schema = known_schema_ = value.schema;
    if (value.schema) history.take_hints(*value.schema, is_table);
    if (!value.schema) shape.members = member_names(*value.row);
    is_captured = !value.change.empty() && !value.is_of_view;
    const auto& key = value.record->key;
    is_keyless = !key || key->starts_with(data::generated_key_prefix);
    if (is_table && !is_keyless) shape.key = key_names(record);
    newest_ms_ = value.record->timestamp_ms;
    shape_order_ = order_of(value);
    seen_ = {checksum_of(record, is_table)};
}

bool shape_tracker::learn_definition(const sql::json& event) {
    const auto* definition = sql::json_member(event, "definition");
    const auto* columns =
        definition == nullptr ? nullptr : sql::json_member(*definition, "columns");
    if (shape.kind != input_kind::empty || columns == nullptr || columns->kind != WEIR_ARRAY)
        return false;
    data::row_types types;
    for (const auto& each : data::items(*columns)) {
        const auto base = text_member(each, "base");
        const auto type = sql::column_type_named(base.empty() ? text_member(each, "type") : base);
        types.columns.push_back(
            {std::string(text_member(each, "name")), type.value_or(data::column_type())});
    }
    if (types.columns.empty() || (shape.schema && shape.schema->columns == types.columns))
        return false;
    shape.schema = std::make_shared<sql::row_schema>(std::move(types));
    return true;
}

input_shape shape_tracker::as_table(const input_record& first) const {
    auto out = shape;
    out.kind = input_kind::table;
    out.key = key_names(first);
    return out;
}

// Only views and captured tables may change their key columns: a view deletes its rows first, and
// view_builder::follow_key() removes those of a captured table.
result<void> shape_tracker::check_key(const input_record& record) const {
    if (!record.value.record->key) return refuse(-1, "the record of a table has no key");
    if (record.value.is_of_view || is_captured || has_key_of(record)) return {};
    return refuse(-1,
                  fmt::format("the key has the columns ({}), but earlier records had ({})",
                              base::join(key_names(record), ", "), base::join(shape.key, ", ")));
}

bool shape_tracker::fits_key(const input_record& record) {
    const auto names = has_key_of(record) ? shape.key : key_names(record);
    const auto& schema = record.value.schema;
    if (!shape.schema || !schema || names.size() != shape.key.size()) return names == shape.key;
    for (std::size_t index = 0; index < names.size(); ++index) {
        const auto* known = column_named(shape.schema->columns, shape.key[index]);
        const auto* own = column_named(schema->columns, names[index]);
        const bool has_types = known != nullptr && own != nullptr;
        if (has_types && !keeps_text(known->type, own->type)) return false;
        if (has_name(history.names_of(shape.key[index]), names[index])) continue;
        // A column that is dropped and added again is the last one, so there a rename is a guess.
        const bool is_renamed =
            has_types && own != &schema->columns.back() &&
            own - schema->columns.data() == known - shape.schema->columns.data() &&
            column_named(schema->columns, known->name) == nullptr &&
            column_named(shape.schema->columns, own->name) == nullptr;
        if (!is_renamed) return false;
        history.add_rename(known->name, own->name);
        has_renamed_ = true;
    }
    return true;
}

// A table may return to a former shape within a millisecond, as in a backlog.
bool shape_tracker::may_be_earlier(const input_record& record, const std::string& checksum) const {
    if (!has_name(seen_, checksum)) return false;
    if (!is_captured) return true;
    const auto order = order_of(record.value);
    if (order.partition == shape_order_.partition) return false;
    return shape_order_.binlog_file.empty() ||
           std::tie(order.binlog_file, order.binlog_offset) <=
               std::tie(shape_order_.binlog_file, shape_order_.binlog_offset);
}

bool shape_tracker::is_outdated(const input_record& record) const {
    const auto time_ms = record.value.record->timestamp_ms;
    return record.is_read_again || time_ms < newest_ms_ ||
           (time_ms == newest_ms_ && may_be_earlier(record, checksum_of(record, true)));
}

bool shape_tracker::take_schema(const sql::decoded_record& record, bool keeps_columns) {
    const auto& schema = record.schema;
    if (!schema) return false;
    known_schema_ = schema;
    history.take_hints(*schema, !keeps_columns);
    auto merged = std::make_shared<sql::row_schema>(*schema);
    if (shape.schema && (keeps_columns || !schema->omitted.empty())) {
        auto& columns = merged->columns = shape.schema->columns;
        const auto is_known = [&](const auto& name) {
            return column_named(columns, name) != nullptr;
        };
        for (const auto& name : schema->omitted) {
            const auto* former = is_known(name) ? nullptr : history.find(columns, name);
            if (former != nullptr)
                columns[static_cast<std::size_t>(former - columns.data())].name = name;
        }
        // Without a definition, an unknown name may be the new one of any column.
        if (!keeps_columns && std::ranges::all_of(schema->omitted, is_known)) {
            std::erase_if(columns, [&](const data::typed_column& each) {
                return column_named(schema->columns, each.name) == nullptr &&
                       !has_name(schema->omitted, each.name);
            });
        }
        for (const auto& each : schema->columns) {
            const auto same = std::ranges::find(columns, each.name, &data::typed_column::name);
            (same == columns.end() ? columns.emplace_back() : *same) = each;
        }
        merged->omitted = shape.schema->omitted;
    }
    if (shape.schema && shape.schema->columns == merged->columns) return false;
    // Only the events of a binlog have a server_id.
    const auto* source =
        record.event == nullptr ? nullptr : data::find_field(*record.event, "source");
    const bool may_move = source != nullptr && data::find_field(*source, "server_id") != nullptr;
    if (shape.schema && is_captured)
        history.take_columns(shape.schema->columns, merged->columns, may_move);
    shape.schema = std::move(merged);
    shape.members.clear();
    return true;
}

// Several writers may send their own shapes to a stream, so its columns only grow, and each shape
// counts once. Otherwise every record could cause a rebuild.
result<bool> shape_tracker::learn(const input_record& record, bool is_table) {
    if (shape.kind == input_kind::empty) {
        learn_first(record);
        return true;
    }
    if (auto valid = is_table ? check_key(record) : result<void>(); !valid)
        return std::unexpected(valid.error());
    const auto time_ms = record.value.record->timestamp_ms;
    const bool has_renamed = std::exchange(has_renamed_, false);
    if (record.is_read_again || (shape.kind == input_kind::table && time_ms < newest_ms_))
        return has_renamed;
    const auto checksum = checksum_of(record, is_table);
    const bool is_current = shape.schema && record.value.schema &&
                            shape.schema->columns == record.value.schema->columns;
    if (!is_table || is_current) known_schema_ = record.value.schema;
    if (is_table ? time_ms == newest_ms_ && may_be_earlier(record, checksum)
                 : has_name(seen_, checksum))
        return has_renamed;
    shape_order_ = order_of(record.value);
    add_name(seen_, checksum);
    newest_ms_ = time_ms;
    const bool changes_key = is_table && !has_key_of(record);
    if (changes_key) shape.key = key_names(record);
    return take_schema(record.value, !is_table) || changes_key;
}

}  // namespace weir::transforms::views
