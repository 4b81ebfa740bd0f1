#include "connectors/postgres/source/events/source_block.hpp"

#include <algorithm>
#include <charconv>

namespace weir::connectors::postgres {
namespace {

constexpr std::string_view connector_version = "1.0.0";

std::string_view snapshot_text(snapshot_marker of) {
    static constexpr std::array<std::string_view, 7> texts = {
        "false", "true",       "first", "first_in_data_collection", "last_in_data_collection",
        "last",  "incremental"};
    return texts[static_cast<std::size_t>(of)];
}

}  // namespace

source_block::source_block(const event_options& options, const fixed_schemas& fixed, arena& memory)
    : fixed_(fixed), memory_(memory) {
    using namespace source_field;
    for (std::size_t index = 0; index < count; ++index)
        usual_[index] = sdk::null_value(fixed_.source->fields[index].schema);
    usual_[version] = fixed_.text_value(connector_version);
    usual_[connector] = fixed_.text_value("postgresql");
    usual_[name] = fixed_.text_value(options.prefix);
    usual_[db] = fixed_.text_value(options.database);
}

weir_value source_block::make(const table_schema* table, const transaction_context* in,
                              const change_place& place) {
    if (place.snapshot == snapshot_marker::no) return write(table, in, place);
    const row_origin from = {table, place, in == nullptr ? 0 : in->id, source_us(in, place)};
    if (!last_ || last_origin_ != from) {
        last_ = write(table, in, place);
        last_origin_ = from;
    }
    return *last_;
}

weir_value source_block::write(const table_schema* table, const transaction_context* in,
                               const change_place& place) {
    using namespace source_field;
    const auto out = memory_.take_array<weir_value>(count);
    std::copy(usual_.begin(), usual_.end(), out.begin());
    const auto us = source_us(in, place);
    out[ts_ms] = fixed_.number_value(to_ms(us));
    out[snapshot] = fixed_.text_value(snapshot_text(place.snapshot));
    out[sequence] = fixed_.text_value(sequence_text(in, place.at));
    out[ts_us] = fixed_.number_value(us);
    out[ts_ns] = fixed_.number_value(us * 1000);
    out[schema] = fixed_.text_value(table == nullptr ? std::string_view() : table->schema_name());
    out[source_field::table] =
        fixed_.text_value(table == nullptr ? std::string_view() : table->table_name());
    if (in != nullptr) {
        out[transaction_id] = fixed_.number_value(in->id);
        if (!in->origin.empty()) out[origin] = fixed_.text_value(memory_.copy(in->origin));
        out[origin_lsn] = fixed_.lsn_value(in->origin_lsn);
    }
    out[source_field::lsn] = fixed_.lsn_value(place.at);
    return sdk::struct_value(out, fixed_.source);
}

// ["LSN of the commit before","LSN of this change"], as decimal numbers.
std::string_view source_block::sequence_text(const transaction_context* in, lsn at) {
    if (in != nullptr && in->previous_commit) last_commit_ = in->previous_commit;
    const auto previous = in != nullptr ? in->previous_commit : last_commit_;
    char* const begin = memory_.take_text(56);
    char* out = begin;
    const auto number = [&out](std::uint64_t bytes) {
        *out++ = '"';
        out = std::to_chars(out, out + 20, bytes).ptr;
        *out++ = '"';
    };
    *out++ = '[';
    if (previous) {
        number(previous->bytes);
    } else {
        out = std::ranges::copy(std::string_view("null"), out).out;
    }
    *out++ = ',';
    number(at.bytes);
    *out++ = ']';
    memory_.shrink(out);
    return {begin, out};
}

}  // namespace weir::connectors::postgres
