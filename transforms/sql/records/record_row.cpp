#include "transforms/sql/records/record_row.hpp"
#include "connect/data/json_null.hpp"
#include "connect/data/key_headers.hpp"
#include "transforms/sql/functions/to_json.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

// A snapshot reads whole rows. A change of the primary key is an insert that may lack values.
bool may_lack_values(const decoded_record& of) {
    return !of.change.empty() && of.change.front() != 'r';
}

// Of several headers with one name the last counts.
datum headers_object(std::span<const data::record_header> headers, replaced_bytes& replaced,
                     data::arena& memory) {
    const auto string_of = [&](std::string_view bytes) {
        return data::make_string(replaced.text_of(bytes, replaced_bytes::part::header, memory));
    };
    const auto pairs = memory.take_array<json>(headers.size() * 2);
    std::size_t size = 0;
    for (const auto& [key, value] : headers) {
        if (key == data::types_header || key == data::order_header || data::is_key_header(key))
            continue;
        pairs[size++] = string_of(key);
        pairs[size++] = value ? string_of(*value) : data::make_null();
    }
    return stored_json(json_object(pairs.first(size), memory), memory);
}

// The row as to_jsonb() writes it, instead of in Debezium's encodings.
json decoded_object(const json& row, const row_schema& schema, data::arena& memory) {
    const auto pairs = memory.take_array<json>(data::items(row).size());
    std::ranges::copy(data::items(row), pairs.begin());
    for (const auto& [name, type] : schema.columns) {
        const auto* found = json_member(row, name);
        if (found == nullptr || found->kind == WEIR_NULL) continue;
        const column_decoder decoder(type);
        call_context in{.memory = memory};
        datum value;
        json plain;
        if (decoder.decode(in, *found, value) && to_json(in, decoder.result(), value, plain))
            pairs[found - row.of.items] = plain;
    }
    return data::make_map(pairs);
}

}  // namespace

// Most records of a topic have their members in the same order.
const json* record_row::find_member(column& wanted, const json& object) {
    const auto members = data::items(object);
    if (wanted.position < members.size() && data::text(members[wanted.position]) == wanted.name)
        return &members[wanted.position + 1];
    const auto* found = json_member(object, wanted.name);
    if (found != nullptr) wanted.position = static_cast<std::uint32_t>(found - members.data() - 1);
    return found;
}

datum record_row::record_part(origin of, const decoded_record& from, data::arena& memory) {
    const auto& record = *from.record;
    const auto bytes = of == origin::key         ? record.key
                       : of == origin::key_bytes ? from.stored->key
                       : of == origin::value     ? from.value_text(memory)
                                                 : from.stored->value;
    switch (of) {
        case origin::key:
        case origin::value:
            if (!bytes) break;
            return text_datum(
                replaced_.text_of(*bytes, replaced_bytes::part::key_or_value, memory));
        case origin::key_bytes:
        case origin::value_bytes:
            if (!bytes) break;
            return text_datum(*bytes);
        case origin::topic:
            return text_datum(record.topic);
        case origin::partition:
            return integer_datum(record.partition);
        case origin::offset:
            return integer_datum(record.offset);
        case origin::timestamp:
            if (record.timestamp_ms < 0 || record.timestamp_ms >= INT64_MAX / 1000) break;
            return integer_datum(record.timestamp_ms * 1000);
        case origin::change:
            if (from.change.empty()) break;
            return text_datum(from.change);
        case origin::headers:
            return headers_object(record.headers, replaced_, memory);
        default:
            break;
    }
    return null_datum();
}

datum record_row::event_part(column& of, const decoded_record& from, const json* object,
                             data::arena& memory) {
    const auto* found = object == nullptr ? nullptr : find_member(of, *object);
    of.was_there = of.was_there || found != nullptr || from.event != nullptr;
    if (found == nullptr && from.event != nullptr) {
        found = of.from == origin::before ? from.before : json_member(*from.event, "source");
        if (found != nullptr && of.from == origin::before && from.schema)
            found = kept_json(decoded_object(*found, *from.schema, memory), memory);
    }
    return found == nullptr || found->kind == WEIR_NULL ? null_datum() : json_datum(*found);
}

void record_row::mark_unchanged(column& of, const json& placeholder, datum& cell) {
    if (of.unchanged.error.empty()) {
        const bool is_row = of.from == origin::whole;
        of.unchanged = {
            fmt::format("{} a large (TOAST) value that the update left unchanged, so "
                        "Postgres did not send it; set REPLICA IDENTITY FULL on the table",
                        is_row ? "the row has" : "column \"" + of.name + "\" is"),
            nullptr, is_row};
    }
    of.unchanged.placeholder = &placeholder;
    cell.form = unchanged_form;
    cell.unchanged = &of.unchanged;
}

datum record_row::whole_row(column& of, const decoded_record& from, const json& object) const {
    auto out = json_datum(object);
    if (!may_lack_values(from)) return out;
    const auto members = data::items(object);
    for (std::size_t index = 1; index < members.size(); index += 2) {
        if (placeholder_.matches(members[index])) mark_unchanged(of, object, out);
    }
    return out;
}

