#include "connectors/mysql/binlog/table_map.hpp"

#include <algorithm>

#include "connectors/mysql/model/bytes.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::size_t columns_max = 4096;

std::uint32_t integer_size(storage_type type) {
    using enum storage_type;
    return type == tiny      ? 1
           : type == small   ? 2
           : type == medium  ? 3
           : type == integer ? 4
           : type == big     ? 8
                             : 0;
}

// False for an unknown type.
bool read_storage(byte_reader& from, mapped_column& column) {
    using enum storage_type;
    switch (column.type) {
        case tiny:
        case small:
        case medium:
        case integer:
        case big:
            column.size = integer_size(column.type);
            return true;
        case year:
        case date:
            return true;
        case float32:
        case float64:
            from.byte();
            return true;
        case blob:
        case compressed_blob:
        case geometry:
        case json:
        case vector:
            column.size = from.byte();
            return column.size >= 1 && column.size <= 4;
        case timestamp:
        case datetime:
        case time:
            column.scale = from.byte();
            return column.scale <= 6;
        case varchar:
        case compressed_varchar:
            column.size = static_cast<std::uint32_t>(from.little(2));
            return true;
        case bit:
            column.size = from.byte();
            column.size += 8U * from.byte();
            return column.size <= 64;
        case decimal:
            column.size = from.byte();
            column.scale = from.byte();
            return true;
        case fixed_string: {
            // The real type, in which two inverted bits continue the length.
            const unsigned first = from.byte();
            column.type = static_cast<storage_type>(first | 0x30U);
            column.size = from.byte() | ((first & 0x30U) ^ 0x30U) << 4U;
            return column.type == fixed_string ||
                   ((column.type == enumeration || column.type == set) && column.size <= 8);
        }
        default:
            return false;
    }
}

using column_list = std::vector<mapped_column*>;

// The optional metadata lists its items for one group of columns.
struct column_groups {
    column_list all, numeric, text, enumerations, sets, labelled, spatial;

    column_groups(std::vector<mapped_column>& columns, bool is_mariadb) {
        using enum storage_type;
        for (auto& each : columns) {
            const auto is = [&](std::initializer_list<storage_type> types) {
                return std::ranges::count(types, each.type) > 0;
            };
            all.push_back(&each);
            if (integer_size(each.type) > 0 || is({year, decimal, float32, float64}))
                numeric.push_back(&each);
            if (is({fixed_string, varchar, blob, compressed_varchar, compressed_blob, vector}) ||
                (is_mariadb && is({geometry})))
                text.push_back(&each);
            if (is({enumeration, set})) labelled.push_back(&each);
            if (is({enumeration})) enumerations.push_back(&each);
            if (is({set})) sets.push_back(&each);
            if (is({geometry})) spatial.push_back(&each);
        }
    }
};

void read_collations(byte_reader& from, const column_list& columns, bool has_default) {
    const auto next = [&] { return static_cast<std::uint32_t>(from.packed()); };
    const auto usual = has_default ? next() : 0;
    for (auto* each : columns)
        each->collation = has_default ? usual : next();
    while (!from.at_end()) {
        const auto index = from.packed();
        if (!has_default || index >= columns.size()) return from.fail();
        columns[index]->collation = next();
    }
}

void read_labels(byte_reader& from, const column_list& columns) {
    for (auto* each : columns) {
        for (auto count = from.packed(); count > 0 && !from.has_failed(); --count)
            each->labels.emplace_back(from.packed_text());
    }
}

void read_metadata(std::uint8_t field, byte_reader& from, const column_groups& groups,
                   table_map& into) {
    enum : std::uint8_t {
        signedness = 1,
        default_charset,
        column_charsets,
        names,
        set_labels,
        enum_labels,
        geometry_types,
        key,
        key_with_prefixes,
        default_label_charset,
        label_charsets
    };
    if (field == signedness) {
        const auto bits = from.take((groups.numeric.size() + 7) / 8);
        for (std::size_t index = 0; index < groups.numeric.size(); ++index)
            groups.numeric[index]->is_unsigned = has_bit(bits, index ^ 7U);
    } else if (field == default_charset || field == column_charsets) {
        read_collations(from, groups.text, field == default_charset);
    } else if (field == default_label_charset || field == label_charsets) {
        read_collations(from, groups.labelled, field == default_label_charset);
    } else if (field == names) {
        into.has_names = true;
        for (auto* each : groups.all)
            each->name = from.packed_text();
    } else if (field == set_labels || field == enum_labels) {
        read_labels(from, field == set_labels ? groups.sets : groups.enumerations);
    } else if (field == geometry_types) {
        for (auto* each : groups.spatial)
            each->is_point = from.packed() == 1;
    }
    while ((field == key || field == key_with_prefixes) && !from.at_end()) {
        const auto index = from.packed();
        if (field == key_with_prefixes) from.packed();
        if (index >= groups.all.size() || into.key.size() >= groups.all.size()) return from.fail();
        into.key.push_back(static_cast<std::uint16_t>(index));
    }
}

table_name take_name(byte_reader& from) {
    table_name out;
    for (auto* part : {&out.database, &out.table}) {
        *part = from.packed_text();
        from.byte();
    }
    return out;
}

