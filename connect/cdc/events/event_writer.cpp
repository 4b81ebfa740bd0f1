#include "connect/cdc/events/event_writer.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <functional>
#include <set>
#include <unordered_map>

#include "connect/cdc/events/encoding_repair.hpp"
#include "connect/cdc/events/record_key.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/cdc/events/row_reader.hpp"
#include "connect/cdc/events/source_block.hpp"
#include "connect/cdc/events/table_notices.hpp"
#include "connect/cdc/events/transaction_metadata.hpp"
#include "connect/cdc/model/origin_header.hpp"
#include "connect/data/reload_headers.hpp"

namespace weir::connect::cdc {
namespace {

constexpr std::size_t kept_bytes = std::size_t{16} << 20;  // of the arena, between batches

std::string_view operation_text(operation of) {
    switch (of) {
        case operation::read:
            return "r";
        case operation::create:
            return "c";
        case operation::update:
            return "u";
        case operation::remove:
            return "d";
        case operation::truncate:
            return "t";
        default:
            return "m";
    }
}

bool same_text(const cell& left, const cell& right) {
    // What did not come is what it was.
    if (left.is == cell::kind::unchanged || right.is == cell::kind::unchanged) return true;
    return left.is == right.is && left.data == right.data;
}

}  // namespace

class event_writer::state {
  public:
    state(event_options options, const type_map& types, std::unique_ptr<dialect> database)
        : options_(std::move(options)),
          types_(types),
          database_(std::move(database)),
          fixed_(book_, options_.values, *database_),
          reader_(options_, memory_),
          notices_(options_),
          source_(options_, fixed_, *database_, memory_),
          transactions_(fixed_, *database_, memory_) {
        compile(options_.message_prefixes_included, prefixes_.included);
        compile(options_.message_prefixes_excluded, prefixes_.excluded);
    }

    void start_batch() {
        records_.clear();
        truncates_.clear();
        memory_.clear(kept_bytes);
        source_.start_batch();
    }
    void types_changed() { ++generation_; }
    void on_unknown_label(std::function<bool()> refresh) { label_hook_ = std::move(refresh); }

    std::string_view row(const row_change& change, const transaction_context* in,
                         const change_place& place) {
        const auto op = operation_text(change.op);
        const bool is_skipped = options_.skipped.find(op) != std::string::npos;
        // A flat row has no form for a truncate.
        if (change.op == operation::truncate &&
            (is_skipped || options_.format == event_format::flat)) {
            notices_.skipped_truncate(*change.of);
            activities_.of(*change.of).skipped |= operation_bit('t');
            return {};
        }
        if (is_skipped) {
            activities_.of(*change.of).skipped |= operation_bit(op.front());
            return {};
        }
        relation_ = change.of;
        takes_any_label_ = false;
        table_ = &table_of(*change.of);
        table_->use_usual();
        in_ = in;
        place_ = &place;
        if (change.op == operation::truncate && place.delivered != earlier_delivery::none) {
            (void)transaction_block(table_->collection());
            return {};
        }
        if (change.op == operation::truncate) {
            // The truncate event that begins a snapshot has no transaction, and does not count.
            if (in != nullptr) activities_.of(*change.of).has_truncates = true;
            return truncate();
        }
        ++rows_;
        auto& activity = activities_.of(*change.of);
        activity.has_rows = true;
        activity.has_deletes |= change.op == operation::remove;
        const auto first = records_.size();
        const auto refusal = options_.checks_encoding
                                 ? write_row(repair_encoding(change, *table_, memory_, notices_))
                                 : write_row(change);
        if (place.delivered != earlier_delivery::none) return resume(first);
        if (place.is_partial && records_.size() > first) mark(connect::data::partial_load_header);
        // A tombstone or the insert of a key change may follow the first record.
        if (place.precedes_load && records_.size() > first)
            mark(records_[first], connect::data::early_change_header, table_->topic());
        if (place.begins_keyless_load && records_.size() > first)
            mark(connect::data::keyless_load_header);
        if (place.repeats_load && records_.size() > first)
            mark(connect::data::repeated_load_header);
        if (!place.excluded.empty() && records_.size() > first)
            mark(connect::data::excluded_header, memory_.copy(place.excluded));
        if (!place.masked.empty() && records_.size() > first)
            mark(connect::data::masked_header, memory_.copy(place.masked));
        if (!place.redefined.empty() && records_.size() > first)
            mark(connect::data::redefined_header, memory_.copy(place.redefined));
        // Readers discard their rows at this header, so no row has it if a change has come first.
        if (!reloading_.empty() && records_.size() > first && change.op != operation::remove &&
            reloading_.erase(std::string(table_->topic())) > 0 && change.op == operation::read)
            mark(connect::data::first_row_header);
        return refusal;
    }

