#include "transforms/sql/values/type.hpp"

#include <array>
#include <ranges>

namespace weir::transforms::sql {
namespace {

constexpr type_category category(char letter) {
    switch (letter) {
        case 'b':
            return type_category::boolean;
        case 'n':
            return type_category::number;
        case 's':
            return type_category::text;
        case 'd':
            return type_category::datetime;
        case 't':
            return type_category::interval;
        case 'i':
            return type_category::network;
        case 'u':
            return type_category::own;
        default:
            return type_category::undecided;
    }
}

struct type_row {
    std::string_view name;
    type_category of;
    bool preferred;
    std::string_view others;  // commas between
};

constexpr type_row type_rows[] = {
#define X(id, name, of, preferred, others) {name, category(#of[0]), preferred, others},
#include "transforms/sql/values/types.tbl"
#undef X
};

const type_row& row_of(type_id id) {
    return type_rows[static_cast<std::size_t>(id)];
}

bool has_name(const type_row& row, std::string_view name) {
    if (row.name == name) return true;
    for (auto rest = row.others; !rest.empty();) {
        const auto end = std::min(rest.find(','), rest.size());
        if (rest.substr(0, end) == name) return true;
        rest.remove_prefix(std::min(end + 1, rest.size()));
    }
    return false;
}

}  // namespace

std::string name_of(type of) {
    std::string out(row_of(of.id).name);
    return of.is_array ? out + "[]" : out;
}

std::optional<type_id> type_named(std::string_view name) {
    // Those before are the ones that a user may write.
    constexpr auto end = static_cast<std::size_t>(type_id::dynamic);
    for (std::size_t index = 1; index < end; ++index) {
        if (has_name(type_rows[index], name)) return static_cast<type_id>(index);
    }
    return std::nullopt;
}

std::vector<std::string_view> type_names() {
    std::vector<std::string_view> out;
    for (std::size_t index = 1; index < static_cast<std::size_t>(type_id::dynamic); ++index) {
        out.push_back(type_rows[index].name);
        for (const auto each : std::views::split(type_rows[index].others, ','))
            out.emplace_back(each.begin(), each.end());
    }
    return out;
}

type_category category_of(type of) {
    return of.is_array ? type_category::array : row_of(of.id).of;
}

bool is_preferred(type of) {
    return !of.is_array && row_of(of.id).preferred;
}

type collated_like(type result, type argument) {
    if (result.is_collated || !argument.is_collated) return result;
    if (row_of(result.id).of != type_category::text) return result;
    return {result.id, result.is_array, argument.caveat_column, argument.is_collated};
}

bool is_text_variant(type_id id) {
    return id == type_id::character || id == type_id::citext || id == type_id::label;
}

}  // namespace weir::transforms::sql
