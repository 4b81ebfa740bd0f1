#include "connect/avro/from_connect.hpp"

#include <fmt/format.h>

#include <cmath>
#include <set>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"
#include "connect/avro/connect_names.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/number_text.hpp"
#include "connect/data/schema_parameter.hpp"

namespace weir::connect::avro {
namespace {

using json_tree = base::json::value;
using field_span = std::span<const weir_field>;

// Indexed by weir_kind.
constexpr std::string_view avro_words[] = {"null", "boolean", "int",    "int",    "int",
                                           "long", "float",   "double", "string", "bytes"};

bool has_default(const data::schema& type) {
    if (type.initial == nullptr || data::is_null(*type.initial)) return false;
    // JSON has no NaN or infinity, and readers such as fastavro reject them as strings.
    const bool is_real = type.initial->kind == WEIR_FLOAT32 || type.initial->kind == WEIR_FLOAT64;
    return !is_real || std::isfinite(type.initial->of.real);
}

bool is_entry_list(const data::schema& type) {
    return type.type == WEIR_MAP && (type.key->type != WEIR_STRING || type.key->optional != 0);
}

// Confluent encodes a name as a URL's query, then replaces the remaining punctuation.
std::string scrubbed(std::string_view name) {
    std::string out = !name.empty() && base::is_digit(name.front()) ? "x" : "";
    for (const char each : name) {
        const bool is_kept = base::is_alphanumeric(each);
        out += is_kept ? each : '_';
        if (!is_kept && !std::string_view("_-.* ").contains(each))
            out += base::upper(base::to_hex({&each, 1}));
    }
    return out;
}

bool have_same_shape(const data::schema* left, const data::schema* right);

// Whether the values of both can share one record definition.
bool have_same_members(const data::schema& left, const data::schema& right) {
    if (left.type != right.type) return false;
    // A struct without fields stands for a recursive use; see program.hpp.
    if (left.type == WEIR_STRUCT && (left.field_count == 0 || right.field_count == 0)) return true;
    if (left.field_count != right.field_count) return false;
    for (std::size_t index = 0; index < left.field_count; ++index) {
        const auto& field = left.fields[index];
        if (data::view(field.name) != data::view(right.fields[index].name)) return false;
        if (!have_same_shape(field.schema, right.fields[index].schema)) return false;
    }
    return have_same_shape(left.key, right.key) && have_same_shape(left.item, right.item);
}

bool have_same_shape(const data::schema* left, const data::schema* right) {
    if (left == right || left == nullptr || right == nullptr) return left == right;
    return left->optional == right->optional && data::view(left->name) == data::view(right->name) &&
           have_same_members(*left, *right);
}

class connect_mapper {
  public:
    explicit connect_mapper(const mapping_options& options) : options_(options) {}
    const std::string& error() const { return error_; }

    json_tree map(const data::schema* type) {
        auto required = map_required(type);
        if (!error_.empty() || type->optional == 0 || required.is_array()) return required;
        const bool is_null_last = has_default(*type) && type->type != WEIR_STRUCT;
        auto out = json_tree::array();
        if (!is_null_last) out.push_back("null");
        out.push_back(std::move(required));
        if (is_null_last) out.push_back("null");
        return out;
    }

  private:
    struct defined_record {
        std::string name;
        const data::schema* type;
    };

    json_tree fail(std::string_view reason) {
        if (error_.empty()) error_ = reason;
        return {};
    }

    json_tree map_required(const data::schema* type) {
        if (type == nullptr || type->type > WEIR_STRUCT) return fail("a field has no schema");
        if (type->type == WEIR_MAP && type->key == nullptr) return fail("a map has no key schema");
        if (depth_ == schema_depth_max) return fail("it is nested too deeply");
        ++depth_;
        auto out = type->type == WEIR_STRUCT ? map_struct(*type) : map_unnamed(*type);
        --depth_;
        if (out.is_object() && error_.empty()) add_properties(*type, out);
        return out;
    }