    void force_truncate(const relation& table, const change_place& place) {
        auto skipped = std::exchange(options_.skipped, {});
        row_change change;
        change.op = operation::truncate;
        change.of = &table;
        (void)row(change, nullptr, place);
        options_.skipped = std::move(skipped);
        if (options_.format == event_format::exact) return;
        mark_keyed(table);
        reloading_.emplace(table_->topic());
    }

    void begin(const transaction_context& in) {
        if (options_.transaction_metadata) add_boundary(transactions_.begin(in));
    }

    void end(const transaction_context& in) {
        if (options_.transaction_metadata) add_boundary(transactions_.end(in));
    }

    void message(const logical_message& given, const transaction_context* in,
                 const change_place& place) {
        if (options_.skipped.find('m') != std::string::npos || !wants(given.prefix)) return;
        table_ = nullptr;
        in_ = in;
        place_ = &place;
        const auto prefix = sdk::string_value(memory_.copy(given.prefix), fixed_.text_optional);
        const auto key = memory_.take_array<weir_value>(1);
        key[0] = prefix;
        const auto parts = memory_.take_array<weir_value>(2);
        parts[0] = prefix;
        parts[1] = binary_value(fixed_.message_content, memory_.copy(given.content), memory_);
        const auto fields = memory_.take_array<weir_value>(5);
        fields[0] = fixed_.text_value("m");
        fields[1] = fixed_.number_value(to_ms(place.now_us));
        fields[2] = source_.make(table_, in_, *place_);
        fields[3] = transaction_block("message");
        fields[4] = sdk::struct_value(parts, fixed_.message);
        if (place.delivered != earlier_delivery::none) return;
        add(memory_.copy(message_topic(options_)), sdk::struct_value(key, fixed_.message_key),
            sdk::struct_value(fields, fixed_.message_value));
    }

    void heartbeat(std::int64_t now_us) {
        const auto key = memory_.take_array<weir_value>(1);
        key[0] = fixed_.text_value(options_.prefix);
        const auto fields = memory_.take_array<weir_value>(1);
        fields[0] = fixed_.number_value(to_ms(now_us));
        add(options_.heartbeat_topic, sdk::struct_value(key, fixed_.heartbeat_key),
            sdk::struct_value(fields, fixed_.heartbeat_value));
    }

    const table_schema& schema_of(const relation& table) {
        auto& out = table_of(table);
        out.use_usual();
        return out;
    }

    void definition(const relation& table, const definition_text& text, const change_place& place) {
        const auto& schema = schema_of(table);
        const auto key = memory_.take_array<weir_value>(1);
        key[0] = fixed_.text_value(memory_.copy(text.id));
        const auto fields = memory_.take_array<weir_value>(6);
        fields[0] = fields[1] = sdk::null_value(fixed_.text_optional);
        fields[2] = source_.make(&schema, nullptr, place);
        fields[3] = fixed_.text_value("s");
        fields[4] = fixed_.number_value(to_ms(place.now_us));
        fields[5] = sdk::text_value(WEIR_JSON, memory_.copy(text.json));
        add(schema.topic(), sdk::struct_value(key, fixed_.definition_key),
            sdk::struct_value(fields, fixed_.definition_value));
        if (!text.origin.empty()) mark(origin_header, memory_.copy(text.origin));
    }

    std::vector<std::string> take_notices() { return notices_.take(); }
    table_activities take_activities() { return activities_.take(); }
    std::span<const weir_record> records() const { return records_; }
    std::span<const written_truncate> truncates() const { return truncates_.all(); }
    std::size_t bytes() const {
        return memory_.used_bytes() + records_.size() * sizeof(weir_record);
    }

