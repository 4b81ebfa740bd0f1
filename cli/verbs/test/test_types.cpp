#include "cli/verbs/test/test_types.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/json/value.hpp"
#include "base/text/nearest_name.hpp"
#include "transforms/sql/records/column_decoder.hpp"

namespace weir::cli {
namespace {

namespace data = connect::data;
namespace sql = transforms::sql;
using connect::pipeline::test_column;
using document = base::json::value;

std::expected<data::typed_columns, std::string> declared(std::span<const test_column> columns) {
    data::typed_columns out;
    for (const auto& [place, name, type] : columns) {
        const auto found = sql::column_type_named(type);
        if (!found)
            return std::unexpected(
                fmt::format("{}: column \"{}\" has the unknown type \"{}\"; the types are "
                            "citext, character, {}",
                            place, name, type, fmt::join(sql::type_names(), ", ")));
        out.push_back({name, *found});
    }
    return out;
}

// A declared column that the row lacks, beside a similar one without a type, is a typo.
std::expected<void, std::string> check_names(const document& row,
                                             std::span<const test_column> columns) {
    for (const auto& [name, content] : row.members()) {
        if (std::ranges::count(columns, name, &test_column::name) > 0) continue;
        for (const auto& each : columns) {
            const std::string_view known[] = {name};
            if (row.find(each.name) == nullptr && !base::nearest_of(known, each.name).empty())
                return std::unexpected(fmt::format(
                    R"({}: the input has no column "{}"; did you mean "{}"? If not, give that one )"
                    "a type too",
                    each.place, each.name, name));
        }
    }
    return {};
}

}  // namespace

std::expected<connect::pipeline::test_record, std::string> with_types(
    connect::pipeline::test_record record, const connect::pipeline::test_topic_types& types) {
    const auto columns = declared(types.columns);
    if (!columns) return std::unexpected(columns.error());
    const auto value = document::parse(record.value.value_or(""));
    if (!value || !value->is_object()) return record;
    const bool is_change = value->find("op") != nullptr && value->find("source") != nullptr;
    auto row = is_change ? (*value)[(*value)["after"].is_object() ? "after" : "before"]
                         : document::object();
    if (auto named = check_names(is_change ? row : *value, types.columns); !named)
        return std::unexpected(named.error());
    if (!is_change) {
        for (const auto& each : *columns)
            row.set(each.name, {});
        for (const auto& [name, content] : value->members())
            row.set(name, content);
        record.value = row.dump();
    }
    data::row_types described{
        .columns = {}, .role = is_change ? data::record_role::captured : data::record_role::result};
    for (const auto& [name, content] : row.members()) {
        const auto found = std::ranges::find(*columns, name, &data::typed_column::name);
        described.columns.push_back(found == columns->end() ? data::typed_column{name, {}}
                                                            : *found);
    }
    for (auto& each : data::write_types_headers(described))
        record.headers.emplace_back(data::types_header, std::move(each));
    return record;
}

std::string definition_event(const connect::pipeline::test_topic_types& types) {
    auto columns = document::array();
    for (const auto& each : types.columns)
        columns.push_back(document::object({{"name", each.name}, {"type", each.type}}));
    return document::object({{"op", "s"},
                             {"after", document()},
                             {"source", document::object({{"connector", "test"}})},
                             {"definition", document::object({{"columns", std::move(columns)}})}})
        .dump();
}

}  // namespace weir::cli
