#include "connectors/mysql/source/dialect.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include "base/text/java_hash.hpp"
#include "connect/cdc/events/table_schema.hpp"
#include "connectors/mysql/source/options.hpp"
#include "connectors/mysql/values/relation_of.hpp"

namespace weir::connectors::mysql {

cdc::dialect::field_list mysql_dialect::source_fields(const cdc::fixed_schemas& fixed,
                                                      cdc::schema_book& book) const {
    field_list out = {{"table", fixed.text_optional},
                      {"server_id", fixed.int64},
                      {"gtid", fixed.text_optional},
                      {"file", fixed.text},
                      {"pos", fixed.int64},
                      {"row", book.add({.type = WEIR_INT32})},
                      {"thread", fixed.int64_optional},
                      {"query", fixed.text_optional}};
    if (chosen_.is_exact) out.emplace_back("schema", fixed.text);
    return out;
}

void mysql_dialect::fill_source(std::span<weir_value> block, const cdc::change_origin& origin,
                                const cdc::fixed_schemas& fixed, arena& memory) {
    enum : std::size_t {
        table = cdc::source_field::count,
        server_id,
        id,
        file,
        offset,
        row,
        thread,
        query,
        schema
    };
    const bool is_streamed = origin.in != nullptr;
    block[cdc::source_field::db] = fixed.text_value(origin.table->schema_name());
    if (chosen_.is_exact) block[schema] = block[cdc::source_field::db];
    block[table] = fixed.text_value(origin.table->table_name());
    block[server_id] = fixed.number_value(is_streamed ? origin_.server_id : 0);
    block[file] = fixed.text_value(memory.copy(origin_.file));
    block[offset] = fixed.number_value(static_cast<std::int64_t>(origin_.offset));
    block[row] = sdk::integer_value(WEIR_INT32, is_streamed ? origin_.row : 0, block[row].schema);
    if (is_streamed && !origin_.gtid.empty())
        block[id] = fixed.text_value(memory.copy(origin_.gtid));
    if (is_streamed && origin_.thread != 0) block[thread] = fixed.number_value(origin_.thread);
}

std::string mysql_dialect::transaction_id(const cdc::transaction_context& in) const {
    if (!origin_.gtid.empty()) return origin_.gtid;
    return "file=" + origin_.commit_file +
           ",pos=" + std::to_string(in.commit.bytes % lsn_of({1, 0}).bytes);
}

// Debezium lists them in the order of a java.util.HashMap.
void mysql_dialect::sort_collections(std::span<std::pair<std::string, std::int64_t>> counts) const {
    std::size_t buckets = 16;
    while (counts.size() > buckets / 4 * 3)
        buckets *= 2;
    std::multimap<std::size_t, std::pair<std::string, std::int64_t>> sorted;
    for (auto& each : counts) {
        const std::uint32_t hash = base::java_hash(each.first);
        sorted.emplace((hash ^ hash >> 16U) % buckets, std::move(each));
    }
    std::ranges::move(std::views::values(sorted), counts.begin());
}

std::string mysql_dialect::place_text(const cdc::change_place&) const {
    return origin_.file + ":" + std::to_string(origin_.offset);
}

cdc::codec mysql_dialect::native_codec(const cdc::column& of, const cdc::codec_tools& with) const {
    return codec_of_native(of, with, chosen_.has_precise_unsigned);
}

std::unique_ptr<cdc::event_writer> make_writer(const source_settings& settings, bool is_mariadb,
                                               std::string key_salt, const event_origin& origin) {
    auto events = settings.events;
    events.skips_in_key_changes = events.format != cdc::event_format::exact;
    if (settings.distinct_keys && !events.columns.hiding().empty())
        events.key_hash = {.is = cdc::column_change::kind::hash,
                           .algorithm = "SHA-256",
                           .salt = std::move(key_salt),
                           .second_version = true};
    const mysql_dialect::choices chosen = {is_mariadb, events.format == cdc::event_format::exact,
                                           settings.has_precise_unsigned};
    return std::make_unique<cdc::event_writer>(std::move(events), relation_types(),
                                               std::make_unique<mysql_dialect>(chosen, origin));
}

}  // namespace weir::connectors::mysql