  private:
    // Snapshots and the stream may have the same table in two versions at the same time.
    using table_version = std::pair<oid, std::uint64_t>;
    struct version_hash {
        std::size_t operator()(const table_version& of) const {
            return std::hash<std::uint64_t>()(of.second ^ std::uint64_t{of.first} << 32U);
        }
    };
    struct known_table {
        std::uint64_t generation = 0;
        table_schema* schema = nullptr;
    };
    // A row in the form of its table.
    struct row_values {
        std::span<weir_value> fields;
        const weir_value* key = nullptr;  // a struct; null: the table has none
    };

    static void compile(const std::vector<std::string>& texts, std::vector<name_pattern>& into) {
        for (const auto& each : texts) {
            auto made = name_pattern::compile(each, name_pattern::language::regular_expression);
            if (made) into.push_back(std::move(*made));
        }
    }
    bool wants(std::string_view prefix) const {
        const auto matches = [prefix](const std::vector<name_pattern>& all) {
            for (const auto& each : all) {
                if (each.matches({&prefix, 1})) return true;
            }
            return false;
        };
        return (prefixes_.included.empty() || matches(prefixes_.included)) &&
               !matches(prefixes_.excluded);
    }

    table_schema& table_of(const relation& of) {
        const table_version version(of.id, of.version);
        const bool same = version == last_version_ && last_.generation == generation_;
        if (same && last_.schema != nullptr) return *last_.schema;
        auto& known = versions_[version];
        if (known.schema == nullptr || known.generation != generation_) {
            auto& schema = tables_[fingerprint(of, types_)];
            if (!schema) {
                schema = std::make_unique<table_schema>(
                    of, table_schema::tools{options_, types_, fixed_, book_, *database_});
                notices_.begins(*schema);
            }
            known = {generation_, schema.get()};
        }
        last_version_ = version;
        last_ = known;
        return *known.schema;
    }

    // ---- rows ----------------------------------------------------------------------------------

    std::string_view write_row(const row_change& change) {
        const bool has_after = change.op != operation::remove;
        const row_source before{.cells = change.before,
                                .is_key_only = change.has_before == before_image::key_only};
        const row_source after{.cells = change.after, .instead = change.before};
        if (options_.skip_unchanged && is_unchanged(change)) return {};
        const bool wants_before = change.has_before != before_image::none;
        const auto known = has_after ? change.after : change.before;
        row_values row_before;
        row_values row;
        if (!read(wants_before ? &before : nullptr, has_after ? &after : nullptr, row_before, row))
            return refuse(known);
        tell_lost();
        const bool moved = change.op == operation::update && wants_before && table_->has_key() &&
                           key_differs(change);
        if (!moved) {
            if (!has_after && !make_key(before, row_before)) return refuse(known);
            if (has_after && !make_key(after, row)) return refuse(known);
            write(change.op, wants_before ? &row_before : nullptr, before.is_key_only,
                  has_after ? &row : nullptr);
            return {};
        }
        if (!make_key(before, row_before) || !make_key(after, row)) return refuse(known);
        write_move(row_before, before.is_key_only, row);
        return {};
    }

    // Both images in one shape; the shape is changed until they fit.
    bool read(const row_source* before, const row_source* after, row_values& row_before,
              row_values& row) {
        const auto most_tries = table_->of().columns.size() * 2 + 3;
        for (std::size_t tries = 0;; ++tries) {
            const auto& rows = table_->rows();
            const row_reader::leniency lenient{.dimensions = tries >= most_tries,
                                               .labels = takes_any_label_};
            problem_ = {};
            reader_.forget_lost();
            if (before != nullptr) {
                row_before.fields =
                    memory_.take_array<weir_value>(rows.columns.size() + flat_fields);
                problem_ = reader_.read(rows, *before, lenient, row_before.fields);
            }
            if (after != nullptr && problem_.why == nullptr) {
                row.fields = memory_.take_array<weir_value>(rows.columns.size() + flat_fields);
                problem_ = reader_.read(rows, *after, lenient, row.fields);
            }
            if (problem_.why == nullptr) return true;
            if (!reshape()) return false;
        }
    }

    // To the shape that the row needs; false when that is not what is wrong.
    bool reshape() {
        const auto why = problem_.why;
        if (why == other_label) return refresh_types();
        if (options_.avro_values) return false;
        auto shape = table_->shape();
        auto& column = shape[problem_.column];
        if (why == left_out || why == no_placeholder) {
            column = 0;
        } else if (why == other_dimensions) {
            column = static_cast<std::uint8_t>((column & has_null) | problem_.dimensions);
        } else if (why == null_in_required) {
            column |= has_null;
        } else {
            return false;
        }
        if (why == no_placeholder)
            notices_.lost(*table_, {problem_.column, why},
                          "the event" + place_text() + " omits the column");
        table_->use(std::move(shape));
        return true;
    }

