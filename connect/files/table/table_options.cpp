#include "connect/files/table/table_options.hpp"

#include "connect/files/table/record_values.hpp"
#include "connect/sdk/host_settings.hpp"

namespace weir::connect::files {

void read_column_options(const sdk::settings& from, table_options& into, option_findings& errors,
                         option_findings& warnings) {
    into.rejects_unfit = from.text("unfit") == "reject";
    const auto numeric = parse_type(from.text("numeric"), {.kind = column_kind::boolean});
    const auto kind = numeric ? numeric->kind : column_kind::boolean;
    if (kind == column_kind::string || kind == column_kind::float64 || kind == column_kind::decimal)
        into.numeric = *numeric;
    else
        errors.emplace_back("numeric", "must be string, double, or decimal(P,S) with P up to 38");
    if (!from.has("schema")) {
        if (into.numeric.kind != column_kind::string) return;
        for (const auto& each : from.list(sdk::numerics_setting))
            warnings.emplace_back("numeric", unlimited_numeric_warning(each));
        return;
    }
    const auto columns = parse_columns(from.text("schema"), into.numeric);
    if (!columns) return (void)errors.emplace_back("schema", columns.error());
    auto& layout = into.schema.emplace();
    for (const auto& [is, uses_numeric_option] : *columns) {
        layout.columns.push_back(is);
        layout.origins.push_back(origin_named(is.name));
        if (layout.origins.back() == column_origin::unchanged && is.kind != column_kind::list)
            errors.emplace_back("schema", "_unchanged must have the type text[]");
        if (!uses_numeric_option || into.numeric.kind != column_kind::string) continue;
        warnings.emplace_back(
            "schema", "column \"" + is.name +
                          "\" is a numeric without a precision of up to 38 digits, and is written "
                          "as a string; give it one, or set numeric");
    }
}

}  // namespace weir::connect::files
