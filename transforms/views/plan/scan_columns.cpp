#include "transforms/views/plan/scan_columns.hpp"

#include <algorithm>

namespace weir::transforms::views {
namespace {

constexpr std::string_view before_prefix = "_before.";

class scan_columns final : public sql::open_columns {
  public:
    scan_columns(plan& into, plan_node& scan)
        : plan_(into),
          scan_(scan),
          input_(into.inputs[scan.scan.input]),
          row_("", {.schema = input_.shape.schema, .missing_is_null = true}) {}

    sql::column_match match(std::string_view name) const override {
        using enum sql::column_match;
        const auto& shape = input_.shape;
        const auto& definition = plan_.options.definition;
        const bool is_empty = shape.kind == input_kind::empty;
        // In a lookup, _timestamp is the event's.
        if (is_system_name(name) && !is_empty)
            return shape.kind == input_kind::stream ? preferred : known;
        if (definition.input == data::stream_input::text && !is_system_name(name))
            return name == "message" ? known : none;
        if (is_empty) return assumed;
        if (std::ranges::count(shape.members, name) + std::ranges::count(shape.key, name) > 0)
            return known;
        if (!shape.schema || definition.missing_is_null) return possible;
        const bool may_vary = shape.schema->is_of_transform() && shape.kind == input_kind::stream;
        return may_vary || std::ranges::count(shape.schema->omitted, name) > 0 ? possible : none;
    }

    result<sql::found_column> find(std::span<const std::string> names, int at) override {
        auto found = row_.find(names, at);
        if (!found) return found;
        auto& columns = scan_.scan.columns;
        if (found->index == columns.size()) {
            if (auto fits = sql::check_width(columns.size(), at); !fits)
                return std::unexpected(fits.error());
            auto name = found->names_used > 1 ? std::string(before_prefix) + names[1] : names[0];
            auto is = found->type;
            if (is.caveat_column != 0)
                is.caveat_column = (is.caveat_column + input_.catalog_index) & 0x7FFFU;
            columns.push_back({name, plan_.add_slot(is, name, scan_), at});
            input_.is_log |= name == "_op" || row_.reads_old_row();
        }
        found->value = plan_.read(columns[found->index].place, at);
        return found;
    }

  private:
    plan& plan_;
    plan_node& scan_;
    input_use& input_;
    sql::record_row row_;  // only for the types of the columns
};

}  // namespace

result<sql::from_table> bind_scan(plan& into, plan_node& scan, const std::string& topic) {
    while (into.inputs[scan.scan.input].shape.topic != topic)
        ++scan.scan.input;
    scan.scan.source = std::make_unique<scan_columns>(into, scan);
    auto* source = scan.scan.source.get();
    sql::from_table out{.alias = topic};
    const auto& shape = into.inputs[scan.scan.input].shape;
    const auto& schema = shape.schema;
    const auto last_part = topic.substr(topic.rfind('.') + 1);
    // In an untyped event, the name may be a member that the first one lacks.
    if (schema ||
        (shape.kind != input_kind::stream && source->match(last_part) < sql::column_match::known))
        out.short_alias = last_part;
    if (!schema) {
        out.columns.push_back({.kind = sql::column_kind::members,
                               .value = into.read(scan_slot(scan, std::string(sql::all_columns))),
                               .source = source});
        return out;
    }
    for (const auto& each : schema->columns) {
        if (!sql::is_in_star(*schema, each.name)) continue;
        auto found = source->find({&each.name, 1}, scan.at);
        if (!found) return std::unexpected(found.error());
        out.columns.push_back(
            {.name = each.name, .is_from_star = true, .value = std::move(*found->value)});
    }
    out.columns.push_back({.kind = sql::column_kind::hidden, .source = source});
    return out;
}

slot scan_slot(plan_node& scan, const std::string& name) {
    const auto found = scan.scan.source->find({&name, 1}, scan.at);
    return found ? found->value->index : no_slot;
}

std::vector<std::string> name_parts(const std::string& name) {
    if (!name.starts_with(before_prefix)) return {name};
    return {"_before", name.substr(before_prefix.size())};
}

bool is_system_name(std::string_view name) {
    return sql::record_row::hides_member(name) || name == "_source" || name == "_before" ||
           name.starts_with(before_prefix);
}

}  // namespace weir::transforms::views