// Records that were written without types are read like those the statement was bound to.
void record_row::prepare(const schema_pointer& schema) {
    prepared_for_ = schema;
    if (shape_.schema && schema != shape_.schema) warn_of_hidden_columns(*schema);
    placeholder_ = connect::data::toast_placeholder(schema ? schema->placeholder : "");
    for (auto& each : columns_) {
        const auto* typed = column_in(schema, each.name);
        const auto* bound = column_in(shape_.schema, each.name);
        each.decoder = column_decoder(typed == nullptr ? data::column_type() : typed->type,
                                      bound == nullptr ? nullptr : &bound->type.labels);
        each.is_omitted = schema && std::ranges::count(schema->omitted, each.name) > 0;
    }
    const auto members = std::ranges::count(columns_, origin::member, &column::from);
    needs_members_ = members > 0 && !uses("message") && !uses("_value") && !uses("_value_bytes");
    reads_only_message_ = !schema && shape_.input == data::stream_input::automatic &&
                          members == 1 && uses("message") && !uses(all_columns);
    waits_for_old_row_ = reads_old_row();
}

void record_row::sample(const decoded_record& from) {
    ++rows_seen_;
    seen_.take(*from.row);
    if (from.may_be_avro && !uses("_value") && !uses("_value_bytes"))
        warn(-1, std::string(from.not_json));
    for (std::size_t index = 0; index < columns_.size(); ++index) {
        auto& members = columns_[index].members;
        if (!members.is_empty() && !cells_[index].is_null) members.take(*cells_[index].json);
    }
}

[[gnu::always_inline]] inline result<void> record_row::load_member(column& of,
                                                                   const decoded_record& from,
                                                                   const json* object,
                                                                   data::arena& memory) {
    auto& cell = cells_[static_cast<std::size_t>(&of - columns_.data())];
    of.found = object == nullptr ? nullptr : find_member(of, *object);
    if (of.is_omitted && object != nullptr && object == from.row)
        of.found = kept_json(data::make_string(memory.copy(placeholder_.text())), memory);
    of.was_there = of.was_there || of.found != nullptr;
    if (of.found == nullptr || data::is_sql_null(*of.found)) {
        // A line of a text log may happen to be JSON.
        const bool is_line = of.found == nullptr && reads_only_message_ && from.change.empty() &&
                             from.row != nullptr;
        cell = is_line ? stored_json(data::make_string(*from.value_text(memory)), memory)
                       : null_datum();
        return {};
    }
    cell = json_datum(*of.found);
    const bool is_unchanged = may_lack_values(from) && placeholder_.matches(*of.found);
    if (*prepared_for_) {
        call_context in{.memory = memory};
        const bool decoded = of.decoder.result() == of.is
                                 ? of.decoder.decode(in, *of.found, cell)
                                 : of.decoder.decode_as(in, *of.found, of.is, cell);
        if (!decoded && !is_unchanged)
            return refuse(of.at, fmt::format("column \"{}\": {}", of.name, in.error));
        if (!decoded) cell = null_datum();
    }
    if (is_unchanged) mark_unchanged(of, *of.found, cell);
    return {};
}

result<void> record_row::load(const decoded_record& from, const json* object, data::arena& memory) {
    if (!from.wrong_input.empty()) return refuse(-1, std::string(from.wrong_input));
    const auto& schema = from.schema ? from.schema : shape_.schema;
    if (prepared_for_ != schema) prepare(schema);
    replaced_.clear();
    if (!from.invalid_line.empty())
        replaced_.add(data::text(from.row->of.items[1]), from.invalid_line,
                      replaced_bytes::part::line);
    for (std::size_t index = 0; index < columns_.size(); ++index) {
        auto& each = columns_[index];
        if (each.from <= origin::before_member) {
            const auto* row = each.from == origin::member ? object : from.before;
            if (auto loaded = load_member(each, from, row, memory); !loaded) return loaded;
        } else if (each.from == origin::whole && object != nullptr) {
            cells_[index] = whole_row(each, from, *object);
        } else if (each.from >= origin::before) {
            cells_[index] = event_part(each, from, object, memory);
        } else {
            cells_[index] = record_part(each.from, from, memory);
        }
    }
    const bool is_current = object != nullptr && object == from.row && !from.is_blank;
    if (rows_seen_ < sampled_rows && is_current) sample(from);
    if (waits_for_old_row_ && from.change == "u" && from.before == nullptr) {
        waits_for_old_row_ = false;
        warn(-1,
             "_before is null because updates lack the old row; it needs Debezium events of a "
             "table with REPLICA IDENTITY FULL");
    }
    // A statement that reads members, but not the text, cannot mean such a record.
    if (needs_members_ && !from.not_json.empty()) return refuse(-1, std::string(from.not_json));
    return {};
}

}  // namespace weir::transforms::sql
