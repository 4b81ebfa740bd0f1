// What a pipeline file says to transforms: patterns of dates and topics, paths, literals, lists.
// Whatever the text, there is a chain or a reason, and a chain gives a record or an error. Input:
// which transform, then the texts of its two options.
#include "base/json/escape.hpp"
#include "base/text/lists.hpp"
#include "connect/data/schema.hpp"
#include "tests/fuzz/target.hpp"
#include "transforms/smt/chain.hpp"
#include "transforms/smt/json_text.hpp"
#include "transforms/smt/zone_shift.hpp"

namespace weir::fuzz {
namespace {

using namespace connect;

struct shape {
    std::string_view type;
    std::string_view first;
    std::string_view second;
};
constexpr std::array shapes = {shape{"RegexRouter", "regex", "replacement"},
                               shape{"TimestampRouter", "timestamp.format", "topic.format"},
                               shape{"ExtractField$Value", "field", "field.syntax.version"},
                               shape{"InsertHeader", "value.literal", "header"},
                               shape{"Cast$Value", "spec", "replace.null.with.default"},
                               shape{"ReplaceField$Value", "renames", "include"},
                               shape{"MaskField$Value", "replacement", "fields"},
                               shape{"Flatten$Value", "delimiter", "unknown"}};

// The first text as a pattern, the second as a date of it.
void check_zoned(const std::string& text) {
    data::schema_store schemas;
    data::arena memory;
    for (const auto* name : {"io.debezium.time.ZonedTimestamp", "io.debezium.time.ZonedTime"}) {
        auto cell = data::make_string(text, schemas.keep({.type = WEIR_STRING, .name = name}));
        if (transforms::smt::zone_shift().convert(cell, 0, memory))
            require(data::text(cell).ends_with('Z') || text.ends_with("infinity"));
    }
}

void check_dates(const std::string& pattern, const std::string& text) {
    const auto made = transforms::smt::make_chain(
        {{.type = "TimestampConverter$Value",
          .options = {{"target.type", "string"}, {"format", pattern}}}});
    if (!made) return require(!made.error().empty());
    data::arena memory;
    data::record record = {};
    record.value = data::make_string(text);
    (void)(*made)->apply(record, memory);
}

// The first text as a condition, the second as the record.
void check_condition(const std::string& condition, const std::string& text) {
    const auto made = transforms::smt::make_chain(
        {{.type = "Filter$Value",
          .options = {{"filter.condition", condition}, {"filter.type", "include"}}}});
    if (!made) return require(!made.error().empty());
    data::arena memory;
    data::record record = {};
    record.value = data::make_string(text);
    (void)(*made)->apply(record, memory);
    require(data::text(record.value) == text);
}

constexpr std::uint8_t first_event_shape = 200;
constexpr std::array event_shapes = {
    shape{"EventRouter", "table.fields.additional.placement", "table.expand.json.payload=true"},
    shape{"ExtractNewRecordState", "add.fields", "delete.handling.mode=rewrite"},
    shape{"ByLogicalTableRouter", "topic.regex", "topic.replacement=t"},
    shape{"PartitionRouting", "partition.payload.fields", "partition.topic.num=3"},
    shape{"ExtractChangedRecordState", "header.changed.name", "header.unchanged.name=u"},
    shape{"TimezoneConverter", "include.list", "converted.timezone=+05:30"},
    shape{"MessageTimestampRouter", "message.timestamp.keys", "topic.format=${timestamp}"},
    shape{"ExtractTopic$Value", "field", "skip.missing.or.null=true"}};

void check_schemas(const data::value& value) {
    if (value.schema == nullptr || data::is_null(value)) return;
    require(value.kind == value.schema->type);
    if (value.kind != WEIR_STRUCT && value.kind != WEIR_ARRAY) return;
    for (std::size_t index = 0; index < value.count; ++index) {
        const auto& each = value.of.items[index];
        require(each.schema == (value.kind == WEIR_ARRAY ? value.schema->item
                                                         : value.schema->fields[index].schema));
        check_schemas(each);
    }
}

// The text is used as a whole event, and as the payload of an outbox row.
void check_events(const shape& step, const std::string& option, const std::string& text) {
    const auto fixed = base::split(step.second, '=');
    const auto made = transforms::smt::make_chain(
        {{.type = std::string(step.type),
          .options = {{std::string(step.first), option},
                      {std::string(fixed[0]), std::string(fixed[1])}}}});
    if (!made) return require(!made.error().empty());
    const auto row = R"({"id":1,"aggregatetype":"a","aggregateid":2,"payload":)" +
                     base::json::quoted(text) + "}";
    for (const auto& json : {text, R"({"op":"c","source":{},"after":)" + row + "}"}) {
        data::arena memory;
        data::record record = {.topic = data::text_of("id"), .offset = -1};
        record.key = record.value =
            transforms::smt::read_json_text(json, memory).value_or(data::make_null());
        if ((*made)->apply(record, memory).value_or(false)) check_schemas(record.value);
    }
}

}  // namespace

std::vector<base::bytes> seeds() {
    std::vector<base::bytes> made;
    const auto add = [&](std::uint8_t which, std::string_view first, std::string_view second) {
        made.push_back(output()
                           .put(which)
                           .put_piece(base::as_bytes(first))
                           .put_piece(base::as_bytes(second))
                           .take());
    };
    add(0, "(?<a>.*)-(b)", "${a}$2\\$");
    add(1, "yyyy-MM-dd'T'HH:mm:ss.SSSXXX", "${topic}-${timestamp}");
    add(2, "`a.b`.c.d", "V2");
    add(3, R"({"a":[1,2.5,"x"],"t":10:11:12.013Z})", "h");
    add(3, "123456789012345678901234567890.5e-7", "h");
    add(4, "a:int8,b:string", "true");
    add(5, "a:b,c:d", "a,c");
    add(6, "1e5", "a,n");
    add(7, "--", "");
    add(8, "y", "2024-05-06T07:08:09.010+01:00");
    add(8, "yyyyMMddHHmmssSSS Z", "20240506070809010 +0100");
    add(8, "EEE, dd MMM yy hh:mm a z", "Mon, 06 May 24 07:08 PM GMT+02:00");
    add(9, "$.o[?(@['a b'] == 1.5 && !(@.c =~ /x\\d+/i || @.t))]",
        R"({"o":[{"a b":1.5,"c":"\u00e9"}]})");
    add(first_event_shape, "id:header:h",
        R"({"a":[{"x":1,"o":{"l":[[1],[]]}},null,{"x":2.5,"o":null}]})");
    for (std::size_t index = 0; index < event_shapes.size(); ++index)
        add(static_cast<std::uint8_t>(first_event_shape + index),
            index == 0 ? "id:envelope" : "after.id",
            R"({"op":"u","source":{"lsn":1},"before":{"id":"a"},"after":{"id":[1.5,{"a":1}]}})");
    return made;
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir;
    using namespace weir::connect;
    fuzz::input in(data, size);
    const std::size_t choice = in.take_uint8();
    const auto which = choice % (fuzz::shapes.size() + 2);
    const auto first = fuzz::text_of(in.take_piece());
    const auto second = fuzz::text_of(in.take_piece());
    if (choice >= fuzz::first_event_shape) {
        const auto index = (choice - fuzz::first_event_shape) % fuzz::event_shapes.size();
        fuzz::check_events(fuzz::event_shapes[index], first, second);
        return 0;
    }
    if (which == fuzz::shapes.size()) {
        fuzz::check_dates(first, second);
        fuzz::check_zoned(second);
        return 0;
    }
    if (which > fuzz::shapes.size()) {
        fuzz::check_condition(first, second);
        return 0;
    }
    const auto& shape = fuzz::shapes[which];
    const auto made = transforms::smt::make_chain(
        {{.type = std::string(shape.type),
          .options = {{std::string(shape.first), first}, {std::string(shape.second), second}}}});
    if (!made) {
        require(!made.error().empty());
        return 0;
    }
    data::arena memory;
    const std::array inner = {data::make_string("b"), data::make_real(WEIR_FLOAT64, 1e300)};
    const std::array pairs = {data::make_string("a"), data::make_string("5"),
                              data::make_string("n"), data::make_map(inner)};
    data::record record = {};
    record.topic = data::text_of("a-b");
    record.timestamp_ms = 1'700'000'000'123;
    record.value = data::make_map(pairs);
    const auto kept = (*made)->apply(record, memory);
    require(kept.has_value() || !kept.error().reason.empty());
    return 0;
}
