#include "transforms/sql/functions/function_table.hpp"

#include <algorithm>
#include <array>

#include "transforms/sql/functions/functions.hpp"

namespace weir::transforms::sql {
namespace {

constexpr std::size_t type_count = std::to_underlying(type_id::scalar) + 1;

// Made once, of constant tables.
struct all_functions {
    std::vector<function> by_name;
    std::vector<std::string_view> names;
    std::array<std::array<const cast*, type_count>, type_count> casts = {};  // from, to

    all_functions() {
        for (const auto table :
             {logic_functions,       text_variant_functions, number_functions,
              real_functions,        numeric_functions,      text_functions,
              bytes_functions,       pattern_functions,      time_functions,
              time_parts_functions,  time_text_functions,    json_functions,
              array_functions,       json_build_functions,   json_cast_functions,
              log_line_functions,    csv_line_functions,     syslog_functions,
              web_log_functions,     url_functions,          rows_functions,
              network_functions,     number_text_functions,  like_functions,
              text_format_functions, time_making_functions,  statistics_functions}) {
            const auto rows = table();
            by_name.insert(by_name.end(), rows.begin(), rows.end());
        }
        std::ranges::sort(by_name, {}, &function::name);
        for (const auto& each : by_name) {
            if (names.empty() || names.back() != each.name) names.push_back(each.name);
        }
        for (const auto table :
             {logic_casts, text_variant_casts, number_casts, real_casts, numeric_casts, text_casts,
              bytes_casts, pattern_casts, time_casts, time_parts_casts, time_text_casts, json_casts,
              array_casts, network_casts, number_text_casts}) {
            for (const auto& each : table())
                casts[std::to_underlying(each.from)][std::to_underlying(each.to)] = &each;
        }
    }
};

const all_functions& all() {
    static const all_functions made;
    return made;
}

}  // namespace

std::span<const function> functions_named(std::string_view name) {
    const auto found = std::ranges::equal_range(all().by_name, name, {}, &function::name);
    return {found.begin(), found.end()};
}

const std::vector<std::string_view>& function_names() {
    return all().names;
}

const cast* find_cast(type_id from, type_id to) {
    return all().casts[std::to_underlying(from)][std::to_underlying(to)];
}

const cast* find_output(type_id of) {
    const auto* own = find_cast(of, type_id::unknown);
    return own != nullptr ? own : find_cast(of, type_id::text);
}

const function* find_modifier(type_id of, std::size_t count) {
    const auto name = "(" + name_of({of}) + ")";
    for (const auto& each : functions_named(name)) {
        if (each.count == count + 1) return &each;
    }
    return nullptr;
}

}  // namespace weir::transforms::sql