// All strings count as text here.
column_definition plain_definition(const mapped_column& column) {
    using enum storage_type;
    column_definition out = {
        .name = column.name, .scale = column.scale, .is_nullable = column.is_nullable};
    constexpr std::pair<storage_type, column_kind> kinds[] = {
        {float32, column_kind::float32},   {float64, column_kind::float64},
        {year, column_kind::year},         {date, column_kind::date},
        {bit, column_kind::bit},           {timestamp, column_kind::timestamp},
        {datetime, column_kind::datetime}, {time, column_kind::time},
        {vector, column_kind::vector},     {json, column_kind::json},
        {decimal, column_kind::decimal},   {enumeration, column_kind::enumeration},
        {set, column_kind::set},           {geometry, column_kind::geometry}};
    for (const auto& [type, kind] : kinds) {
        if (type == column.type) out.kind = kind;
    }
    if (column.is_point) out.kind = column_kind::point;
    if (integer_size(column.type) > 0) {
        out.kind = column_kind::integer;
        out.is_unsigned = column.is_unsigned;
    }
    if (out.kind == column_kind::integer || column.type == bit || column.type == decimal)
        out.size = column.size;
    return out;
}

std::size_t count_hash_columns(const table_map& map) {
    const auto is_hash = [](const mapped_column& each) {
        return is_hash_name(each.name) && each.type == storage_type::big;
    };
    return static_cast<std::size_t>(
        std::find_if_not(map.columns.rbegin(), map.columns.rend(), is_hash) - map.columns.rbegin());
}

}  // namespace

std::optional<table_name> read_mapped_name(std::string_view body) {
    byte_reader from(body);
    auto out = take_name(from);
    return from.has_failed() ? std::nullopt : std::optional(std::move(out));
}

result<table_map> read_table_map(std::string_view body, bool is_mariadb) {
    byte_reader from(body);
    table_map out = {take_name(from)};
    const auto types = from.packed_text();
    byte_reader storage(from.packed_text());
    const auto nullable = from.take((types.size() + 7) / 8);
    const auto damaged = [&] {
        return fail("the table map of " + out.name.text() + " is damaged");
    };
    if (from.has_failed() || types.empty() || types.size() > columns_max) return damaged();
    for (std::size_t index = 0; index < types.size(); ++index) {
        auto& column = out.columns.emplace_back(static_cast<storage_type>(types[index]));
        column.is_nullable = has_bit(nullable, index);
        if (!read_storage(storage, column))
            return fail("column " + std::to_string(index + 1) + " of " + out.name.text() +
                        " has the binlog type " +
                        std::to_string(static_cast<unsigned char>(types[index])) +
                        ", which Weir cannot decode. If it is a time from before MySQL 5.6, ALTER "
                        "TABLE ... FORCE converts it");
    }
    const column_groups groups(out.columns, is_mariadb);
    while (!from.at_end()) {
        const auto field = from.byte();
        byte_reader content(from.packed_text());
        read_metadata(field, content, groups, out);
        if (content.has_failed()) return damaged();
    }
    if (from.has_failed() || storage.has_failed()) return damaged();
    if (is_mariadb) out.hidden_count = count_hash_columns(out);
    return out;
}

result<table_definition> definition_of(const table_map& map, const charset_finder& find) {
    table_definition out;
    arena memory;
    for (const auto& each : std::span(map.columns).first(map.columns.size() - map.hidden_count)) {
        auto& made = out.columns.emplace_back(plain_definition(each));
        if (made.kind != column_kind::text && made.kind != column_kind::enumeration &&
            made.kind != column_kind::set)
            continue;
        const auto found = find(each.collation);
        if (!found) return pass(found);
        const auto& letters = **found;
        if (made.kind == column_kind::text && letters.is_binary()) {
            made.kind = column_kind::binary;
            if (each.type == storage_type::fixed_string) made.size = each.size;
            continue;
        }
        made.charset = letters.name();
        made.is_padded = each.type == storage_type::fixed_string;
        // A compressed column has one more byte for its flags.
        if (each.type == storage_type::compressed_varchar)
            made.size = (std::max(each.size, 1U) - 1) / letters.bytes_max();
        if (each.type == storage_type::varchar || each.type == storage_type::fixed_string)
            made.size = each.size / letters.bytes_max();
        for (const auto& label : each.labels)
            made.labels.emplace_back(letters.to_utf8(label, memory));
    }
    if (std::ranges::all_of(map.key, [&](auto index) { return index < out.columns.size(); }))
        out.key = map.key;
    return out;
}

bool fits_storage(const table_map& map, const table_definition& definition) {
    return std::ranges::equal(
        map.columns, definition.columns,
        [](const mapped_column& stored, const column_definition& known) {
            using enum column_kind;
            auto plain = plain_definition(stored);
            plain.is_unsigned = known.is_unsigned;
            if (plain.kind == text)
                return std::ranges::count(std::array{text, binary, uuid, inet4, inet6, vector},
                                          known.kind) > 0;
            if (plain.kind == geometry && known.kind == point) return true;
            return plain.has_type_of(known);
        });
}

}  // namespace weir::connectors::mysql
