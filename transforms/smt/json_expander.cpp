#include "transforms/smt/json_expander.hpp"

#include <algorithm>

#include "base/text/lists.hpp"
#include "transforms/smt/change_event.hpp"
#include "transforms/smt/json_text.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::string_view mixed_array = "an array has items of different types";

weir_kind inferred_kind(const data::value& value) {
    const bool is_small = value.kind == WEIR_INT64 && std::in_range<std::int32_t>(value.of.integer);
    return is_small ? WEIR_INT32 : static_cast<weir_kind>(value.kind);
}

bool is_inferred_number(weir_kind kind) {
    return kind >= WEIR_INT32 && kind <= WEIR_FLOAT64;
}

}  // namespace

std::string_view json_expander::expand(data::value& payload, data::arena& memory) {
    const auto text = data::text(payload);
    if (!text.starts_with('{') && !text.starts_with('[')) return "it is not a JSON object or array";
    auto read = read_json_text(text, memory, large_numbers::refuse);
    if (!read) return "it is invalid JSON, is nested too deeply, or has an integer beyond 64 bits";
    memory_ = &memory;
    // Each object of an array gets the fields of all others, which could take quadratic space.
    bytes_left_ = (std::size_t{1} << 20) + 64 * text.size();
    error_ = {};
    auto* root = &*read;
    if (!convert({&root, 1}, {options_.schema_name})) fail("it is an empty array");
    if (error_.empty()) payload = *read;
    return error_;
}

bool json_expander::fail(std::string_view reason) {
    if (error_.empty()) error_ = reason;
    return false;
}

bool json_expander::spend(std::size_t bytes) {
    if (bytes > bytes_left_) return fail("the result would be too large");
    bytes_left_ -= bytes;
    return error_.empty();
}

bool json_expander::convert(column values, place at) {
    auto kind = WEIR_NULL;
    std::size_t count = 0;  // of those that are not null, which move to the front
    for (auto*& each : values) {
        const auto own = inferred_kind(*each);
        if (own == WEIR_NULL) continue;
        const bool widens = is_inferred_number(own) && is_inferred_number(kind);
        if (count > 0 && own != kind && !widens) return fail(mixed_array);
        kind = std::max(kind, own);
        std::swap(each, values[count++]);
    }
    if (count == 0 && !options_.keeps_nulls) return false;
    const bool has_gaps = count > 0 && count < values.size();
    if (has_gaps && !at.is_item) ++uneven_columns_;
    if (kind == WEIR_ARRAY) {
        if (!convert_arrays(values.first(count), at)) return false;
    } else if (kind == WEIR_MAP) {
        if (!convert_objects(values.first(count), {at.name, at.is_item && !has_gaps})) return false;
    } else {
        values[0]->schema = schemas_.plain(count == 0 ? WEIR_BYTES : kind, true);
        for (auto* each : values.first(count)) {
            if (kind == WEIR_FLOAT64 && each->kind != kind)
                each->of.real = static_cast<double>(each->of.integer);
            each->kind = static_cast<std::uint8_t>(kind);
        }
    }
    for (auto* each : values)
        each->schema = values[0]->schema;
    return true;
}

bool json_expander::convert_arrays(column arrays, place at) {
    std::size_t count = 0;
    for (const auto* each : arrays)
        count += each->count;
    if (count == 0) {
        arrays[0]->schema = builder_.array_of(schemas_.plain(WEIR_STRING, true));
        return options_.keeps_empty_arrays;
    }
    const auto items = memory_->take_array<data::value*>(count);
    auto next = items.begin();
    for (auto* array : arrays) {
        const auto copy = memory_->take_array<data::value>(array->count);
        std::ranges::copy(data::items(*array), copy.begin());
        array->of.items = copy.data();
        auto kind = WEIR_NULL;
        for (auto& item : copy) {
            *next++ = &item;
            if (kind == WEIR_NULL) kind = inferred_kind(item);
            if (!data::is_null(item) && inferred_kind(item) != kind) return fail(mixed_array);
        }
    }
    // Debezium does not name the structs in an array of arrays.
    if (!convert(items, {at.is_item ? "" : at.name, true}))
        return fail("an array has only nulls or empty arrays");
    arrays[0]->schema = builder_.array_of(items[0]->schema);
    return true;
}

// Returns a row of cells for each object, with a column for each name that any of them has.
std::span<data::value> json_expander::tabulate(column objects,
                                               std::vector<std::string_view>& names) {
    std::map<std::string_view, std::size_t> positions;
    std::size_t row_bytes = 0;
    for (const auto* object : objects) {
        for (std::size_t index = 0; index < object->count; ++index) {
            const auto key = name_at(*object, index);
            const auto [found, is_first] = positions.try_emplace(key, names.size());
            if (objects.size() > 1 && found->second != index) ++uneven_columns_;
            if (!is_first) continue;
            names.push_back(field_name(key));
            row_bytes += key.size() + 3 * sizeof(data::value);
        }
    }
    if (!spend(row_bytes * objects.size())) return {};
    const auto cells = memory_->take_array<data::value>(objects.size() * names.size());
    std::ranges::fill(cells, data::make_null());
    for (std::size_t row = 0; row < objects.size(); ++row) {
        for (std::size_t index = 0; index < objects[row]->count; ++index) {
            const auto position = positions.find(name_at(*objects[row], index))->second;
            cells[row * names.size() + position] = member_at(*objects[row], index);
        }
    }
    return cells;
}

std::string_view json_expander::field_name(std::string_view key) const {
    if (options_.field_names == base::name_adjustment::none) return key;
    const auto name = base::adjusted_name(key, options_.field_names);
    const auto* dot = options_.field_names == base::name_adjustment::avro ? "_" : "_u002e";
    return memory_->copy(base::join(base::split(name, '.'), dot));
}

bool json_expander::convert_objects(column objects, place at) {
    const auto uneven_before = uneven_columns_;
    std::vector<std::string_view> names;
    const auto cells = tabulate(objects, names);
    if (!spend(at.name.size() * (objects.size() + names.size()))) return false;
    const auto is_kept = memory_->take_array<bool>(names.size());
    const auto members = memory_->take_array<data::value*>(objects.size());
    std::string path;
    for (std::size_t index = 0; index < names.size(); ++index) {
        for (std::size_t row = 0; row < objects.size(); ++row)
            members[row] = &cells[row * names.size() + index];
        path.assign(at.name).append(at.name.empty() ? "" : ".").append(names[index]);
        is_kept[index] = convert(members, {path});
        if (!error_.empty()) return false;
    }
    // In Debezium, the merged schema of items that differ is required.
    const bool is_merged = at.is_item && objects.size() > 1 && uneven_columns_ != uneven_before;
    for (std::size_t row = 0; row < objects.size(); ++row) {
        builder_.begin({.is_optional = !is_merged, .name = at.name});
        for (std::size_t index = 0; index < names.size(); ++index) {
            if (is_kept[index]) builder_.add(names[index], cells[row * names.size() + index]);
        }
        if (!builder_.finish(*objects[row], *memory_))
            return fail("a field name is empty, or equals another after adjustment");
    }
    return true;
}

}  // namespace weir::transforms::smt
