#include "transforms/streams/output_headers.hpp"

#include <algorithm>
#include <ranges>

#include "connect/data/key_headers.hpp"

namespace weir::transforms::streams {

namespace data = connect::data;

header_list with_repeated_headers(header_list selected, header_list input, data::arena& memory) {
    // The search is quadratic.
    constexpr std::size_t headers_max = 256;
    if (input.size() > headers_max || selected.size() > headers_max) return selected;
    const auto is_kept = [&](const data::record_header& header) {
        const auto newest_first = input | std::views::reverse;
        const auto last = std::ranges::find(newest_first, header.key, &data::record_header::key);
        const auto chosen = std::ranges::find(selected, header.key, &data::record_header::key);
        return last != newest_first.end() && chosen != selected.end() &&
               chosen->value == last->value;
    };
    const auto out = memory.take_array<data::record_header>(input.size() + selected.size());
    const auto kept_end = std::ranges::copy_if(input, out.begin(), is_kept).out;
    return {out.begin(), std::ranges::remove_copy_if(selected, kept_end, is_kept).out};
}

header_list without_types(header_list headers, data::arena& memory) {
    if (headers.empty()) return headers;
    const auto out = memory.take_array<data::record_header>(headers.size());
    const auto copied = std::ranges::remove_copy_if(headers, out.begin(), [](const auto& each) {
        return each.key == data::types_header || each.key == data::order_header ||
               data::is_key_header(each.key);
    });
    return {out.begin(), copied.out};
}

header_list with_header(header_list headers, const data::record_header& added,
                        data::arena& memory) {
    const auto out = memory.take_array<data::record_header>(headers.size() + 1);
    std::ranges::copy(headers, out.begin());
    out.back() = added;
    return out;
}

header_list with_types(header_list headers, std::string_view types, data::arena& memory) {
    return with_header(headers, {data::types_header, memory.copy(types)}, memory);
}

data::column_type declared_type(sql::type of, const sql::record_row& row) {
    auto out = sql::encoding_in_json(of);
    if (of.caveat_column != 0) {
        const auto& origin = row.schema()->columns[of.caveat_column - 1U].type;
        out.differs = origin.differs;
        if (out.is == data::encoding::label) out.labels = origin.labels;
    }
    return out;
}

data::row_types output_types(data::typed_columns columns, const sql::record_row& row) {
    data::row_types out{std::move(columns)};
    if (!row.schema()) return out;
    out.placeholder = row.schema()->placeholder;
    for (const auto& each : row.schema()->omitted) {
        if (std::ranges::count(out.columns, each, &data::typed_column::name) == 0)
            out.omitted.push_back(each);
    }
    return out;
}

}  // namespace weir::transforms::streams
