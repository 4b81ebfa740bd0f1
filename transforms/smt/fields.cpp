#include "transforms/smt/fields.hpp"

#include "base/text/ascii.hpp"
#include "base/text/avro_name.hpp"
#include "connect/data/column_types.hpp"

namespace weir::transforms::smt {

outcome check_not_in_rows(const data::value& of, const name_set& hidden) {
    if (hidden.empty() || data::find_field(of, "op") == nullptr) return true;
    for (const std::string_view path : {"after.", "before."}) {
        const auto* row = data::find_field(of, path.substr(0, path.size() - 1));
        if (row == nullptr) continue;
        for (std::string_view name : hidden.names()) {
            if (data::find_field(of, name) != nullptr) continue;
            if (name.starts_with(path)) name.remove_prefix(path.size());
            if (data::find_field(*row, name) == nullptr) continue;
            return refusal(std::string(name) +
                           " is inside the row of a change event, where this transform cannot hide "
                           "it; use column.exclude.list or column.mask.with.N.chars in the source, "
                           "or field.exclude.list in a database sink");
        }
    }
    return true;
}

[[gnu::cold]] outcome check_hidden_names(const data::schema& of, const name_set& hidden,
                                         step_warning& missing) {
    const auto after = data::field_index(of, "after");
    const auto& row = after && data::field_index(of, "op") ? *of.fields[*after].schema : of;
    for (const auto& name : hidden.names()) {
        if (data::field_index(of, name)) continue;
        using enum base::name_adjustment;
        for (const auto mode : {none, avro, avro_unicode}) {
            const auto adjusted = base::adjusted_name(name, mode);
            for (const auto& field : std::span(row.fields, row.field_count)) {
                const auto actual = data::view(field.name);
                if (base::equals_ignoring_case(actual, adjusted) && !hidden.contains(actual))
                    return refused({"cannot hide ", name, ", because the field is named ", actual,
                                    "; use that name in the step"});
            }
        }
        if (data::is_captured_table(of))
            missing.report({data::view(of.name), " has no field ", name, " to hide"});
    }
    return true;
}

data::schema_parts basics_of(const data::schema& of) {
    auto parts = data::parts_of(of);
    parts.optional = false;
    parts.initial = nullptr;
    parts.fields.clear();
    return parts;
}

std::expected<const data::schema*, std::string> keep_struct(const data::schema_parts& parts,
                                                            data::schema_store& schemas) {
    std::unordered_set<std::string_view> seen;
    for (const auto& field : parts.fields) {
        const auto name = data::view(field.name);
        if (name.empty()) return std::unexpected("fieldName cannot be null.");
        if (!seen.insert(name).second)
            return std::unexpected(
                std::string("Cannot create field because of field name duplication ").append(name));
    }
    return schemas.keep(parts);
}

std::string_view type_name(const data::schema& of) {
    return data::kind_name(static_cast<weir_kind>(of.type));
}

}  // namespace weir::transforms::smt
