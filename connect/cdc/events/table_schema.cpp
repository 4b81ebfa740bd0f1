#include "connect/cdc/events/table_schema.hpp"

#include <algorithm>

#include "connect/cdc/events/record_key.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/data/column_types.hpp"

namespace weir::connect::cdc {
namespace {

void add_type(oid id, const type_map& types, int depth, std::string& out) {
    const auto found = types.find(id);
    if (found == types.end() || depth > 8) return;
    const auto& of = found->second;
    out += '(' + of.name + of.kind + of.category + std::to_string(of.modifier);
    for (const auto& each : of.labels)
        out += ',' + each;
    add_type(of.base, types, depth + 1, out);
    add_type(of.element, types, depth + 1, out);
    out += ')';
}

constexpr std::uint32_t hash_digits_min = 32;

std::uint32_t declared_length(const column& of) {
    constexpr oid bpchar = 1042;
    constexpr oid varchar = 1043;
    const bool has = (of.type == bpchar || of.type == varchar) && of.modifier > 4;
    return has ? static_cast<std::uint32_t>(of.modifier - 4) : 0;
}

// connect/data/FORMAT.md specifies the digits.
const weir_schema* with_fill_digits(const weir_schema& envelope, const std::string& digits,
                                    schema_book& book) {
    if (digits.find_first_not_of('0') == digits.npos) return &envelope;
    schema_change change{.optional = false};
    change.parameters.emplace_back(connect::data::filled_hint, digits);
    return book.variant(envelope, change);
}

}  // namespace

bool column_plan::shows_default(const event_options& options) const {
    return change == nullptr || change->is == column_change::kind::none ||
           options.hides_like_debezium();
}

bool column_plan::may_merge_values() const {
    using enum column_change::kind;
    if (change == nullptr || !can_truncate(with)) return false;
    if (change->is == hash) return length != 0 && length < hash_digits_min;
    return change->is != truncate || length == 0 || length > change->characters;
}

std::string fingerprint(const relation& of, const type_map& types) {
    std::string out = of.schema + '\n' + of.table + '\n' + static_cast<char>(of.identity);
    for (const auto each : of.key)
        out += std::to_string(each) + ',';
    for (const auto& each : of.columns) {
        out += '\n' + each.name + '\0' + std::to_string(each.type) + ' ' +
               std::to_string(each.modifier) + (each.in_key ? 'k' : ' ') +
               (each.in_identity ? 'i' : ' ') + (each.not_null ? 'n' : ' ') + each.collation;
        if (each.initial) out += *each.initial;
        out += '\0' + each.native_type + '\0' + each.native_labels;
        for (const auto& alias : each.aliases)
            out += '\0' + alias.text();
        out.append(each.hiding_aliases, '\0');
        add_type(each.type, types, 0, out);
    }
    return out;
}

table_schema::table_schema(const relation& of, tools with) : of_(of), with_(with) {
    const auto& options = with_.options;
    name_ = full_name(of_, options);
    topic_ = with_.book.keep(topic_of(of_, options));
    collection_ = with_.book.keep(of_.schema + '.' + of_.table);
    schema_name_ = with_.book.keep(of_.schema);
    table_name_ = with_.book.keep(of_.table);
    make_key();
    use(row_shape(of_.columns.size(), 1));
    usual_ = current_;
}

void table_schema::use(row_shape shape) {
    shape_ = std::move(shape);
    auto& found = by_shape_[shape_];
    if (!found) found = make_rows();
    current_ = found.get();
}

std::string table_schema::field_name(std::string_view column) const {
    return field_name_of(column, with_.options);
}

void table_schema::set_fill(column_plan& plan) const {
    // The default of a hidden column is hidden too, except in Debezium.
    const column without_default;
    const auto& of = plan.change == nullptr || with_.options.hides_like_debezium()
                         ? of_.columns[plan.index]
                         : without_default;
    if (!plan.required) return;
    const auto* initial = with_.options.has_debezium_defaults
                              ? debezium_initial_of(plan.with, of, with_.book)
                              : nullptr;
    auto fill = initial != nullptr ? *initial : *fill_value(plan.with, of, with_.book);
    // The address of this copy distinguishes the fill value from an equal real one.
    fill.schema = with_.book.variant(*plan.with.schema, {});
    plan.fill = with_.book.keep(fill);
}

// The columns of a primary key, or of an index that is an identity, are NOT NULL; with the whole
// row as its identity a column of it says nothing.
bool table_schema::is_required(const column& of) const {
    return of.not_null || (of.in_key && of_.identity != replica_identity::full);
}

std::optional<column_plan> table_schema::plan_of(std::size_t index, int dimensions,
                                                 const column_change* change) const {
    const auto& column = of_.columns[index];
    // What is masked or hashed is a text, whatever it was.
    const bool hidden = change != nullptr && (change->is == column_change::kind::mask ||
                                              change->is == column_change::kind::hash);
    const column_type type = {.type = column.type,
                              .modifier = column.modifier,
                              .dimensions = dimensions,
                              .collation = column.collation};
    const bool is_exact = with_.options.format == event_format::exact;
    const codec_tools tools = {with_.options, with_.types, with_.book};
    auto made = hidden                        ? text_codec(with_.book)
                : !column.native_type.empty() ? with_.database.native_codec(column, tools)
                : is_exact                    ? make_exact_codec(type, with_.types, with_.book)
                           : make_codec(type, with_.types, with_.options.values, with_.book);
    if (!made) return std::nullopt;
    return column_plan{.index = index,
                       .with = std::move(*made),
                       .change = change,
                       .length = hidden && change->is_whole ? 0 : declared_length(column),
                       .required = is_required(column),
                       .in_identity = column.in_identity};
}

// Different rows need different keys, and a key must not reveal what the row hides.
std::optional<column_plan> table_schema::key_plan_of(std::size_t index) const {
    const auto& options = with_.options;
    const auto& column = of_.columns[index];
    if (options.has_plain_keys) return plan_of(index, 1, nullptr);
    auto out = plan_of(index, 1, options.columns.change_of(of_, column));
    if (!out || !options.key_hash) return out;
    const auto kind = out->change == nullptr ? column_change::kind::none : out->change->is;
    if (kind == column_change::kind::hash) {
        if (out->length < hash_digits_min) out->length = 0;
        return out;
    }
    const bool merges = options.keeps_short_keys
                            ? out->may_merge_values()
                            : kind != column_change::kind::none && can_truncate(out->with);
    if (!merges && !options.columns.excludes(of_, column)) return out;
    out = plan_of(index, 1, &*options.key_hash);
    out->length = 0;
    return out;
}

// `known`: null is no value that is missing, so that the column's own NOT NULL and default hold.
const weir_schema* table_schema::field_schema(const column_plan& of, bool known) const {
    const auto* const change = of.change;
    schema_change made{.optional = !known || !of.required};
    const bool changed = change != nullptr && change->is != column_change::kind::none;
    if (known && of.shows_default(with_.options)) {
        const auto& column = of_.columns[of.index];
        const bool is_as_debezium =
            with_.options.has_debezium_defaults && with_.options.format != event_format::exact;
        made.initial =
            (is_as_debezium ? debezium_initial_of : initial_of)(of.with, column, with_.book);
        // A converter may write the default for null, so here it must also be the column's own.
        const bool is_nullable =
            !column.not_null && std::ranges::count(record_key(of_, with_.options), of.index) == 0;
        if (is_as_debezium && is_nullable && initial_of(of.with, column, with_.book) == nullptr)
            made.initial = nullptr;
    }
    if (changed && change->is == column_change::kind::truncate)
        made.parameters.emplace_back("truncateLength", std::to_string(change->characters));
    if (changed && change->is != column_change::kind::truncate)
        made.parameters.emplace_back("masked", "true");
    return with_.book.variant(*of.with.schema, made);
}

void table_schema::make_key() {
    std::vector<std::pair<std::string_view, const weir_schema*>> fields;
    std::vector<std::pair<std::string_view, const weir_schema*>> open_fields;
    for (const auto index : record_key(of_, with_.options)) {
        auto made = key_plan_of(index);
        if (!made) continue;
        // Debezium's stream knows neither NOT NULL nor the default of an excluded column.
        const bool is_known = !with_.options.hides_like_debezium() ||
                              with_.options.columns.captures(of_, of_.columns[index]);
        made->required &= is_known;
        if (with_.options.avro_keys) set_fill(*made);
        const auto& plan = key_.emplace_back(std::move(*made));
        const auto name = with_.book.keep(field_name(of_.columns[index].name));
        fields.emplace_back(name, field_schema(plan, is_known));
        open_fields.emplace_back(name, field_schema(plan, false));
    }
    if (key_.empty()) return;
    const auto name = struct_name_of(name_ + ".Key", with_.options);
    schema_parts parts = {.type = WEIR_STRUCT, .name = name, .fields = std::move(fields)};
    key_schema_ = with_.book.add(parts);
    parts.fields = std::move(open_fields);
    open_key_schema_ = with_.book.add(parts);
}

std::unique_ptr<row_schemas> table_schema::make_rows() const {
    auto out = std::make_unique<row_schemas>();
    for (std::size_t index = 0; index < of_.columns.size(); ++index) {
        const auto& column = of_.columns[index];
        const auto& rules = with_.options.columns;
        const auto shape = shape_[index];
        if (shape == 0 || !rules.captures(of_, column)) continue;
        auto made = plan_of(index, shape & ~has_null, rules.change_of(of_, column));
        if (!made) continue;
        made->required = made->required && (shape & has_null) == 0;
        if (with_.options.format == event_format::flat)
            made->required = made->required && column.in_key && column.in_identity;
        if (with_.options.avro_values || with_.options.fills_deletes) set_fill(*made);
        out->columns.push_back(std::move(*made));
    }
    if (with_.options.format == event_format::flat) {
        out->flat = make_flat(*out);
        return out;
    }
    out->after = make_row(*out, true);
    out->before = out->after;
    out->envelope = make_envelope(out->before, out->after);
    if (with_.options.avro_values) {
        out->key_only = out->after;
        out->key_only_envelope = make_filled_envelope(*out);
        return out;
    }
    const bool has_all = of_.identity == replica_identity::full || with_.options.fills_deletes;
    out->key_only = has_all ? out->after : make_row(*out, false);
    out->key_only_envelope =
        out->key_only == out->before ? out->envelope : make_envelope(out->key_only, out->after);
    return out;
}

std::vector<std::string> table_schema::omitted_fields() const {
    std::vector<std::string> out;
    for (std::size_t index = 0; index < of_.columns.size(); ++index) {
        const auto& column = of_.columns[index];
        if (shape_[index] == 0 && with_.options.columns.captures(of_, column))
            out.push_back(field_name(column.name));
    }
    return out;
}

const weir_schema* table_schema::make_row(const row_schemas& rows, bool known) const {
    std::vector<std::pair<std::string_view, const weir_schema*>> fields;
    fields.reserve(rows.columns.size());
    for (const auto& each : rows.columns) {
        const auto name = with_.book.keep(field_name(of_.columns[each.index].name));
        fields.emplace_back(name, field_schema(each, known || each.in_identity));
    }
    auto hints = row_hints(omitted_fields(), with_.options.values);
    if (with_.options.format == event_format::exact)
        hints.emplace_back(connect::data::exact_hint, "");
    return with_.book.add({.type = WEIR_STRUCT,
                           .optional = true,
                           .name = struct_name_of(name_ + ".Value", with_.options),
                           .parameters = std::move(hints),
                           .fields = std::move(fields)});
}

const weir_schema* table_schema::make_envelope(const weir_schema* before,
                                               const weir_schema* after) const {
    const auto& fixed = with_.fixed;
    return with_.book.add({.type = WEIR_STRUCT,
                           .name = struct_name_of(name_ + ".Envelope", with_.options),
                           .version = 2,
                           .fields = {{"before", before},
                                      {"after", after},
                                      {"source", fixed.source},
                                      {"transaction", fixed.transaction},
                                      {"op", fixed.text},
                                      {"ts_ms", fixed.int64_optional},
                                      {"ts_us", fixed.int64_optional},
                                      {"ts_ns", fixed.int64_optional}}});
}

// The same schema in Avro, but the types header names the fill values of `before`.
const weir_schema* table_schema::make_filled_envelope(const row_schemas& rows) const {
    std::string digits;
    for (const auto& each : rows.columns) {
        const bool is_masked =
            each.change != nullptr && each.change->is == column_change::kind::mask;
        digits += each.required && !each.in_identity && !is_masked ? '1' : '0';
    }
    return with_fill_digits(*rows.envelope, digits, with_.book);
}

const weir_schema* table_schema::schema_marking(const row_images& images) {
    std::string digits;
    for (const auto& each : rows().columns) {
        const auto is_filled = [&](std::span<const weir_value> row) {
            return each.fill != nullptr && !row.empty() &&
                   row[digits.size()].schema == each.fill->schema;
        };
        char digit = '0';
        if (is_filled(images.before)) digit += 1;
        if (is_filled(images.after)) digit += 2;
        if (std::ranges::count(images.unchanged, each.index) > 0) digit += 4;
        digits += digit;
    }
    const auto* usual = rows().flat != nullptr ? rows().flat : rows().envelope;
    if (usual == rows().flat) digits.resize(usual->field_count, '0');
    auto& known = by_fill_digits_[digits];
    if (known == nullptr) known = with_fill_digits(*usual, digits, with_.book);
    return known;
}

// Of a deleted row the key alone may be known: the other columns may be null. No default stands
// for a null that was written.
const weir_schema* table_schema::make_flat(const row_schemas& rows) const {
    std::vector<std::pair<std::string_view, const weir_schema*>> fields;
    for (const auto& each : rows.columns) {
        const auto& column = of_.columns[each.index];
        const schema_change change{.optional = !each.required};
        const auto name = with_.book.keep(field_name(column.name));
        fields.emplace_back(name, with_.book.variant(*each.with.schema, change));
    }
    const auto& fixed = with_.fixed;
    fields.emplace_back("__deleted", fixed.text_optional);
    fields.emplace_back("__op", fixed.text_optional);
    fields.emplace_back("__table", fixed.text_optional);
    fields.emplace_back("__lsn", fixed.int64_optional);
    fields.emplace_back("__source_ts_ms", fixed.int64_optional);
    return with_.book.add({.type = WEIR_STRUCT,
                           .name = struct_name_of(name_ + ".Value", with_.options),
                           .parameters = row_hints(omitted_fields(), with_.options.values),
                           .fields = std::move(fields)});
}

}  // namespace weir::connect::cdc
