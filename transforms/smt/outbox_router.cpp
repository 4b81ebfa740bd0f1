// Debezium's EventRouter: turns each row that is inserted into an outbox table into a message.
#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "transforms/smt/change_event.hpp"
#include "transforms/smt/json_expander.hpp"
#include "transforms/smt/name_rewriter.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::string_view placement_option = "table.fields.additional.placement";

// The first options of the table name these columns.
enum outbox_column : std::uint8_t {
    id_column,
    key_column,
    payload_column,
    route_column,
    time_column,
    version_column,
    outbox_column_count
};

constexpr std::array outbox_options = {
    option{.name = "table.field.event.id", .initial = "id", .filled = true},
    option{.name = "table.field.event.key", .initial = "aggregateid"},
    option{.name = "table.field.event.payload", .initial = "payload", .filled = true},
    option{.name = "route.by.field", .initial = "aggregatetype", .filled = true},
    option{.name = "table.field.event.timestamp"},
    option{.name = "table.field.event.schema.version"},
    option{.name = placement_option, .type = option_type::list},
    option{.name = "table.field.additional.missing",
           .initial = "error",
           .valid = "error|ignore",
           .any_case = true},
    option{.name = "route.topic.regex", .initial = "(?<routedByValue>.*)"},
    option{.name = "route.topic.replacement", .initial = "outbox.event.${routedByValue}"},
    option{.name = "route.tombstone.on.empty.payload",
           .type = option_type::boolean,
           .initial = "false"},
    option{.name = "table.op.invalid.behavior",
           .initial = "warn",
           .valid = "warn|error|fatal",
           .any_case = true},
    option{.name = "table.expand.json.payload", .type = option_type::boolean, .initial = "false"},
    option{.name = "table.json.payload.null.behavior",
           .initial = "ignore",
           .valid = "ignore|optional_bytes",
           .any_case = true},
    option{.name = "table.json.payload.empty.array.behavior",
           .initial = "ignore",
           .valid = "ignore|optional_string",
           .any_case = true},
    option{.name = "field.name.adjustment.mode",
           .initial = "none",
           .valid = "none|avro|avro_unicode",
           .any_case = true},
    // Of earlier versions of Debezium.
    option{.name = "table.fields.additional.error.on.missing", .type = option_type::boolean},
    option{.name = "debezium.op.invalid.behavior", .valid = "warn|error|fatal", .any_case = true},
    option{.name = "debezium.expand.json.payload", .type = option_type::boolean},
    option{.name = "table.field.event.payload.id", .filled = true},
    // Debezium does not use the first, and uses the others only with OpenTelemetry.
    option{.name = "table.field.event.type"}, option{.name = "tracing.span.context.field"},
    option{.name = "tracing.operation.name"},
    option{.name = "tracing.with.context.field.only", .type = option_type::boolean}};

// "type:header:eventType"
struct placed_column {
    std::string column;
    std::string place;
    std::string name;
};

std::vector<placed_column> read_placements(const making& from, const settings& given) {
    const auto items = given.list(placement_option);
    std::vector<placed_column> out(items.size());
    for (std::size_t index = 0; index < items.size(); ++index) {
        const auto parts = base::split(items[index], ':');
        auto& [column, place, name] = out[index];
        column = base::java_trim(parts[0]);
        name = base::java_trim(parts[parts.size() == 3 ? 2 : 0]);
        if (parts.size() == 2 || parts.size() == 3) place = base::lower(base::java_trim(parts[1]));
        if (name.empty() || (place != "header" && place != "envelope" && place != "partition"))
            from.refuse(placement_option,
                        joined({"\"", items[index],
                                "\" must have the form COLUMN:PLACE or COLUMN:PLACE:NAME, where "
                                "PLACE is header, envelope or partition"}));
    }
    return out;
}

bool is_set_to(const settings& given, std::string_view name, const char* word) {
    return base::equals_ignoring_case(given.text_or_empty(name), word);
}

