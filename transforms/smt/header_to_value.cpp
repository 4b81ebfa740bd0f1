// Debezium's HeaderToValue: moves or copies headers to fields of the value.
#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"
#include "transforms/smt/change_event.hpp"
#include "transforms/smt/literal.hpp"
#include "transforms/smt/object_builder.hpp"
#include "transforms/smt/steps.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::array header_to_value_options = {
    option{.name = "headers", .type = option_type::list, .required = true, .filled = true},
    option{.name = "fields", .type = option_type::list, .required = true, .filled = true},
    option{.name = "operation", .required = true, .valid = "move|copy", .any_case = true}};

class header_to_value final : public step {
  public:
    header_to_value(const making& from, const settings& given)
        : schemas_(from.schemas),
          builder_(from.schemas, from.warn),
          headers_(given.list("headers")),
          fields_(given.list("fields")),
          moves_(base::lower(given.text_or_empty("operation")) == "move") {
        if (headers_.size() != fields_.size())
            from.refuse("fields", "must have as many items as headers");
        for (const auto& each : fields_) {
            if (std::ranges::count(each, '.') > 16)
                from.refuse("fields", "a path may have at most 16 dots");
        }
    }

    outcome apply(data::record& change, data::arena& memory) override {
        if (data::is_null(change.value)) return true;
        change.value = without_json_schema(change.value);
        const auto kept = memory.take_array<data::header>(change.header_count);
        std::uint32_t count = 0;
        const auto is_placed = memory.take_array<bool>(headers_.size());
        std::ranges::fill(is_placed, false);
        for (const auto& each : std::span(change.headers, change.header_count)) {
            const auto found = std::ranges::find(headers_, data::view(each.key));
            if (found == headers_.end() || !moves_) kept[count++] = each;
            const auto index = static_cast<std::size_t>(found - headers_.begin());
            if (found == headers_.end() || std::exchange(is_placed[index], true)) continue;
            const auto value = typed(*find_header(change, *found), memory);
            if (auto done = put(change.value, fields_[index], value, memory); !done) return done;
        }
        change.headers = kept.data();
        change.header_count = count;
        return true;
    }

  private:
    // A sink reads headers as text. Connect's default header converter infers their types.
    data::value typed(data::value header, data::arena& memory) {
        constexpr std::size_t inferred_schemas_max = 100'000;
        if (header.schema != nullptr) return header;
        const bool has_bytes = header.kind == WEIR_STRING || header.kind == WEIR_BYTES;
        if (has_bytes && base::is_utf8(data::text(header))) {
            header.kind = WEIR_STRING;
            if (schemas_.count() < inferred_schemas_max) {
                const auto parsed = parse_literal(data::text(header), memory, schemas_);
                if (parsed.schema != nullptr) return parsed;
            }
        }
        if (has_bytes || data::is_null(header))
            header.schema =
                schemas_.plain(header.kind == WEIR_BYTES ? WEIR_BYTES : WEIR_STRING, true);
        return header;
    }

    outcome put(data::value& object, std::string_view path, data::value value,
                data::arena& memory) {
        if (!is_object(object))
            return refused({"cannot add the field ", path, " to a value without fields"});
        const auto dot = path.find('.');
        const auto name = path.substr(0, dot);
        const auto existing = member_of(object, name);
        if (dot != path.npos) {
            if (existing && data::is_null(*existing)) return true;  // `after` of a delete
            auto inner =
                existing ? *existing : data::make_struct({}, schemas_.plain(WEIR_STRUCT, true));
            if (auto done = put(inner, path.substr(dot + 1), value, memory); !done) return done;
            value = inner;
        }
        builder_.begin({.is_typed = object.kind == WEIR_STRUCT,
                        .like = object.schema,
                        .is_optional = is_added_parent(object)});
        for (std::size_t index = 0; index < object.count; ++index) {
            const auto each = name_at(object, index);
            builder_.add(each, each == name ? value : member_at(object, index));
        }
        if (!existing) builder_.add(name, value);
        return builder_.finish(object, memory);
    }

    // Debezium makes the structs that it changes required, and those that it creates optional.
    static bool is_added_parent(const data::value& object) {
        return object.schema != nullptr && object.schema->optional != 0 &&
               object.schema->name.size == 0;
    }

    data::schema_store& schemas_;
    object_builder builder_;
    std::vector<std::string> headers_;
    std::vector<std::string> fields_;
    bool moves_;
};

}  // namespace

made_step make_header_to_value(const making& from) {
    return std::make_unique<header_to_value>(from, from.read(header_to_value_options));
}

}  // namespace weir::transforms::smt