    json_tree map_unnamed(const data::schema& type) {
        auto out = json_tree::object();
        if (type.type == WEIR_ARRAY || is_entry_list(type)) {
            out.set("type", "array");
            out.set("items", type.type == WEIR_ARRAY ? map(type.item) : map_entry(type));
        } else if (type.type == WEIR_MAP) {
            out.set("type", "map");
            out.set("values", map(type.item));
        } else {
            out.set("type", avro_words[type.type]);
        }
        if (data::value_kind(type) != WEIR_DECIMAL) return out;
        const auto number = [&](std::string_view key) {
            return base::parse_number<std::int64_t>(data::parameter_of(type, key).value_or(""));
        };
        const auto scale = number("scale");
        if (!scale) return fail("a decimal has no scale");
        out.set("scale", *scale);
        out.set("precision", number(precision_parameter).value_or(default_precision));
        return out;
    }

    json_tree map_entry(const data::schema& type) {
        const weir_field fields[] = {{data::text_of("key"), type.key},
                                     {data::text_of("value"), type.item}};
        if (type.name.size == 0) return map_record(std::string(entry_record), type, fields);
        auto out = map_record(record_name(type), type, fields);
        if (out.is_object()) out.set("connect.internal.type", "MapEntry");
        return out;
    }

    json_tree map_struct(const data::schema& type) {
        const field_span fields(type.fields, type.field_count);
        if (data::view(type.name) != union_struct)
            return map_record(record_name(type), type, fields);
        auto out = json_tree::array();
        if (type.optional != 0) out.push_back("null");
        for (const auto& each : fields)
            out.push_back(map_required(each.schema));
        return out;
    }

    std::string valid_name(std::string_view name) {
        auto out = scrubbed(name);
        if (out != name && !options_.scrubs_names) {
            fail(
                fmt::format("\"{}\" is not a valid Avro name; rename it, or set the converter's "
                            "option scrub.invalid.names to true",
                            name));
        }
        return out;
    }

    std::string record_name(const data::schema& type) {
        if (auto rest = data::view(type.name); !rest.empty()) {
            std::string out;
            for (auto dot = rest.find('.'); dot != rest.npos; dot = rest.find('.')) {
                // Avro before 1.12 accepts any namespace, so existing subjects have such names.
                const auto part = rest.substr(0, dot);
                out.append(options_.scrubs_names ? scrubbed(part) : std::string(part)).append(".");
                rest.remove_prefix(dot + 1);
            }
            return out.append(valid_name(rest));
        }
        // Equal unnamed structs share a record, whether they are optional or not.
        auto wanted = type;
        for (const auto& each : records_) {
            wanted.optional = each.type->optional;
            if (data::equal(wanted, *each.type)) return each.name;
        }
        if (++unnamed_count_ == 1) return std::string(unnamed_record);
        return fmt::format("{}{}", unnamed_record, unnamed_count_);
    }

    json_tree map_record(const std::string& name, const data::schema& type, field_span fields) {
        for (const auto& each : records_) {
            if (each.name != name) continue;
            if (have_same_members(*each.type, type)) return name;
            return fail(fmt::format("two different types have the name \"{}\"", name));
        }
        records_.push_back({name, &type});
        auto out = json_tree::object();
        out.set("type", "record");
        out.set("name", name);
        if (!name.contains('.')) out.set("namespace", "");
        auto list = json_tree::array();
        std::set<std::string_view> names;
        for (const auto& each : fields) {
            if (!names.insert(data::view(each.name)).second)
                return fail(fmt::format(
                    "the field '{}' occurs twice; if the source has adjusted the names of two "
                    "columns, set its field.name.adjustment.mode to \"avro_unicode\"",
                    data::view(each.name)));
            list.push_back(map_field(each));
        }
        out.set("fields", std::move(list));
        return out;
    }

    json_tree map_field(const weir_field& field) {
        auto out = json_tree::object();
        out.set("name", valid_name(data::view(field.name)));
        out.set("type", map(field.schema));
        if (!error_.empty()) return out;
        const auto& type = *field.schema;
        if (!has_default(type)) {
            if (type.optional != 0) out.set("default", {});
        } else if (!is_entry_list(type) || type.initial->count == 0) {
            // Confluent omits other defaults of entry lists, because its pairs are not records.
            out.set("default", map_default(type, *type.initial));
        }
        return out;
    }

    // A type that was read from a logical type is written as that, without Connect's name.
    static const logical_type* marked_type(const data::schema& type) {
        const auto mark = data::parameter_of(type, data::caveat_hint).value_or("");
        for (const auto& each : logical_types) {
            const bool has_mark = mark.starts_with(static_cast<char>(each.mark));
            if (has_mark && each.connect_name == data::view(type.name)) return &each;
        }
        return nullptr;
    }