bool is_natural_int(const data::value& value) {
    const bool is_integer = value.kind >= WEIR_INT8 && value.kind <= WEIR_INT64;
    return is_integer && value.of.integer >= 0 && value.of.integer <= INT32_MAX;
}

// 0 if the value is not a timestamp with a known unit.
std::int64_t units_per_ms(const data::value& time) {
    if (time.kind == WEIR_TIMESTAMP) return 1;
    if (time.kind != WEIR_INT64 || time.schema == nullptr) return 0;
    const auto name = data::view(time.schema->name);
    if (name == "io.debezium.time.NanoTimestamp") return 1'000'000;
    if (name == "io.debezium.time.MicroTimestamp") return 1000;
    return name == "io.debezium.time.Timestamp" ? 1 : 0;
}

class outbox_router final : public step {
  public:
    outbox_router(const making& from, const settings& given)
        : builder_(from.schemas, from.warn),
          expander_({given.text_or_empty("table.field.event.payload"),
                     !is_set_to(given, "table.json.payload.null.behavior", "ignore"),
                     !is_set_to(given, "table.json.payload.empty.array.behavior", "ignore"),
                     base::name_adjustment_of(given.text_or_empty("field.name.adjustment.mode"))},
                    from.schemas, from.warn),
          topics_(from, given, "route.topic."),
          placed_(read_placements(from, given)),
          expands_(given.boolean("table.expand.json.payload") ||
                   given.boolean("debezium.expand.json.payload")),
          writes_tombstones_(given.boolean("route.tombstone.on.empty.payload")),
          skips_missing_(is_set_to(given, "table.field.additional.missing", "ignore") ||
                         is_set_to(given, "table.fields.additional.error.on.missing", "false")),
          rejects_updates_(is_set_to(given, "table.op.invalid.behavior", "fatal") ||
                           is_set_to(given, "debezium.op.invalid.behavior", "fatal")),
          no_event_(from.warn),
          update_(from.warn),
          not_expanded_(from.warn) {
        for (std::size_t index = 0; index < outbox_column_count; ++index)
            columns_[index] = given.text_or_empty(outbox_options[index].name);
        const auto earlier_key = given.text("table.field.event.payload.id");
        if (earlier_key && std::ranges::count(from.options, outbox_options[key_column].name,
                                              &written_options::value_type::first) == 0)
            columns_[key_column] = *earlier_key;
        for (const auto& each : placed_)
            has_envelope_ = has_envelope_ || each.place == "envelope";
    }

    // The table's own topic gets no records.
    outcome route(data::record&, data::arena&) override { return false; }

    outcome apply(data::record& change, data::arena& memory) override {
        if (data::is_null(change.value)) return false;
        const auto event = event_in(change.value);
        if (!event) {
            report_no_event(change, no_event_);
            return true;
        }
        if (event->op == 'u') {
            if (rejects_updates_)
                return refused(
                    {"an outbox row was updated, and table.op.invalid.behavior is fatal"});
            update_.report({"skipped an update of ", data::view(change.topic),
                            "; only inserts become messages"});
            return false;
        }
        if (data::is_null(event->after)) return false;
        if (auto read = read_columns(event->after); !read) return read;
        if (auto set = set_time(*event, change); !set) return set;
        if (values_[route_column].kind != WEIR_STRING || values_[route_column].count == 0)
            return wrong(route_column, " must hold a string that is not empty");
        const auto route = data::text(values_[route_column]);
        change.topic = data::text_of(topics_.rewrite(route, memory).value_or(route));
        change.key = values_[key_column];
        set_partition(change, -1);
        add_header(change, "id", values_[id_column], memory);
        return set_value(event->after, change, memory);
    }

  private:
    refusal wrong(std::size_t column, std::string_view problem) const {
        return refused({outbox_options[column].name, ": the column ", columns_[column], problem});
    }

