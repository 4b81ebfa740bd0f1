#include "connectors/iceberg/records/record_shape.hpp"

#include <algorithm>

#include "base/text/equal.hpp"
#include "connect/data/generated_key.hpp"
#include "connect/data/row_form.hpp"

namespace weir::connectors::iceberg {
namespace {

namespace data = connect::data;
using data::row_form;
using origin = column_origin;

std::vector<wanted_column> typed_columns(const weir_schema* schema, const column& numeric) {
    std::vector<wanted_column> out;
    if (schema == nullptr) return out;
    auto [row, unlimited] = describe_row(*schema, numeric);
    for (std::size_t index = 0; index < row.is.children.size(); ++index) {
        const auto& source = row.source.children[index];
        out.push_back({.is = std::move(row.is.children[index]),
                       .is_vague = source.is == data::encoding::untyped && source.children.empty(),
                       .uses_numeric_option = std::ranges::count(unlimited, source.name) > 0});
    }
    return out;
}

const wanted_column* named(const std::vector<wanted_column>& columns, std::string_view name) {
    const auto found = std::ranges::find(
        columns, name, [](const wanted_column& each) -> std::string_view { return each.is.name; });
    return found == columns.end() ? nullptr : &*found;
}

void add_record_columns(std::initializer_list<origin> origins, wanted_table& to) {
    table_layout layout;
    layout.add_record_columns(origins);
    for (auto& each : layout.columns) {
        if (named(to.columns, each.name) == nullptr)
            to.columns.push_back({.is = std::move(each), .is_vague = true});
    }
}

// `typed` are the record's own columns, which `schema` replaces, except for those of the key.
void select_columns(const std::vector<wanted_column>& typed, const sink_options& options,
                    std::string_view topic, wanted_table& into) {
    into.columns = typed;
    if (const auto& listed = options.columns.schema) {
        into.by = wanted_by::changes;
        into.columns.clear();
        for (const auto& each : listed->columns) {
            const auto* own = named(typed, each.name);
            into.columns.push_back(
                {.is = each, .missing = own != nullptr ? own->missing : std::nullopt});
        }
        for (const auto& name : into.key) {
            const auto* own = named(typed, name);
            if (own != nullptr && named(into.columns, name) == nullptr)
                into.columns.push_back({.is = own->is, .is_vague = true});
        }
    }
    std::erase_if(into.columns, [&](const wanted_column& each) {
        return options.excludes(topic, each.is.name) &&
               std::ranges::count(into.key, each.is.name) == 0;
    });
    for (const auto& each : typed) {
        if (named(into.columns, each.is.name) == nullptr) into.left_out.push_back(each);
    }
    if (options.keys == key_mode::kafka)
        add_record_columns({origin::topic, origin::partition, origin::offset}, into);
}

}  // namespace

record_shape::traits traits_of(const weir_record& record, const sink_options& options) {
    const row_form value(record.value);
    const row_form key(record.key);
    record_shape::traits out{.row = value.row().schema,
                             .keys = options.keys,
                             .is_event = value.is_event(),
                             .is_of_view = value.is_of_view(),
                             .is_captured = value.is_captured(),
                             .is_removal = value.op() == 'd' || value.is_absent(),
                             .is_text = value.is_text()};
    const bool is_change =
        out.is_event || out.is_of_view || (value.is_absent() && value.is_captured());
    if (out.keys == key_mode::automatic)
        out.keys = is_change ? key_mode::record_key : key_mode::none;
    if (out.keys == key_mode::record_key &&
        (key.is_absent() || data::text(key.bytes()).starts_with(data::generated_key_prefix)))
        out.keys = key_mode::none;
    // A tombstone has only the record's key.
    if (out.keys == key_mode::record_value && value.is_absent())
        out.keys = key.is_absent() ? key_mode::none : key_mode::record_key;
    if (out.keys == key_mode::record_key) {
        out.key = key.row().schema;
        out.has_text_key = key.is_text() || key.row().count == 0;
    }
    if (!out.is_event || (out.keys != key_mode::record_key && out.keys != key_mode::record_value))
        return out;
    const auto& holder = out.keys == key_mode::record_key ? key.row() : value.row();
    const auto members = data::items(holder);
    for (std::size_t at = 1; at < members.size(); at += 2) {
        out.has_null_key |=
            data::is_null(members[at]) &&
            (options.key_fields.empty() ||
             std::ranges::count(options.key_fields, data::text(members[at - 1])) > 0);
    }
    return out;
}

bool record_shape::fits(const weir_record& record, const traits& of,
                        const sink_options& options) const {
    if (is != of) return false;
    if (is.keys != key_mode::record_key || is.has_text_key || !options.key_fields.empty())
        return true;
    const auto members = data::items(row_form(record.key).row());
    if (members.size() != 2 * key.size()) return false;
    for (std::size_t index = 0; index < key.size(); ++index) {
        if (!base::equal_names(data::text(members[2 * index]), key[index])) return false;
    }
    return true;
}

record_shape shape_of(const weir_record& record, const sink_options& options) {
    record_shape out{traits_of(record, options)};
    if (out.is.keys != key_mode::record_key && out.is.keys != key_mode::record_value) return out;
    out.key = options.key_fields;
    if (!out.key.empty()) return out;
    if (out.is.has_text_key) return {out.is, {"_key"}};
    const auto members = data::items(row_form(record.key).row());
    for (std::size_t at = 0; at < members.size(); at += 2)
        out.key.emplace_back(data::text(members[at]));
    return out;
}

wanted_table wanted_for(const record_shape& shape, const sink_options& options,
                        std::string_view topic, const std::vector<column>* existing) {
    const auto& is = shape.is;
    const bool is_copy = shape.may_change_rows() && (is.is_event || is.is_of_view);
    wanted_table out{.by = is_copy ? wanted_by::changes : wanted_by::log,
                     .key = shape.key,
                     .may_have_null_key = !is.is_event || is.has_null_key};
    const auto typed = typed_columns(is.row, options.columns.numeric);
    select_columns(typed, options, topic, out);
    if (typed.empty() && !options.columns.schema && existing == nullptr)
        add_record_columns({origin::topic, origin::partition, origin::offset, origin::timestamp,
                            origin::key, origin::value},
                           out);
    const auto of_key = typed_columns(is.has_text_key ? nullptr : is.key, options.columns.numeric);
    for (const auto& name : shape.key) {
        if (named(out.columns, name) != nullptr) continue;
        const auto* own = named(of_key, name);
        out.columns.push_back(
            {.is = own != nullptr ? own->is : column{.name = name}, .is_vague = true});
    }
    return out;
}

wanted_table as_configured(wanted_table defined, const sink_options& options,
                           std::string_view topic) {
    if (!options.key_fields.empty()) defined.key = options.key_fields;
    if (options.keys == key_mode::none || options.keys == key_mode::kafka) defined.key.clear();
    select_columns(std::exchange(defined.columns, {}), options, topic, defined);
    return defined;
}

}  // namespace weir::connectors::iceberg