    void tell_lost() {
        if (options_.lost == lost_value::skip) return;
        for (const auto& each : reader_.lost()) {
            const auto* outcome = each.is_filled
                                      ? "its default, zero or an empty value is in the event"
                                      : "it is null in the event";
            notices_.lost(*table_, each, outcome + place_text());
            activities_.of(table_->of()).lost_value =
                table_->of().columns[each.column].name + ", because it " + each.why;
        }
    }
    std::string place_text() const { return " at " + database_->place_text(*place_); }

    // The types as they are now. A label that they do not have either is taken as it is, and is not
    // asked for with each row.
    bool refresh_types() {
        constexpr std::uint64_t rows_between = 10'000;
        const bool helped_not = refreshed_at_ == rows_;
        if (helped_not || !label_hook_ || rows_ < next_refresh_) {
            if (helped_not) next_refresh_ = rows_ + rows_between;
            takes_any_label_ = true;
            return true;
        }
        refreshed_at_ = rows_;
        if (!label_hook_()) return true;
        types_changed();
        table_ = &table_of(*relation_);
        table_->use_usual();
        return true;
    }

    bool make_key(const row_source& from, row_values& row) {
        if (!table_->has_key()) return true;
        const auto fields = memory_.take_array<weir_value>(table_->key().size());
        lost_cell lost;
        problem_ = reader_.read_key(*table_, from, fields, lost);
        if (problem_.why != nullptr) return false;
        if (lost.why != nullptr)
            activities_.of(table_->of()).lost_key =
                table_->of().columns[lost.column].name + ": " + lost.why;
        const auto* schema = table_->key_schema();
        for (std::size_t index = 0; index < fields.size(); ++index) {
            const bool is_missing =
                fields[index].kind == WEIR_NULL && schema->fields[index].schema->optional == 0;
            if (is_missing) schema = table_->open_key_schema();
        }
        auto& key = memory_.take_array<weir_value>(1)[0];
        key = sdk::struct_value(fields, schema);
        row.key = &key;
        return true;
    }

    // False where the key before is not known as a whole.
    bool key_differs(const row_change& change) const {
        bool differs = false;
        for (const auto& each : table_->key()) {
            const bool is_known = change.has_before == before_image::whole || each.in_identity;
            const bool is_there =
                each.index < change.before.size() && each.index < change.after.size();
            if (!is_known || !is_there) return false;
            differs |= !same_text(change.before[each.index], change.after[each.index]);
        }
        return differs;
    }

    bool is_unchanged(const row_change& change) const {
        if (change.op != operation::update || change.has_before != before_image::whole)
            return false;
        for (const auto& each : table_->rows().columns) {
            if (each.index >= change.before.size() || each.index >= change.after.size())
                return false;
            if (!same_text(change.before[each.index], change.after[each.index])) return false;
        }
        return !key_differs(change);
    }

    void write(operation op, const row_values* before, bool is_key_only, const row_values* after) {
        const auto& key = after != nullptr ? after->key : before->key;
        const auto key_value = key != nullptr ? *key : sdk::null_value();
        const auto value = event(op, before, is_key_only, after);
        add(table_->topic(), key_value, value);
        if (options_.avro_values && !reader_.lost().empty()) mark_lost(before, after);
        // Without a key, too, as Debezium has it.
        if (op == operation::remove && options_.tombstones)
            add(table_->topic(), key_value, sdk::null_value());
    }

    [[gnu::cold]] void mark_lost(const row_values* before, const row_values* after) {
        table_schema::row_images images;
        if (before != nullptr) images.before = before->fields;
        if (after != nullptr) images.after = after->fields;
        for (const auto& each : reader_.lost()) {
            if (each.why == no_placeholder) images.unchanged.push_back(each.column);
        }
        records_.back().value.schema = table_->schema_marking(images);
    }

    // Returns whether the options leave out this part of a key change, and notes that.
    bool skip_part(char op) {
        if (!options_.skips_in_key_changes || !options_.skipped.contains(op)) return false;
        activities_.of(*relation_).skipped |= operation_bit(op);
        return true;
    }

