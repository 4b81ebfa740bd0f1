#include "connect/avro/default_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace weir::connect::avro {
namespace {

class default_checker {
  public:
    explicit default_checker(const schema& parsed) : schema_(parsed) {}

    bool fits(const field& owner, std::size_t depth) {
        if (!owner.default_value) return false;
        // JSON has no such numbers. Java accepts the words, but not inside a union or an array.
        const auto word = owner.default_value->string();
        const auto type = schema_[owner.type].type;
        const bool is_real = type == kind::float32 || type == kind::float64;
        if (is_real && (word == "NaN" || word == "Infinity" || word == "-Infinity")) return true;
        return fits(owner.type, *owner.default_value, depth);
    }

    bool has_given_up() const { return steps_left_ < 0; }

  private:
    bool fits(node_index index, const base::json::value& value, std::size_t depth) {
        if (++depth > schema_depth_max) steps_left_ = 0;
        if (--steps_left_ < 0) return false;
        const auto& type = schema_[index];
        switch (type.type) {
            case kind::null:
                return value.is_null();
            case kind::boolean:
                return value.is_boolean();
            case kind::int32:
                return std::in_range<std::int32_t>(value.integer().value_or(INT64_MAX));
            case kind::int64:
                return value.integer().has_value();
            case kind::float32:
            case kind::float64:
                return value.is_number();
            case kind::record:
                return value.is_object() && fits_record(type, value, depth);
            case kind::array:
                for (const auto& item : value.items())
                    if (!fits(type.children[0], item, depth)) return false;
                return value.is_array();
            case kind::map:
                for (const auto& entry : value.members())
                    if (!fits(type.children[0], entry.content, depth)) return false;
                return value.is_object();
            case kind::union_of:
                return std::ranges::any_of(
                    type.children, [&](node_index branch) { return fits(branch, value, depth); });
            default:
                return value.is_string();
        }
    }

    bool fits_record(const node& type, const base::json::value& value, std::size_t depth) {
        return std::ranges::all_of(type.fields, [&](const field& each) {
            steps_left_ -= 1 + std::ssize(value.members());
            const auto* member = value.find(each.name);
            return member != nullptr ? fits(each.type, *member, depth) : fits(each, depth);
        });
    }

    const schema& schema_;
    // Without a limit, nested unions of records would take exponential time.
    std::int64_t steps_left_ = 10'000'000;
};

}  // namespace

std::expected<void, std::string> check_defaults(const schema& parsed) {
    default_checker checker(parsed);
    for (const auto& type : parsed.nodes) {
        if (type.is_imported) continue;
        for (const auto& each : type.fields) {
            if (!each.default_value || checker.fits(each, 0)) continue;
            const auto& expected = parsed[each.type];
            auto fault = fmt::format("is not of type {}", expected.label());
            if (expected.type == kind::union_of) fault = "fits no branch of the union";
            if (checker.has_given_up()) fault = "contains itself or is too complex";
            return std::unexpected(fmt::format("the default {:.80} {}, in field '{}' of {}",
                                               each.default_value->dump(), fault, each.name,
                                               type.name));
        }
    }
    return {};
}

}  // namespace weir::connect::avro