    void add_properties(const data::schema& type, json_tree& out) {
        if (const auto* logical = marked_type(type)) {
            out.set("logicalType", logical->avro_name);
            return;
        }
        auto parameters = json_tree::object();
        for (const auto& each : std::span(type.parameters, type.parameter_count)) {
            if (!data::view(each.key).starts_with(data::hint_prefix))
                parameters.set(data::view(each.key), data::view(each.value));
        }
        if (options_.writes_metadata) {
            if (type.doc.size != 0) out.set("connect.doc", data::view(type.doc));
            if (type.has_version != 0) out.set("connect.version", std::int64_t{type.version});
            if (!parameters.members().empty()) out.set("connect.parameters", parameters);
            if (has_default(type)) out.set("connect.default", map_default(type, *type.initial));
            if (type.name.size != 0) out.set("connect.name", data::view(type.name));
            if (type.type == WEIR_INT8 || type.type == WEIR_INT16)
                out.set("connect.type", type.type == WEIR_INT8 ? "int8" : "int16");
        }
        for (const auto& each : logical_types) {
            if (each.is_written && each.connect_name == data::view(type.name))
                out.set("logicalType", each.avro_name);
        }
        for (const auto& each : parameters.members()) {
            if (each.name.starts_with("avro")) out.set(each.name, each.content);
        }
    }

    json_tree map_default(const data::schema& type, const data::value& value) {
        switch (value.kind) {
            case WEIR_NULL:
                return {};
            case WEIR_BOOLEAN:
                return value.of.integer != 0;
            case WEIR_FLOAT32:
            case WEIR_FLOAT64: {
                const auto text =
                    value.kind == WEIR_FLOAT32
                        ? data::number_text::of_float(static_cast<float>(value.of.real))
                        : data::number_text::of_double(value.of.real);
                return json_tree::parse(text).value_or(text.view());  // NaN is a string
            }
            case WEIR_STRING:
            case WEIR_JSON:
                return base::to_valid_utf8(data::text(value));
            case WEIR_BYTES:
            case WEIR_DECIMAL: {
                std::string text;
                for (const char each : data::text(value))
                    base::append_utf8(text, static_cast<unsigned char>(each));
                return text;
            }
            case WEIR_ARRAY:
            case WEIR_MAP:
            case WEIR_STRUCT:
                return map_nested_default(type, value);
            default:
                return value.of.integer;
        }
    }

    json_tree map_nested_default(const data::schema& type, const data::value& value) {
        if (value.kind != type.type ||
            (type.type == WEIR_STRUCT && value.count != type.field_count))
            return fail("a default does not match its type");
        const auto items = data::items(value);
        const bool is_list = type.type == WEIR_ARRAY || is_entry_list(type);
        auto out = is_list ? json_tree::array() : json_tree::object();
        for (std::size_t index = 0; index < items.size(); ++index) {
            if (type.type == WEIR_ARRAY) {
                out.push_back(map_default(*type.item, items[index]));
            } else if (type.type == WEIR_STRUCT) {
                const auto& field = type.fields[index];
                auto member = map_default(*field.schema, items[index]);
                if (data::view(type.name) == union_struct && !member.is_null()) return member;
                out.set(valid_name(data::view(field.name)), std::move(member));
            } else {
                auto pair = json_tree::array();
                pair.push_back(map_default(*type.key, items[index]));
                pair.push_back(map_default(*type.item, items[++index]));
                if (is_list) {
                    out.push_back(std::move(pair));
                } else {
                    out.set(pair.items()[0].string(), pair.items()[1]);
                }
            }
        }
        return out;
    }

    mapping_options options_;
    std::vector<defined_record> records_;
    std::size_t unnamed_count_ = 0;
    std::size_t depth_ = 0;
    std::string error_;
};

}  // namespace

std::expected<schema, std::string> from_connect(const data::schema& type,
                                                const mapping_options& options) {
    connect_mapper mapper(options);
    const auto tree = mapper.map(&type);
    if (!mapper.error().empty()) return std::unexpected(mapper.error());
    return parse(tree.dump());
}

}  // namespace weir::connect::avro
