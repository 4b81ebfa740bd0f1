// event_parts: the headers and the source block of a record in the form WEIR_FORM_ROWS. Pure.
#pragma once

#include <string>
#include <string_view>

#include "connect/abi/plugin.h"

namespace weir::connect::cdc {

// A member of an event's `source`, as text; empty if there is none.
std::string_view source_member(const weir_record& record, std::string_view name);
bool is_from_mysql(const weir_record& record);
// Where the database has logged the event's change. Both parts of a key change have the same text.
std::string change_position(const weir_record& record);
// Whether it is a row that the topic may have already under its record key. The MySQL source reads
// a table among its changes, and again after DDL.
bool may_repeat_key(const weir_record& record);
bool has_header(const weir_record& record, std::string_view name);
// Empty if the record lacks that header, or its value is no text.
std::string_view header_text(const weir_record& record, std::string_view name);

}  // namespace weir::connect::cdc
