// The part of row_reader that runs when the plan or the schema has changed: layouts, and converting
// between them. Pure.
#include <fmt/format.h>

#include <algorithm>

#include "base/text/utf8.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/json_value.hpp"
#include "transforms/views/input/row_reader.hpp"
#include "transforms/views/plan/scan_columns.hpp"

namespace weir::transforms::views {
namespace {

constexpr std::size_t readers_max = 256;

const data::typed_column* typed_in(const sql::schema_pointer& schema, std::string_view name) {
    if (!schema || sql::record_row::hides_member(name)) return nullptr;
    return column_named(schema->columns, name);
}

// An application's new schema gives the old bytes or number a new meaning, which no cast has.
std::optional<datum> read_as_newer(sql::call_context& in, const datum& value, sql::type from,
                                   const input_column& wanted, const sql::schema_pointer& schema) {
    using enum sql::type_id;
    const auto to = wanted.type.is;
    const auto* typed = typed_in(schema, wanted.name);
    if (typed == nullptr || schema->role != data::record_role::captured || from.is_array ||
        to.is_array || value.is_null || value.is_unchanged())
        return std::nullopt;
    if ((from.id == text && to.id == bytea) ||
        (from.id == bytea && to.id == text && base::is_utf8(value.text())))
        return value;
    if ((from.id != int4 && from.id != int8) ||
        sql::category_of(to) != sql::type_category::datetime)
        return std::nullopt;
    sql::json number;
    datum out;
    if (!sql::to_json(in, from, value, number) ||
        !sql::column_decoder(typed->type, {}).decode(in, *sql::kept_json(number, in.memory), out))
        return std::nullopt;
    return out;
}

}  // namespace

row_reader::row_reader(const shape_tracker& tracker) : tracker_(tracker) {}
row_reader::~row_reader() = default;

void row_reader::write(std::string& to) const {
    append_number(std::ssize(layouts_), to);
    for (const auto& each : layouts_)
        append_columns(each.columns, to);
    append_names(kept_, to);
    append_names(dropped_, to);
    append_number(has_untyped_ ? 1 : 0, to);
}

void row_reader::read(value_reader& from) {
    for (auto count = from.count(); count > 0; --count)
        layouts_.push_back({std::ssize(layouts_), read_columns(from)});
    kept_ = read_names(from);
    dropped_ = read_names(from);
    has_untyped_ = from.number() != 0;
}

bool row_reader::lacks_any(std::span<const input_column> columns) const {
    return std::ranges::any_of(columns, [&](const input_column& each) {
        return std::ranges::any_of(tracker_.history.names_of(each.name), [&](const auto& name) {
            if (has_name(kept_, name)) return false;
            return has_untyped_ || is_system_name(name) || has_name(dropped_, name);
        });
    });
}

void row_reader::forget_rows() {
    layouts_.clear();
    kept_.clear();
    dropped_.clear();
    has_untyped_ = false;
}

void row_reader::prepare(const input_use* use, data::stream_input input) {
    use_ = use;
    input_ = input;
    readers_.clear();
    last_ = nullptr;
    if (use != nullptr) {
        for (const auto& each : use->columns) {
            for (const auto& name : tracker_.history.names_of(each.name))
                add_name(kept_, name);
        }
    }
    for (auto& each : layouts_)
        map_layout(each);
}

void row_reader::map_layout(row_layout& of) const {
    of = {of.number, std::move(of.columns)};
    for (const auto& each : of.columns)
        of.types.push_back({sql::column_decoder(each.type).result()});
    if (use_ == nullptr) return;
    of.is_as_wanted = true;
    for (const auto& [name, type, at] : use_->columns) {
        const auto* own = tracker_.history.find(of.columns, name);
        const auto* newest = typed_in(use_->shape.schema, name);
        const auto place =
            own == nullptr ? SIZE_MAX : static_cast<std::size_t>(own - of.columns.data());
        // As ALTER COLUMN does.
        const bool rounds =
            own != nullptr && newest != nullptr && !type.is.is_array &&
            data::has_scale(newest->type.is) &&
            (own->type.is != newest->type.is || own->type.scale != newest->type.scale);
        if (own != nullptr) of.types[place].labels = type.labels;
        of.is_as_wanted &= place == of.places.size() && of.types[place].is == type.is && !rounds;
        of.places.push_back(place);
        of.scales.push_back(rounds ? std::optional<int>(newest->type.scale) : std::nullopt);
    }
}

name_list row_reader::names_to_read(const sql::schema_pointer& schema) {
    auto out = kept_;
    has_untyped_ = has_untyped_ || !schema;
    if (!schema) return out;
    if (use_ != nullptr && use_->is_stream) {
        // A name that the record lacks would be null, and hide the column's other name.
        std::erase_if(out, [&](const std::string& each) {
            const auto* own = tracker_.history.find(schema->columns, each);
            return own != nullptr && own->name != each && has_name(kept_, own->name);
        });
        return out;
    }
    // A captured row has its key columns, possibly under former names.
    auto present = tracker_.shape.key;
    std::erase_if(present, [&](const std::string& each) {
        return tracker_.history.find(schema->columns, each) != nullptr;
    });
    for (const auto& each : schema->omitted)
        add_name(present, each);
    for (const auto& each : schema->columns)
        add_name(present, each.name);
    std::erase_if(out, [&](const std::string& each) {
        return each == sql::all_columns || (!is_system_name(each) && !has_name(present, each));
    });
    for (const auto& each : present) {
        if (!has_name(out, each)) add_name(use_ == nullptr ? out : dropped_, each);
    }
    return out;
}

row_reader::schema_reader& row_reader::reader_for(const sql::schema_pointer& schema) {
    if (const auto known = readers_.find(schema); known != readers_.end()) return known->second;
    if (readers_.size() >= readers_max) readers_.clear();
    has_changed_ = true;
    auto& out = readers_.emplace(schema, sql::record_row("", {schema, true, input_})).first->second;
    const auto wanted = use_ == nullptr ? std::span<const input_column>() : use_->columns;
    data::typed_columns columns;
    for (const auto& name : names_to_read(schema)) {
        const auto written = std::ranges::find(wanted, name, &input_column::name);
        const auto parts = name_parts(name);
        const auto found = out.row.find(parts, written == wanted.end() ? -1 : written->at);
        if (!found || found->index != columns.size()) continue;
        if (written != wanted.end() && found->type == written->type.is) {
            for (const auto& [column, path, at] : use_->members) {
                if (wanted[column].name == name) out.row.expect_member({found->index, path, at});
            }
        }
        // An omitted value is filled in from the stored row.
        const auto* typed = typed_in(schema, name);
        if (typed == nullptr && schema && has_name(schema->omitted, name) && use_ != nullptr &&
            !use_->is_stream)
            typed = typed_in(tracker_.shape.schema, name);
        columns.push_back({found->names_used == parts.size() ? name : parts.front(),
                           typed != nullptr ? typed->type : sql::encoding_in_json(found->type)});
        if (found->type.is_dynamic() && typed == nullptr && has_name(tracker_.shape.key, name))
            out.key_cells.push_back(found->index);
    }
    const auto same = std::ranges::find(layouts_, columns, &row_layout::columns);
    if (same != layouts_.end()) {
        out.layout = &*same;
    } else {
        map_layout(layouts_.emplace_back(std::ssize(layouts_), std::move(columns)));
        out.layout = &layouts_.back();
    }
    return out;
}

datum row_reader::unknown_cell(std::string reason) {
    datum out;
    out.form = sql::unchanged_form;
    out.unchanged = &errors_.emplace_back(std::move(reason));
    return out;
}

bool row_reader::convert_value(sql::call_context& in, datum& value, sql::type from,
                               const value_type& to) {
    if (value.is_null || value.is_unchanged() || from == to.is) return true;
    const bool has_cast =
        !from.is_array && !to.is.is_array && !to.is.is_dynamic() && to.is.id != sql::type_id::label;
    const auto argument = value;
    if (const auto* cast = has_cast ? sql::find_cast(from.id, to.is.id) : nullptr) {
        if (cast->run == nullptr) return true;
        sql::call_context context{.memory = in.memory, .types = {&from, 1}, .result = to.is};
        value = sql::integer_datum(0);
        return cast->run(context, &argument, value) || in.fail(std::move(context.error));
    }
    sql::json plain;
    return sql::to_json(in, from, argument, plain) &&
           sql::column_decoder(sql::encoding_in_json(to.is), to.labels)
               .decode(in, *sql::kept_json(plain, in.memory), value);
}

datum row_reader::converted_cell(const laid_out_row& row, std::size_t index, data::arena& memory) {
    const auto& wanted = use_->columns[index];
    const auto place = row.layout->places[index];
    const auto scale = row.layout->scales[index];
    sql::call_context context{.memory = memory};
    auto out = row.cells[place];
    const auto from = row.layout->types[place].is;
    if (!tracker_.is_captured) {
        if (const auto read = read_as_newer(context, out, from, wanted, tracker_.shape.schema))
            return *read;
    }
    bool fits = convert_value(context, out, from, wanted.type);
    if (fits && scale && !out.is_null && !out.is_unchanged())
        fits = sql::round_decimal(context, datum(out), *scale, out);
    if (fits) return out;
    return unknown_cell(fmt::format("column \"{}\" does not convert to its newest type: {}",
                                    wanted.name, context.error));
}

datum row_reader::absent_cell(const input_column& wanted, data::arena& memory) {
    if (has_name(tracker_.history.interrupted, wanted.name))
        return unknown_cell(fmt::format(
            "the row was captured without the column \"{}\"; run `weir snapshot` for the table",
            wanted.name));
    if (const auto* text = tracker_.history.default_of(wanted.name)) {
        sql::call_context context{.memory = memory};
        // The default of an Avro record or map is JSON.
        const bool is_json = !tracker_.is_captured && wanted.type.is.is_dynamic();
        if (const auto* json = is_json ? sql::read_json(context, *text) : nullptr)
            return sql::json_datum(*json);
        auto out = sql::text_datum(*text);
        if (convert_value(context, out, sql::text_type, wanted.type)) return out;
    }
    if (tracker_.is_captured && !wanted.type.is.is_dynamic()) add_name(absent_, wanted.name);
    return sql::null_datum();
}

void row_reader::add_warnings(std::vector<sql::problem>& to) const {
    for (const auto& [schema, reader] : readers_)
        std::ranges::copy(reader.row.warnings(), std::back_inserter(to));
    for (const auto& each : kept_) {
        if (!tracker_.history.is_reused(each)) continue;
        to.push_back({-1, fmt::format("older rows of \"{}\" may have another column under the name "
                                      "\"{}\"; run `weir snapshot` for the table, unless you have "
                                      "since that change",
                                      tracker_.shape.topic, each)});
    }
    for (const auto& each : absent_)
        to.push_back({-1, fmt::format("column \"{}\" is null in the rows of \"{}\" that were "
                                      "captured before it existed; if it was renamed or has a "
                                      "default, run `weir snapshot` for the table",
                                      each, tracker_.shape.topic)});
}

std::vector<sql::problem> row_reader::missing_members() const {
    return last_ == nullptr ? std::vector<sql::problem>() : last_->row.missing_members();
}

// A name is missing only if the records of every schema lack it. The key may supply a column.
std::vector<sql::problem> row_reader::missing_columns() const {
    if (last_ == nullptr) return {};
    auto out = last_->row.missing();
    std::erase_if(out, [&](const sql::problem& each) {
        const auto is_key = [&](const std::string& name) {
            return each.text.contains(fmt::format("column \"{}\";", name));
        };
        const auto has_it = [&](const auto& reader) {
            return std::ranges::count(reader.second.row.missing(), each.at, &sql::problem::at) == 0;
        };
        return each.at < 0 || std::ranges::any_of(tracker_.shape.key, is_key) ||
               std::ranges::any_of(readers_, has_it);
    });
    return out;
}

}  // namespace weir::transforms::views
