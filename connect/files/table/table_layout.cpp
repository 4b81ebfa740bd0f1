#include "connect/files/table/table_layout.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"

namespace weir::connect::files {
namespace {

// By column_origin.
constexpr std::pair<std::string_view, column_kind> record_columns[] = {
    {"_topic", column_kind::string}, {"_partition", column_kind::int32},
    {"_offset", column_kind::int64}, {"_timestamp", column_kind::timestamptz},
    {"_key", column_kind::string},   {"_value", column_kind::string},
    {"_op", column_kind::string},    {"_unchanged", column_kind::string},
};

}  // namespace

column_origin origin_named(std::string_view name) {
    const auto* found =
        std::ranges::find(record_columns, name, [](const auto& each) { return each.first; });
    return static_cast<column_origin>(found - std::begin(record_columns));
}

bool table_layout::has(column_origin origin) const {
    return std::ranges::find(origins, origin) != origins.end();
}

void table_layout::add(column added, column_origin origin) {
    const bool is_member = origin == column_origin::member;
    for (std::size_t index = 0; index < columns.size(); ++index) {
        if (origins[index] != origin || (is_member && columns[index].name != added.name)) continue;
        columns[index] = widened(columns[index], added);
        return;
    }
    // Most readers ignore case. A member keeps its name, and a column of the sink gives way.
    const auto find = [&](std::string_view name) {
        return std::ranges::find_if(columns, [name](const column& each) {
            return base::equals_ignoring_case(each.name, name);
        });
    };
    const auto rival = find(added.name);
    if (rival != columns.end() &&
        (!is_member || origins[static_cast<std::size_t>(rival - columns.begin())] != origin)) {
        auto& yielding = is_member ? rival->name : added.name;
        auto name = yielding;
        while (find(name) != columns.end())
            name.insert(0, "_");
        yielding = std::move(name);
    }
    columns.push_back(std::move(added));
    origins.push_back(origin);
}

void table_layout::add_record_columns(std::initializer_list<column_origin> wanted) {
    for (const auto origin : wanted) {
        const auto& [name, kind] = record_columns[static_cast<std::size_t>(origin)];
        column made{.name = std::string(name), .kind = kind};
        if (has(origin)) continue;
        add(origin == column_origin::unchanged ? list_of(std::move(made)) : made, origin);
    }
}

void table_layout::add_all(const table_layout& other) {
    for (std::size_t index = 0; index < other.columns.size(); ++index)
        add(other.columns[index], other.origins[index]);
}

void table_layout::add_fields(const std::vector<record_field>& fields, const column* row) {
    for (const auto field : fields) {
        column made{.name = std::string(name_of(field))};
        auto origin = field == record_field::key ? column_origin::key : column_origin::value;
        if (field == record_field::value && row != nullptr) {
            made.kind = column_kind::record;
            made.children = row->children;
            origin = column_origin::row;
        } else if (field == record_field::offset || field == record_field::timestamp) {
            made.kind = column_kind::int64;
            origin =
                field == record_field::offset ? column_origin::offset : column_origin::timestamp;
        }
        add(std::move(made), origin);
    }
}

}  // namespace weir::connect::files
