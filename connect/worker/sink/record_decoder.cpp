#include "connect/worker/sink/record_decoder.hpp"

#include <ranges>
#include "connect/converters/json_nulls.hpp"

#include "base/endian.hpp"
#include "base/log.hpp"
#include "base/text/utf8.hpp"
#include "connect/converters/java_text.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/generated_key.hpp"
#include "connect/data/key_headers.hpp"
#include "connect/data/reload_headers.hpp"
#include "connect/data/row_form.hpp"
#include "connect/pipeline/sink_steps.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/worker/task/plugin_task.hpp"
#include "connect/worker/task/record_failure.hpp"
#include "connect/worker/task/registry_wait.hpp"

namespace weir::connect::worker {
namespace {

weir_value bytes_value(const std::optional<base::bytes_view>& from) {
    return from ? data::make_text(WEIR_BYTES, base::as_text(*from)) : data::make_null();
}

std::optional<std::string_view> text_or_none(const weir_value& bytes) {
    return data::is_null(bytes) ? std::nullopt : std::optional(data::text(bytes));
}

bool is_definition_event(const kafka::message& message) {
    return message.key && base::as_text(*message.key).starts_with(data::definition_key_prefix);
}

std::string_view operation_of(const weir_value& event) {
    const auto* op = data::find_field(event, "op");
    return op != nullptr && op->kind == WEIR_STRING ? data::text(*op) : "";
}

bool changes_rows(const weir_value& event) {
    const auto op = operation_of(event);
    if (op.size() != 1 || data::find_field(event, "source") == nullptr) return false;
    return std::string_view("crud").contains(op) || (op == "t" && !data::begins_snapshot(event));
}

bool is_of_view(std::span<const data::record_header> types_headers) {
    return std::ranges::any_of(types_headers, [](const data::record_header& each) {
        const auto role = data::role_in(each.value.value_or(""));
        return role && data::is_view_role(*role);
    });
}

// Whether they differ at most in blanks.
bool is_same_key(std::string_view left, std::string_view right) {
    const auto is_token = [](char each) { return each != ' '; };
    return left == right || std::ranges::equal(left | std::views::filter(is_token),
                                               right | std::views::filter(is_token));
}

// A cast to text or to another number type changes no key.
bool is_same_scalar(const weir_value& left, const weir_value& right) {
    const auto has_text = [](const weir_value& each) {
        return each.kind == WEIR_JSON || each.kind == WEIR_STRING;
    };
    if (!has_text(left) || !has_text(right)) return data::equal(left, right);
    const auto shortened = [](const weir_value& each) {
        auto text = data::text(each);
        if (each.kind != WEIR_JSON || !text.contains('.') || text.contains('e')) return text;
        text = text.substr(0, text.find_last_not_of('0') + 1);
        return text.ends_with('.') ? text.substr(0, text.size() - 1) : text;
    };
    return shortened(left) == shortened(right);
}

// Rows are made from bytes, so that numbers keep their digits.
bool needs_bytes(std::uint32_t form) {
    return form == WEIR_FORM_BYTES || form == WEIR_FORM_ROWS;
}

data::stream_input input_of(const pipeline::converter_config& converter) {
    const bool is_text = converter.name == "string" || converter.name == "bytes";
    return is_text ? data::stream_input::text : data::stream_input::automatic;
}

}  // namespace

[[gnu::cold]] record_decoder::part::part(const task_setup& setup, bool is_key,
                                         converters::converter& configured)
    : is_key(is_key),
      config(is_key ? setup.component->key_converter : setup.component->value_converter),
      configured(configured),
      rows(input_of(config)),
      reader(&configured) {
    if (config.name != "auto" && !config.is_avro()) return;
    auto* registries = setup.options->registries.get();
    has_registry = converter_options_of(*setup.component, is_key, registries).registry != nullptr;
}

[[gnu::cold]] record_decoder::record_decoder(const task_setup& setup, record_tools tools)
    : setup_(setup),
      tools_(std::move(tools)),
      key_(setup, true, *tools_.key),
      value_(setup, false, *tools_.value),
      warnings_(setup) {
    value_.rows.set_renames(pipeline::renamed_fields(*setup.component));
    if (writes_lake_columns(*setup.component)) value_.rows.set_for_lake();
    // This cannot fail, because the value's converter was made with the same format.
    plain_ = *converters::make_converter({.decimal_format = value_.config.decimal_format,
                                          .expand_json = tools_.transform != nullptr,
                                          .keeps_large_integers = true});
}

void record_decoder::set_forms(const weir_sink_wish& wish) {
    key_.form = wish.key_form;
    value_.form = wish.value_form;
    if (value_.form == WEIR_FORM_ROWS && value_.config.replace_null_with_default == true &&
        setup_.component->smt.empty())
        base::log_warn(
            "{}: value.converter.replace.null.with.default has no effect, because this sink writes "
            "null as null",
            task_name(setup_));
    // A plugin of an earlier release, which has no reset hook, does not expect the empty record.
    announces_reloads_ = key_.form == WEIR_FORM_ROWS && value_.form == WEIR_FORM_ROWS &&
                         setup_.connector != nullptr &&
                         sink_table(*setup_.connector).reset != nullptr;
}

void record_decoder::start_batch() {
    if (key_.has_registry) key_.configured.start_batch();
    if (value_.has_registry) value_.configured.start_batch();
}

// Definitions and generated keys are JSON in every topic.
void record_decoder::prepare(part& of, const kafka::message& from) {
    const auto bytes =
        base::as_text((of.is_key ? from.key : from.value).value_or(base::bytes_view()));
    const bool is_json =
        is_definition_event(from) || (of.is_key && bytes.starts_with(data::generated_key_prefix));
    of.reader = is_json ? plain_.get() : &of.configured;
    of.may_be_avro = !is_json && (converters::has_schema_id(bytes) || !of.schema_header.empty() ||
                                  of.config.is_avro());
    of.configured.set_context({from.topic, of.schema_header});
}

// Whether a Postgres source of the pipeline wrote the record, given that it has types. With a
// Connect schema, only a source leaves out the types header.
bool record_decoder::is_captured(const kafka::message& from) {
    if (setup_.component->captured_by.empty()) return false;
    if (!types_headers_.empty())
        return data::role_in(types_header()) == data::record_role::captured;
    auto found = table_topics_.find(from.topic);
    if (found == table_topics_.end()) {
        const std::string name(from.topic);
        const auto& ask = setup_.options->shape_of;
        found =
            table_topics_.emplace(name, ask && ask(name) == pipeline::topic_shape::one_table).first;
    }
    return found->second;
}

void record_decoder::set_key_row(weir_value& key) {
    if (key.kind == WEIR_STRUCT) {
        const auto text = plain_->to_bytes(key, memory_).value_or(std::nullopt);
        key = key_.rows.convert({.value = text_or_none(bytes_value(text))}, {key, key}, memory_);
        return;
    }
    auto text = text_or_none(key);
    if (text && text->starts_with(data::generated_key_prefix))
        text.reset();  // exists only for compaction
    key = key_.rows.convert({.value = text, .headers = key_types_}, memory_);
    // The steps write a key anew, without the mark.
    const auto stored = base::as_text(message_->key.value_or(base::bytes_view()));
    if (text && is_of_view(types_headers_) && is_same_key(*text, stored))
        converters::mark_json_nulls_of_key(stored, data::row_form(key).row());
}

// `original` is the value before the transforms; null if there are none.
void record_decoder::set_rows(const kafka::message& from, const weir_value* original,
                              weir_record& into) {
    if (key_.form == WEIR_FORM_ROWS) set_key_row(into.key);
    if (value_.form != WEIR_FORM_ROWS) return;
    value_.rows.set_captured(is_captured(from) || (original != nullptr && changes_rows(*original)));
    data::topic_record stored{.key = text_or_none(bytes_value(from.key)),
                              .value = text_or_none(bytes_value(from.value)),
                              .headers = types_headers_};
    if (into.value.kind == WEIR_STRUCT) {
        const bool was_struct = original != nullptr && original->kind == WEIR_STRUCT;
        into.value =
            value_.rows.convert(stored, {was_struct ? *original : into.value, into.value}, memory_);
    } else if (original != nullptr) {
        if (!types_headers_.empty() && original->kind == WEIR_MAP)
            warnings_.take_untyped_json(from.topic);
        into.value = value_.rows.convert(stored, text_or_none(into.value), memory_);
    } else {
        stored.value = text_or_none(into.value);
        into.value = value_.rows.convert(stored, memory_);
    }
}

record_decoder::value_result record_decoder::formed(const weir_value& from, part& of) {
    if (of.form == WEIR_FORM_JSON && of.may_be_avro && from.kind == WEIR_STRUCT)
        return data::make_text(WEIR_JSON, converters::plain_text_of(from, json_, memory_));
    if (of.form == WEIR_FORM_JSON) return converters::to_json(from, memory_);
    if (of.form == WEIR_FORM_CONNECT_JSON) return converters::to_json(from, memory_, false);
    if (of.form == WEIR_FORM_TEXT) return converters::to_java_text(from, memory_);
    if (of.form != WEIR_FORM_PLAIN && !needs_bytes(of.form)) return from;
    if (of.form == WEIR_FORM_ROWS && of.may_be_avro && from.kind == WEIR_STRUCT) return from;
    auto& writer = of.form == WEIR_FORM_PLAIN || of.may_be_avro ? *plain_ : *of.reader;
    const auto bytes = writer.to_bytes(from, memory_);
    if (!bytes) return std::unexpected(bytes.error());
    return bytes_value(*bytes);
}

record_decoder::value_result record_decoder::value_of(const std::optional<base::bytes_view>& from,
                                                      part& of) {
    if (needs_bytes(of.form) && !of.may_be_avro) return bytes_value(from);
    auto value = of.reader->to_value(from, memory_, schemas_);
    if (!value) return value;
    if (!of.is_key && of.form != WEIR_FORM_ROWS) inspect_value(*value);
    return of.form == WEIR_FORM_TYPED ? value : formed(*value, of);
}

void record_decoder::inspect_value(weir_value& value) {
    if (value.kind != WEIR_STRUCT) return warn_if_avro(value);
    if (value_.may_be_avro && !types_headers_.empty())
        fill_values_.clear(value, types_header(), memory_);
}

// Only `auto` makes strings and bytes without a schema from binary data.
std::string record_decoder::why_undecoded(const weir_value& value) const {
    if ((value.kind != WEIR_STRING && value.kind != WEIR_BYTES) || value.schema != nullptr)
        return {};
    if (!converters::looks_like_avro(data::text(value))) return {};
    const auto id = base::load_be<std::int32_t>(base::as_bytes(data::text(value)).data() + 1);
    return "looks like Avro with schema id " + std::to_string(id) + ", but is not decoded: " +
           (value_.has_registry
                ? "no schema of its topic fits it; converter = \"avro\" accepts any "
                  "registered schema and rejects all other values"
                : "there is no schema registry; add [registry] to the pipeline");
}

void record_decoder::warn_if_avro(const weir_value& value) {
    const auto why = why_undecoded(value);
    if (why.empty() || !undecoded_topics_.emplace(message_->topic).second) return;
    base::log_warn("{}: {}-{}@{} {}", task_name(setup_), message_->topic, message_->partition,
                   message_->offset, why);
}

// Returns false if the header is passed to the sink.
bool record_decoder::take_own_header(const kafka::header& header) {
    if (header.key == data::types_header) {
        types_headers_.push_back({header.key, text_or_none(bytes_value(header.value))});
        return true;
    }
    if (data::is_key_header(header.key)) {
        const auto text = base::as_text(header.value.value_or(base::bytes_view()));
        if (header.key == data::key_types_header)
            key_types_ = {{data::types_header, text}};
        else
            computed_keys_.push_back(text);
        return true;
    }
    for (auto* side : {&key_, &value_}) {
        if (!side->has_registry || header.key != converters::schema_header_name(side->is_key))
            continue;
        side->schema_header = base::as_text(header.value.value_or(base::bytes_view()));
        return true;
    }
    // The sink would discard its rows again, also those that other partitions have brought since.
    if (header.key == data::first_row_header) return announced_topics_.contains(message_->topic);
    return header.key == data::order_header;
}

void record_decoder::set_headers(const kafka::message& from, weir_record& into) {
    std::vector<kafka::header> storage;
    const auto headers = from.headers(storage);
    types_headers_.clear();
    key_types_.clear();
    computed_keys_.clear();
    key_.schema_header = value_.schema_header = {};
    std::span<weir_header> made;
    for (const auto& each : headers) {
        if (take_own_header(each)) continue;
        if (made.empty()) made = memory_.take_array<weir_header>(headers.size());
        auto value = bytes_value(each.value);
        const bool as_text = value_.form != WEIR_FORM_BYTES && each.value;
        if (as_text && base::is_utf8(data::text(value))) value.kind = WEIR_STRING;
        made[into.header_count++] = {.key = data::text_of(each.key), .value = value};
    }
    into.headers = made.data();
}

[[gnu::cold]] record_decoder::decoded record_decoder::failure(const part& of,
                                                              const std::string& reason) {
    using errors::stage;
    auto out = failed_at(of.is_key ? stage::key_converter : stage::value_converter, of.config.name,
                         reason);
    out.error().is_of_registry = of.may_be_avro && of.reader->failed_at_registry();
    return out;
}

record_decoder::decoded record_decoder::transformed(const kafka::message& from,
                                                    weir_record record) {
    auto key = key_.reader->to_value(from.key, memory_, schemas_);
    if (!key) return failure(key_, key.error());
    auto original = value_.reader->to_value(from.value, memory_, schemas_);
    if (!original) return failure(value_, original.error());
    if (value_.form == WEIR_FORM_ROWS) {
        if (const auto why = why_undecoded(*original); !why.empty())
            return failure(value_, "the value " + why);
    }
    inspect_value(*original);
    record.key = original_key_ = *key;
    record.value = original_ = *original;
    const auto unchanged = record;
    auto kept = is_definition_event(from) ? tools_.transform->route(record, memory_)
                                          : tools_.transform->apply(record, memory_);
    // An empty record tells the sink that a new snapshot replaces its rows.
    const bool drops_reload = kept && !*kept && announces_reloads_ &&
                              operation_of(*original) == "t" && data::begins_snapshot(*original);
    if (drops_reload) {
        announced_topics_.emplace(from.topic);
        record = unchanged;
        record.value.count = 0;  // so that only routers act on it
        kept = tools_.transform->route(record, memory_);
    }
    if (!kept)
        return failed_at(errors::stage::transformation, kept.error().transform,
                         kept.error().reason);
    const bool is_typed = !types_headers_.empty() || original->kind == WEIR_STRUCT;
    const bool is_event =
        !operation_of(*original).empty() && data::find_field(*original, "source") != nullptr;
    const bool is_row =
        is_typed && !data::is_null(*original) && !is_event && !is_definition_event(from);
    has_transformed_change_ =
        changes_rows(*original) || is_of_view(types_headers_) || (is_row && is_captured(from));
    if (data::is_null(*original)) original_kind_ = core::record_kind::tombstone;
    if (is_event && operation_of(*original) == "d")
        original_kind_ = core::record_kind::delete_event;
    if (!*kept) return std::nullopt;
    if (drops_reload) {
        const bool are_rows_spread =
            from.offset > 0 &&
            std::ranges::any_of(setup_.component->smt, pipeline::routes_by_content);
        const auto topic = are_rows_spread ? data::any_topic : data::view(record.topic);
        const auto headers = memory_.take_array<weir_header>(1);
        headers[0] = {data::text_of(data::first_row_header), data::make_text(WEIR_STRING, topic)};
        record.headers = headers.data();
        record.header_count = 1;
        record.key = key_.rows.convert({}, memory_);
        record.value = value_.rows.convert({}, memory_);
        return record;
    }
    // A step may have made the key from the value.
    key_.may_be_avro = key_.has_registry && (key_.may_be_avro || value_.may_be_avro);
    key = formed(record.key, key_);
    if (!key) return failure(key_, key.error());
    const auto value = formed(record.value, value_);
    if (!value) return failure(value_, value.error());
    record.key = *key;
    record.value = *value;
    set_rows(from, &*original, record);
    if (value_.form == WEIR_FORM_ROWS && changes_rows(*original))
        warnings_.take_event(from.topic, data::row_form(record.value));
    return checked_key(record);
}

// A sink that finds rows by their keys would write the key's member in place of the column.
record_decoder::decoded record_decoder::checked_key(const weir_record& record) {
    if (computed_keys_.empty() && key_types_.empty()) return record;
    if (key_.form != WEIR_FORM_ROWS || value_.form != WEIR_FORM_ROWS) return record;
    const data::row_form value(record.value);
    const auto& sink = *setup_.component;
    if (!pipeline::writes_key_members(sink, value.is_of_view() || value.is_event())) return record;
    const data::row_form key(record.key);
    const bool is_encoded_anew =
        !key_types_.empty() &&
        data::role_in(key_types_.back().value.value_or("")) == data::record_role::captured;
    if (is_encoded_anew && !sink.smt.empty() && !key.is_text() && key.row().schema == nullptr)
        return failure(key_,
                       "a step has changed the key of a result of SQL, so the units of its times "
                       "and decimals are unknown; select the key in SQL with AS _key");
    for (const auto name : computed_keys_) {
        const auto* in_key = data::find_field(key.row(), name);
        const auto* in_row = data::find_field(value.row(), name);
        if (in_key == nullptr || in_row == nullptr || is_same_scalar(*in_key, *in_row)) continue;
        return failure(
            value_,
            fmt::format("SQL has computed the column \"{}\", but the record's key has its former "
                        "value, by which the sink finds the row; rename the column, or select a "
                        "key with AS _key",
                        name));
    }
    return record;
}

record_decoder::decoded record_decoder::attempt(const kafka::message& from) {
    message_ = &from;
    has_transformed_change_ = false;
    original_kind_ = core::record_kind::other;
    weir_record record = {};
    record.topic = data::text_of(from.topic);
    record.partition = from.partition;
    record.offset = from.offset;
    record.timestamp_ms = from.timestamp_ms;
    set_headers(from, record);
    if (value_.form != WEIR_FORM_ROWS && is_definition_event(from)) return std::nullopt;
    if (key_.has_registry) prepare(key_, from);
    if (value_.has_registry) prepare(value_, from);
    if (tools_.transform) return transformed(from, record);
    const auto key = value_of(from.key, key_);
    if (!key) return failure(key_, key.error());
    const auto value = value_of(from.value, value_);
    if (!value) return failure(value_, value.error());
    record.key = *key;
    record.value = *value;
    set_rows(from, nullptr, record);
    // `auto` would read invalid JSON as text; a named converter must reject it.
    if (value_.form == WEIR_FORM_ROWS && data::row_form(record.value).is_text()) {
        const auto read = value_.reader->to_value(from.value, memory_, schemas_);
        if (!read) return failure(value_, read.error());
        if (const auto why = why_undecoded(*read); !why.empty())
            return failure(value_, "the value " + why);
        // This is how JsonConverter writes a delete after ExtractNewRecordState.
        if (data::is_null(*read) && data::text(bytes_value(from.value)) == "null")
            record.value = value_.rows.convert({}, memory_);
    }
    if (value_.form == WEIR_FORM_ROWS) {
        const data::row_form form(record.value);
        original_ = form.is_event() || form.is_of_view() ? data::make_null() : form.row();
    }
    return checked_key(record);
}

[[gnu::cold]] record_decoder::decoded record_decoder::retry(const kafka::message& from,
                                                            decoded failed) {
    if (!setup_.control) return failed;  // a command runs the steps outside a task
    registry_wait wait(setup_);
    while (!failed && failed.error().is_of_registry && wait.may_retry(failed.error().reason))
        failed = attempt(from);
    return failed;
}

record_decoder::decoded record_decoder::decode(const kafka::message& from) {
    auto out = attempt(from);
    if (!out && out.error().is_of_registry) out = retry(from, std::move(out));
    return out;
}

void record_decoder::hand_over(data::arena& holder) {
    std::swap(memory_, holder);
    memory_.clear(std::size_t{8} << 20);
}

void record_decoder::clear() {
    memory_.clear();
}

}  // namespace weir::connect::worker