    // Another key is another record: the one with the key before is deleted.
    void write_move(const row_values& before, bool is_key_only, const row_values& after) {
        const auto begin = records_.size();
        if (!skip_part('d')) write(operation::remove, &before, is_key_only, nullptr);
        const auto end = records_.size();
        if (!skip_part('c')) write(operation::create, nullptr, false, &after);
        const auto headers = memory_.take_array<weir_header>(2);
        headers[0] = {sdk::text("__debezium.newkey"), *after.key};
        headers[1] = {sdk::text("__debezium.oldkey"), *before.key};
        for (auto index = begin; index < records_.size(); ++index) {
            records_[index].headers = &headers[index < end ? 0 : 1];
            records_[index].header_count = 1;
        }
    }

    weir_value event(operation op, const row_values* before, bool is_key_only,
                     const row_values* after) {
        const auto& rows = table_->rows();
        const auto transaction = transaction_block(table_->collection());
        if (rows.flat != nullptr) return flat_row(op, after != nullptr ? *after : *before);
        const auto* const before_schema = is_key_only ? rows.key_only : rows.before;
        const auto fields = memory_.take_array<weir_value>(8);
        fields[0] =
            before == nullptr ? sdk::null_value(before_schema) : row_struct(*before, before_schema);
        fields[1] = after == nullptr ? sdk::null_value(rows.after) : row_struct(*after, rows.after);
        fields[2] = source_.make(table_, in_, *place_);
        fields[3] = transaction;
        fields[4] = fixed_.text_value(operation_text(op));
        fields[5] = fixed_.number_value(to_ms(place_->now_us));
        fields[6] = fixed_.number_value(place_->now_us);
        fields[7] = fixed_.number_value(place_->now_us * 1000);
        const bool relaxed = before != nullptr && is_key_only;
        return sdk::struct_value(fields, relaxed ? rows.key_only_envelope : rows.envelope);
    }

    static weir_value row_struct(const row_values& of, const weir_schema* schema) {
        return sdk::struct_value(of.fields.first(schema->field_count), schema);
    }

    weir_value flat_row(operation op, const row_values& row) {
        const auto* const schema = table_->rows().flat;
        auto* const more = row.fields.data() + (schema->field_count - flat_fields);
        more[0] = fixed_.text_value(op == operation::remove ? "true" : "false");
        more[1] = fixed_.text_value(operation_text(op));
        more[2] = fixed_.text_value(table_->table_name());
        more[3] = fixed_.lsn_value(place_->at);
        more[4] = fixed_.number_value(to_ms(source_us(in_, *place_)));
        return sdk::struct_value(row.fields.first(schema->field_count), schema);
    }

    // A delete and a key change have several records, between which Debezium may have stopped.
    [[gnu::cold]] std::string_view resume(std::size_t first) {
        const auto begin = records_.begin() + static_cast<std::ptrdiff_t>(first);
        const std::vector<weir_record> made(begin, records_.end());
        records_.resize(first);
        if (place_->delivered == earlier_delivery::all) return {};
        for (std::size_t index = 1; index < made.size(); ++index) {
            records_.push_back(made[index]);
            mark(connect::data::maybe_written_header);
        }
        return {};
    }

    // Adds a header to the last record.
    void mark(std::string_view name) { mark(name, table_->topic()); }

    void mark(std::string_view name, std::string_view value) { mark(records_.back(), name, value); }

    void mark(weir_record& record, std::string_view name, std::string_view value) {
        const auto headers = memory_.take_array<weir_header>(record.header_count + 1);
        std::copy_n(record.headers, record.header_count, headers.begin());
        headers.back() = {sdk::text(name), fixed_.text_value(value)};
        record.headers = headers.data();
        ++record.header_count;
    }

    std::string_view truncate() {
        truncates_.add({.topic = std::string(table_->topic()),
                        .table = {relation_->schema + "." + relation_->table, relation_->id},
                        .run = static_cast<std::int64_t>(rows_)},
                       records_);
        const auto value = event(operation::truncate, nullptr, false, nullptr);
        add(table_->topic(), sdk::null_value(), value);
        if (options_.format == event_format::exact) mark_keyed(*relation_);
        return {};
    }

    void mark_keyed(const relation& table) {
        if (!record_key(table, options_).empty()) mark(connect::data::keyed_rows_header);
    }