    outcome read_columns(const data::value& row) {
        for (std::size_t index = 0; index < outbox_column_count; ++index) {
            const bool is_unused =
                columns_[index].empty() || (index == version_column && !has_envelope_);
            const auto found = is_unused ? data::make_null() : member_of(row, columns_[index]);
            if (!found)
                return wrong(index,
                             " does not exist; set this option, or limit the step to the outbox "
                             "table with a TopicNameMatches predicate");
            values_[index] = or_default(*found);
        }
        return true;
    }

    outcome set_time(const change_event& event, data::record& change) const {
        const auto& time = values_[time_column];
        if (data::is_null(time)) {
            const auto captured = member_of(event.envelope, "ts_ms");
            if (captured && captured->kind == WEIR_INT64)
                change.timestamp_ms = captured->of.integer;
            return true;
        }
        const auto units = units_per_ms(time);
        if (units == 0)
            return wrong(time_column,
                         " must be a timestamp without time zone, in a record with a schema");
        if (time.of.integer < 0) return wrong(time_column, " holds a time before 1970");
        change.timestamp_ms = time.of.integer / units;
        return true;
    }

    outcome set_value(const data::value& row, data::record& change, data::arena& memory) {
        auto& payload = change.value = values_[payload_column];
        const bool is_text = payload.kind == WEIR_STRING;
        const bool is_empty =
            is_text ? base::java_trim(data::text(payload)).empty() : data::is_null(payload);
        if (expands_ && !is_empty) {
            const auto why = is_text ? expander_.expand(payload, memory) : "it is not a string";
            if (!why.empty()) not_expanded_.report({"a payload is not expanded, because ", why});
        }
        if (has_envelope_) {
            if (auto begun = begin_envelope(row); !begun) return begun;
            builder_.add("payload", payload);
        }
        if (auto placed = place_columns(row, change, memory); !placed) return placed;
        if (is_empty && writes_tombstones_) {
            payload = data::make_null();
            return true;
        }
        return has_envelope_ ? builder_.finish(payload, memory) : true;
    }

    // The schema of a row of shop.outbox.Value with the route "order" is shop.outbox.order.Value.
    outcome begin_envelope(const data::value& row) {
        const auto name = row.schema == nullptr ? "" : data::view(row.schema->name);
        const auto last = name.rfind('.') + 1;  // 0 without a dot
        schema_name_.assign(name.substr(0, last)).append(data::text(values_[route_column]));
        if (!name.empty()) schema_name_.append(".").append(name.substr(last));
        object_shape shape{.name = schema_name_};
        if (const auto& version = values_[version_column]; !data::is_null(version)) {
            if (!is_natural_int(version))
                return wrong(version_column, " must hold a version number");
            shape.version = static_cast<std::int32_t>(version.of.integer);
        }
        builder_.begin(shape);
        return true;
    }

    outcome place_columns(const data::value& row, data::record& change, data::arena& memory) {
        for (const auto& [column, place, name] : placed_) {
            const auto found = member_of(row, column);
            if (!found && skips_missing_) continue;
            if (!found) return refused({placement_option, ": the row has no column ", column});
            const auto value = or_default(*found);
            if (place == "header") {
                add_header(change, name, value, memory);
            } else if (place == "envelope") {
                builder_.add(name, value);
            } else if (is_natural_int(value)) {
                set_partition(change, static_cast<std::int32_t>(value.of.integer));
            } else if (!data::is_null(value)) {
                return refused(
                    {placement_option, ": the column ", column, " must hold a partition number"});
            }
        }
        return true;
    }

    object_builder builder_;
    json_expander expander_;
    name_rewriter topics_;
    std::vector<placed_column> placed_;
    std::array<std::string, outbox_column_count> columns_;
    std::array<data::value, outbox_column_count> values_ = {};  // of the current row
    std::string schema_name_;
    bool expands_;
    bool writes_tombstones_;
    bool skips_missing_;
    bool rejects_updates_;
    bool has_envelope_ = false;
    step_warning no_event_;
    step_warning update_;
    step_warning not_expanded_;
};

}  // namespace

made_step make_outbox_router(const making& from) {
    return std::make_unique<outbox_router>(from, from.read(outbox_options));
}

}  // namespace weir::transforms::smt
