#include "connect/converters/decoded_record.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/equal.hpp"
#include "base/text/utf8.hpp"
#include "connect/converters/avro_input.hpp"
#include "connect/converters/default_text.hpp"
#include "connect/converters/json_nulls.hpp"
#include "connect/converters/json_tree.hpp"
#include "connect/converters/json_values.hpp"

namespace weir::connect::converters {
namespace {

using data::record_role;
using data::stream_input;

constexpr std::size_t schemas_max = 1024;

const data::value* member_of_kind(const data::value& object, std::string_view name,
                                  weir_kind kind) {
    const auto* found = data::find_field(object, name);
    return found != nullptr && found->kind == kind ? found : nullptr;
}

bool has_envelope(const data::value& value) {
    if (value.kind != WEIR_MAP || value.count != 2 || data::find_field(value, "payload") == nullptr)
        return false;
    const auto* schema = data::find_field(value, "schema");
    return schema != nullptr && (schema->kind == WEIR_MAP || schema->kind == WEIR_NULL);
}

bool has_columns(const data::value& row, const data::typed_columns& columns) {
    if (row.count != columns.size()) return false;
    for (std::size_t index = 0; index < columns.size(); ++index) {
        if (!base::equal_names(data::text(row.of.items[index * 2]), columns[index].name))
            return false;
    }
    return true;
}

// Empty unless the member is one of Debezium's letters.
std::string_view operation_in(const data::value& object, std::string_view name) {
    const auto* op = member_of_kind(object, name, WEIR_STRING);
    if (op == nullptr || op->count != 1) return {};
    if (data::text(*op) == "s" && member_of_kind(object, "definition", WEIR_MAP) != nullptr)
        return "s";
    return std::string_view("crudtm").contains(data::text(*op)) ? data::text(*op) : "";
}

bool is_event_member(std::string_view name) {
    constexpr std::string_view names[] = {"before", "after", "source", "op",
                                          "ts_ms",  "ts_us", "ts_ns",  "transaction"};
    return std::ranges::count(names, name) > 0;
}

// A writer puts the newest version last.
std::string_view types_header_of(const data::topic_record& record) {
    std::string_view out;
    for (const auto& [name, value] : record.headers) {
        if (name == data::types_header && value && data::role_in(*value)) out = *value;
    }
    return out;
}

}  // namespace

std::optional<std::string_view> decoded_record::value_text(data::arena& memory) const {
    if (typed_value == nullptr) return record->value;
    json_writer writer;
    const auto* tree = event != nullptr ? event : row;
    return plain_text_of(*tree, writer, memory);
}

[[gnu::cold]] data::stream_error decoded_record::failure() const {
    return {.problem = {.reason = std::string(error)},
            .is_of_statement = is_of_registry,
            .is_of_registry = is_of_registry};
}

[[gnu::cold]] value_decoder::value_decoder() = default;
[[gnu::cold]] value_decoder::~value_decoder() = default;

[[gnu::cold]] void value_decoder::set_input(stream_input input,
                                            const data::record_registries& registries) {
    input_ = input;
    if (input == stream_input::text || (!registries.key && !registries.value)) return;
    avro_hint_ = registries.accepts_any_id
                     ? registry_option_hint
                     : "the value looks like Avro, but no schema of this topic fits it; input = "
                       "\"avro\" accepts any registered schema";
    avro_ = std::make_unique<avro_input>(registries, input == stream_input::avro);
}

void value_decoder::start_batch() {
    if (avro_) avro_->start_batch();
}

// What is not a JSON object comes back as a string.
data::value value_decoder::parse(std::string_view text, std::string_view header,
                                 data::arena& memory) {
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
    const auto begin = text.starts_with('{') ? 0 : text.find_first_not_of(base::c_whitespace);
    out_.is_blank = begin == text.npos;
    if (out_.is_blank || text[begin] != '{' || input_ == stream_input::text)
        return data::make_string(text);
    // A row may have the names of Connect's envelope. An envelope around it lists them as fields.
    const bool is_row =
        data::has_envelope_columns(header) && !text.contains(R"("field":"payload")");
    const bool unwraps = input_ != stream_input::json && !is_row;
    // A schema is most of its record: it is skipped, not parsed.
    if (unwraps && text.starts_with(R"({"schema":{)")) {
        const auto envelope = reader_.read_envelope(text, memory);
        if (envelope && use_schema(envelope->schema, memory)) return envelope->payload;
    }
    const auto value = reader_.read(text, memory, json_numbers::raw);
    if (!value) {
        out_.not_json = memory.copy(value.error());
        return data::make_string(text);
    }
    if (!unwraps || !has_envelope(*value)) return *value;
    if (data::find_field(*value, "schema")->kind == WEIR_MAP) {
        const auto envelope = reader_.read_envelope(text, memory);
        if (!envelope || !use_schema(envelope->schema, memory)) return *value;
    }
    return *data::find_field(*value, "payload");
}

const decoded_record& value_decoder::decode(const data::topic_record& record, data::arena& memory) {
    out_ = {.record = &record, .stored = &record};
    if (const auto* read = avro_ ? avro_->read(record, memory) : nullptr) take_avro(*read);
    return out_.error.empty() ? take_value(memory) : out_;
}

const decoded_record& value_decoder::decode(const data::topic_record& record,
                                            const data::value& typed, data::arena& memory) {
    out_ = {.record = &record, .stored = &record, .typed_value = &typed};
    return take_value(memory);
}

void value_decoder::take_avro(const avro_record& read) {
    out_.record = &read.plain;
    out_.error = read.error;
    out_.is_of_registry = read.is_of_registry;
    if (!data::is_null(read.key)) out_.typed_key = &read.key;
    if (read.value.kind == WEIR_STRUCT) out_.typed_value = &read.value;
}

const schema_pointer& value_decoder::types_of(const data::schema& schema) {
    auto& known = by_struct_[&schema];
    if (!known) [[unlikely]]
        known = std::make_shared<row_schema>(types_with_initials(schema), "", &schema);
    return known;
}

// Avro cannot leave a NOT NULL column empty, so the source has filled it.
void value_decoder::clear_fill_values(data::arena& memory) {
    const auto& filled = out_.schema->filled;
    if (filled.empty()) return;
    std::string_view placeholder = out_.schema->placeholder;
    if (placeholder.empty()) placeholder = data::debezium_placeholder;
    for (const auto* row : {out_.before, out_.row}) {
        if (row == nullptr || filled.size() != row->count) continue;
        const int bit = row == out_.before ? 1 : 2;
        // This decoder has built the tree, in the batch's memory.
        auto* pairs = const_cast<data::value*>(row->of.items);
        for (std::size_t index = 0; index < filled.size(); ++index) {
            if ((filled[index] & bit) != 0) pairs[index * 2 + 1] = data::make_null();
            if (bit == 2 && (filled[index] & 4) != 0)
                pairs[index * 2 + 1] = data::make_string(memory.copy(placeholder));
        }
    }
}

const decoded_record& value_decoder::take_value(data::arena& memory) {
    const auto& record = *out_.record;
    const auto* typed = out_.typed_value;
    const auto header = types_header_of(record);
    const auto value = typed != nullptr ? json_tree_of(*typed, memory)
                       : record.value   ? parse(*record.value, header, memory)
                                        : data::make_null();
    if (value.kind == WEIR_MAP) {
        take_object(value, header, memory);
        if (out_.has_types_header) {
            mark_json_nulls(out_, value);
            clear_fill_values(memory);
        } else if (typed != nullptr && out_.row != nullptr) {
            out_.schema = types_of(*typed->schema);
            // The types are those of an event's row, but the envelope itself may be the row.
            if (out_.event == nullptr && !has_columns(*out_.row, out_.schema->columns))
                out_.schema.reset();
        }
    } else {
        out_.schema.reset();
        if (value.kind != WEIR_NULL) take_line(value, memory);
    }
    if (!header.empty() && out_.event == nullptr) {
        const auto role = *data::role_in(header);
        out_.is_of_view = data::is_view_role(role);
        if (out_.is_of_view && out_.row != nullptr) {
            out_.change = role == record_role::insert ? "c" : "u";
            out_.before = nullptr;
        }
    }
    if (input_ == stream_input::debezium && out_.change.empty() && !out_.is_tombstone())
        out_.wrong_input = "the value is not a change event, which input = \"debezium\" requires";
    return out_;
}

void value_decoder::take_line(data::value value, data::arena& memory) {
    if (value.kind == WEIR_STRING && input_ != stream_input::text &&
        looks_like_avro(data::text(value))) {
        out_.may_be_avro = true;
        out_.not_json = avro_hint_;
    }
    if (input_ == stream_input::json) {
        out_.wrong_input = out_.not_json.empty()
                               ? "the value is not a JSON object, which input = \"json\" requires"
                               : out_.not_json;
    }
    if (out_.not_json.empty())
        out_.not_json = "the value is not a JSON object; a line of text is the column \"message\"";
    if (value.kind == WEIR_STRING && !is_utf8(data::text(value))) {
        out_.invalid_line = data::text(value);
        value = data::make_string(memory.copy(base::to_valid_utf8(out_.invalid_line)));
    }
    const auto member = memory.take_array<data::value>(2);
    member[0] = data::make_string("message");
    member[1] = value;
    out_.row = kept_json(data::make_map(member), memory);
}

void value_decoder::take_object(const data::value& value, std::string_view header,
                                data::arena& memory) {
    out_.row = kept_json(value, memory);
    // The rows of a transform are no events, whatever their columns are called.
    const bool is_of_transform = !header.empty() && data::role_in(header) != record_role::captured;
    const auto own = is_of_transform ? schema_of_header(header) : nullptr;
    if (own) out_.schema = own;
    out_.has_types_header = own != nullptr;
    if (input_ != stream_input::json) find_change(!own);
    if (own || header.empty() || out_.row == nullptr || (out_.schema && header.starts_with('1')))
        return;
    auto declared = schema_of_header(header);
    out_.has_types_header = declared != nullptr;
    if (declared) out_.schema = std::move(declared);
}

// An application's own record may have the same names. Debezium's source names its connector.
bool value_decoder::is_event(const data::value& value) const {
    const data::value* source = nullptr;
    bool has_row = false;
    const auto members = data::items(value);
    for (std::size_t index = 0; index < members.size(); index += 2) {
        const auto name = data::text(members[index]);
        const auto& member = members[index + 1];
        if (name == "source" && source == nullptr) source = &member;
        if (name != "before" && name != "after") continue;
        if (member.kind != WEIR_MAP && member.kind != WEIR_NULL) return false;
        has_row = true;
    }
    if (input_ == stream_input::debezium) return has_row || source != nullptr;
    if (!has_row || source == nullptr || source->kind != WEIR_MAP) return false;
    if (data::find_field(*source, "connector") != nullptr) return true;
    for (std::size_t index = 0; index < members.size(); index += 2) {
        if (!is_event_member(data::text(members[index]))) return false;
    }
    return true;
}

void value_decoder::find_change(bool may_be_event) {
    const auto& value = *out_.row;
    out_.change = operation_in(value, "op");
    if (may_be_event && !out_.change.empty() && is_event(value)) {
        const auto* after = member_of_kind(value, "after", WEIR_MAP);
        out_.event = &value;
        out_.before = member_of_kind(value, "before", WEIR_MAP);
        out_.row = after != nullptr ? after : out_.before;
        return;
    }
    out_.change = operation_in(value, "__op");
    if (out_.change == "d") out_.before = &value;
}

// False if the text is no schema of Kafka Connect.
bool value_decoder::use_schema(std::string_view text, data::arena& memory) {
    auto known = by_text_.find(text);
    if (known == by_text_.end()) {
        if (by_text_.size() >= schemas_max) by_text_.clear();
        auto store = std::make_shared<data::schema_store>();
        const auto tree = reader_.read(text, memory, json_numbers::raw).value_or(data::make_null());
        const auto* schema = schema_of_json(tree, memory, *store, false).value_or(nullptr);
        // With an empty schema, or a struct with an unusable field, the payload has no types.
        const auto* kind = member_of_kind(tree, "type", WEIR_STRING);
        const bool is_struct = kind != nullptr && data::text(*kind) == "struct";
        const bool is_empty = tree.kind == WEIR_MAP && tree.count == 0;
        connect_schema made{.is_valid = schema != nullptr || is_struct || is_empty};
        if (schema != nullptr && schema->type == WEIR_STRUCT)
            made.row = std::make_shared<row_schema>(types_with_initials(*schema), std::string(text),
                                                    schema, std::move(store));
        known = by_text_.emplace(text, std::move(made)).first;
    }
    out_.schema = known->second.row;
    return known->second.is_valid;
}

// Keeps the text of the schema that the record has beside the header.
schema_pointer value_decoder::schema_of_header(std::string_view header) {
    const auto text = out_.schema ? std::string_view(out_.schema->text) : std::string_view();
    const auto key = text.empty() ? header : header_and_text_.assign(header).append(text);
    const auto known = by_header_.find(key);
    if (known != by_header_.end() && has_columns(*out_.row, known->second->columns))
        return known->second;
    auto types = data::read_types_header(header, *out_.row);
    if (!types) return nullptr;
    if (by_header_.size() >= schemas_max) by_header_.clear();
    return by_header_[std::string(key)] =
               std::make_shared<row_schema>(std::move(*types), std::string(text));
}

const data::value* value_decoder::key_columns(const data::topic_record& record,
                                              data::arena& memory) {
    const auto* typed = &record == out_.record ? out_.typed_key : nullptr;
    if (typed != nullptr && typed->kind == WEIR_STRUCT)
        return kept_json(json_tree_of(*typed, memory), memory);
    if (!record.key || !record.key->starts_with('{')) return nullptr;
    const auto key = reader_.read(*record.key, memory, json_numbers::raw);
    if (!key) return nullptr;
    const auto role = data::role_in(types_header_of(record));
    const bool is_of_view = role && data::is_view_role(*role);
    if (is_of_view) mark_json_nulls_of_key(*record.key, *key);
    if (!has_envelope(*key)) return kept_json(*key, memory);
    // A view writes no envelope without a schema, so these are its columns.
    if (is_of_view && data::is_null(*data::find_field(*key, "schema")))
        return kept_json(*key, memory);
    return member_of_kind(*key, "payload", WEIR_MAP);
}

}  // namespace weir::connect::converters