    std::string_view refuse(std::span<const cell> cells) {
        const auto& of = table_->of();
        const auto& column = of.columns[problem_.column].name;
        const auto why =
            std::string(table_->collection()) + ", column " + column + ": " + problem_.why;
        const auto kept = memory_.copy(why);
        add(table_->topic(), sdk::null_value(),
            sdk::text_value(WEIR_BYTES, reader_.raw_text(*table_, cells)));
        records_.back().error = sdk::text(kept);
        return kept;
    }

    // ---- blocks --------------------------------------------------------------------------------

    weir_value transaction_block(std::string_view collection) {
        if (!options_.transaction_metadata || in_ == nullptr ||
            place_->snapshot != snapshot_marker::no)
            return sdk::null_value(fixed_.transaction);
        return transactions_.block(*in_, collection);
    }

    void add_boundary(const transaction_metadata::boundary& event) {
        add(options_.transaction_topic, event.key, event.value);
    }

    void add(std::string_view topic, const weir_value& key, const weir_value& value) {
        auto& out = records_.emplace_back();
        out = {};
        out.topic = sdk::text(topic);
        out.partition = -1;
        out.offset = -1;
        out.timestamp_ms = -1;
        out.key = key;
        out.value = value;
    }

    static constexpr std::size_t flat_fields = 5;

    event_options options_;
    const type_map& types_;
    std::set<std::string> reloading_;  // topics that await their first row after a truncate
    schema_book book_;
    std::unique_ptr<dialect> database_;
    fixed_schemas fixed_;
    arena memory_;
    row_reader reader_;
    table_notices notices_;
    source_block source_;
    transaction_metadata transactions_;
    struct {
        std::vector<name_pattern> included;
        std::vector<name_pattern> excluded;
    } prefixes_;                                                             // of messages
    std::unordered_map<std::string, std::unique_ptr<table_schema>> tables_;  // by fingerprint
    std::unordered_map<table_version, known_table, version_hash> versions_;
    activity_log activities_;
    table_version last_version_;
    known_table last_;
    std::uint64_t generation_ = 0;
    std::vector<weir_record> records_;
    std::function<bool()> label_hook_;
    truncate_list truncates_;
    std::uint64_t rows_ = 0;
    std::uint64_t refreshed_at_ = 0;
    std::uint64_t next_refresh_ = 0;
    // Of the change under way.
    table_schema* table_ = nullptr;
    const relation* relation_ = nullptr;
    bool takes_any_label_ = false;
    const transaction_context* in_ = nullptr;
    const change_place* place_ = nullptr;
    read_problem problem_;
};

event_writer::event_writer(event_options options, const type_map& types,
                           std::unique_ptr<dialect> database)
    : state_(std::make_unique<state>(std::move(options), types, std::move(database))) {}
event_writer::~event_writer() = default;

void event_writer::start_batch() {
    state_->start_batch();
}
void event_writer::types_changed() {
    state_->types_changed();
}
void event_writer::on_unknown_label(std::function<bool()> refresh) {
    state_->on_unknown_label(std::move(refresh));
}
std::string_view event_writer::row(const row_change& change, const transaction_context* in,
                                   const change_place& place) {
    return state_->row(change, in, place);
}
void event_writer::truncate(const relation& table, const change_place& place) {
    state_->force_truncate(table, place);
}
void event_writer::begin(const transaction_context& in) {
    state_->begin(in);
}
void event_writer::end(const transaction_context& in) {
    state_->end(in);
}
void event_writer::message(const logical_message& given, const transaction_context* in,
                           const change_place& place) {
    state_->message(given, in, place);
}
void event_writer::heartbeat(std::int64_t now_us) {
    state_->heartbeat(now_us);
}
void event_writer::definition(const relation& table, const definition_text& text,
                              const change_place& place) {
    state_->definition(table, text, place);
}
const table_schema& event_writer::schema_of(const relation& table) {
    return state_->schema_of(table);
}
std::vector<std::string> event_writer::take_notices() {
    return state_->take_notices();
}
table_activities event_writer::take_activities() {
    return state_->take_activities();
}
std::span<const weir_record> event_writer::records() const {
    return state_->records();
}
std::span<const written_truncate> event_writer::truncates() const {
    return state_->truncates();
}
std::size_t event_writer::bytes() const {
    return state_->bytes();
}

}  // namespace weir::connect::cdc
