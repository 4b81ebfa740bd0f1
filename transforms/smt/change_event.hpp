// change_event: reads Debezium's events and their rows, as structs or as maps without a schema.
// Pure.
#pragma once

#include "transforms/smt/step.hpp"

namespace weir::transforms::smt {

// Whether it is a struct or a map.
bool is_object(const data::value& value);
// Of an object; `index` is below its count. A struct's member has the schema of its field.
std::string_view name_at(const data::value& object, std::size_t index);
data::value member_at(const data::value& object, std::size_t index);
// Nothing if there is no such member. The members of a null struct are null.
std::optional<data::value> member_of(const data::value& object, std::string_view name);
// Replaces null with the schema's default, as Struct.get() does.
data::value or_default(const data::value& value);
// The payload of {"schema": ..., "payload": ...}, which the converter `auto` leaves as a map.
data::value without_json_schema(const data::value& value);

struct change_event {
    data::value envelope;
    data::value before;  // an object or null, as is `after`
    data::value after;
    char op = 0;
};
std::optional<change_event> event_in(const data::value& value);
// Warns of a value that is no change event, unless a capture writes such values beside its events.
void report_no_event(const data::record& record, step_warning& warning);

// The name must live as long as the record.
void add_header(data::record& record, std::string_view name, const data::value& value,
                data::arena& memory);
// The last header with this name; null if there is none.
const data::value* find_header(const data::record& record, std::string_view name);
// Has no effect in a sink, which commits offsets by the record's partition.
void set_partition(data::record& record, std::int32_t partition);

}  // namespace weir::transforms::smt
