#include "connectors/iceberg/format/schema.hpp"

#include <algorithm>

namespace weir::connectors::iceberg {
namespace {

// By column_kind.
constexpr std::string_view type_names[] = {"boolean",     "int",     "long",   "float",
                                           "double",      "decimal", "date",   "timestamp",
                                           "timestamptz", "string",  "string", "binary"};

json type_json(const column& of);

json fields_json(const std::vector<column>& columns) {
    auto fields = json::array();
    for (const auto& each : columns) {
        auto field = json::object({{"id", each.id},
                                   {"name", each.name},
                                   {"required", each.is_required},
                                   {"type", type_json(each)}});
        if (!each.doc.empty()) field.set("doc", each.doc);
        fields.push_back(std::move(field));
    }
    return json::object({{"type", "struct"}, {"fields", std::move(fields)}});
}

json type_json(const column& of) {
    if (of.children.empty()) return iceberg_type(of);
    if (of.kind == column_kind::record) return fields_json(of.children);
    auto out = json::object({{"type", of.kind == column_kind::list ? "list" : "map"}});
    for (const auto& each : of.children) {
        out.set(each.name + "-id", each.id);
        out.set(each.name, type_json(each));
        if (each.name != "key") out.set(each.name + "-required", each.is_required);
    }
    return out;
}

bool read_type(const json& type, column& into);

bool read_field(const json& field, column& into) {
    into = {.name = std::string(field["name"].string()),
            .id = int_of(field["id"]),
            .is_required = field["required"].is_true(),
            .doc = std::string(field["doc"].string())};
    return into.id > 0 && field["initial-default"].is_null() && read_type(field["type"], into);
}

bool read_flat_type(std::string_view name, column& into) {
    if (name.starts_with("decimal(")) {
        const auto read = parse_type(name, {}).value_or(column());
        into.kind = read.kind;
        into.precision = read.precision;
        into.scale = read.scale;
        return read.kind == column_kind::decimal;
    }
    const auto* found = std::ranges::find(type_names, name);
    into.kind = static_cast<column_kind>(found - std::begin(type_names));
    return found != std::end(type_names) && into.kind != column_kind::decimal;
}

bool read_type(const json& type, column& into) {
    if (type.is_string()) return read_flat_type(type.string(), into);
    const auto read_part = [&](const std::string& name) {
        auto& part =
            into.children.emplace_back(column{.name = name,
                                              .id = int_of(type[name + "-id"]),
                                              .is_required = type[name + "-required"].is_true()});
        return part.id > 0 && read_type(type[name], part);
    };
    const auto kind = type["type"].string();
    into.kind = kind == "list"  ? column_kind::list
                : kind == "map" ? column_kind::map
                                : column_kind::record;
    if (kind == "list") return read_part("element");
    if (kind == "map")
        return read_part("key") && read_part("value") && into.children[0].children.empty();
    for (const auto& each : type["fields"].items()) {
        if (!read_field(each, into.children.emplace_back())) return false;
    }
    return !into.children.empty();
}

std::optional<std::size_t> position_in(const std::vector<column>& columns, const auto& wanted,
                                       auto member) {
    const auto found = std::ranges::find(columns, wanted, member);
    if (found == columns.end()) return std::nullopt;
    return static_cast<std::size_t>(found - columns.begin());
}

}  // namespace

std::optional<std::size_t> table_schema::position_of(int field_id) const {
    return position_in(columns, field_id, &column::id);
}

std::optional<std::size_t> table_schema::position_of(std::string_view name) const {
    return position_in(columns, name, &column::name);
}

bool table_schema::is_same(const table_schema& other) const {
    return std::ranges::is_permutation(identifiers, other.identifiers) &&
           (columns == other.columns ||
            fields_json(columns).dump() == fields_json(other.columns).dump());
}

std::string iceberg_type(const column& of) {
    if (of.kind == column_kind::decimal)
        return "decimal(" + std::to_string(of.precision) + ", " + std::to_string(of.scale) + ")";
    if (of.kind == column_kind::list) return "list<" + iceberg_type(of.children.front()) + ">";
    return of.children.empty() ? std::string(type_names[static_cast<std::size_t>(of.kind)])
                               : type_name(of);
}

json schema_json(const table_schema& schema) {
    auto out = fields_json(schema.columns);
    out.set("schema-id", schema.id);
    if (!schema.identifiers.empty())
        out.set("identifier-field-ids", json::array_of(schema.identifiers));
    return out;
}

result<table_schema> read_schema(const json& from) {
    table_schema out{.id = int_of(from["schema-id"])};
    for (const auto& each : from["fields"].items()) {
        if (!read_field(each, out.columns.emplace_back()))
            return refuse("column " + each["name"].dump() +
                          " has a default or a type that Weir cannot write: " +
                          each["type"].dump().substr(0, 100));
    }
    for (const auto& each : from["identifier-field-ids"].items())
        out.identifiers.push_back(int_of(each));
    return out;
}

void assign_ids(column& to, int& last_id) {
    if (to.id == 0) to.id = ++last_id;
    for (auto& each : to.children)
        assign_ids(each, last_id);
}

}  // namespace weir::connectors::iceberg
