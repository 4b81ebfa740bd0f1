// Confluent's Drop sets the key or the value to null. Its TombstoneHandler drops tombstones.
#include <array>

#include "base/text/ascii.hpp"
#include "transforms/smt/object_builder.hpp"
#include "transforms/smt/steps.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::array drop_side_options = {option{.name = "schema.behavior",
                                                 .initial = "nullify",
                                                 .valid = "nullify|retain|validate|force_optional",
                                                 .any_case = true}};
constexpr std::array tombstone_options = {
    option{.name = "behavior", .initial = "warn", .valid = "ignore|warn|fail", .any_case = true}};

class drop_side final : public sided_step {
  public:
    explicit drop_side(const making& from)
        : sided_step(from.on),
          builder_(from.schemas, from.warn),
          behavior_(base::lower(from.read(drop_side_options).text_or_empty("schema.behavior"))) {}

    outcome apply(data::record& change, data::arena&) override {
        const auto* schema = behavior_ == "nullify" ? nullptr : operand(change).schema;
        if (schema != nullptr && schema->optional == 0) {
            if (behavior_ == "validate")
                return refused({"the schema is not optional, and schema.behavior is validate"});
            if (behavior_ == "force_optional") schema = builder_.optional_without_default(schema);
        }
        operand(change) = data::make_null(schema);
        return true;
    }

  private:
    object_builder builder_;
    std::string behavior_;
};

class tombstone_handler final : public step {
  public:
    explicit tombstone_handler(const making& from)
        : behavior_(base::lower(from.read(tombstone_options).text_or_empty("behavior"))),
          dropped_(from.warn) {}

    outcome apply(data::record& change, data::arena&) override {
        if (!data::is_null(change.value)) return true;
        if (behavior_ == "fail")
            return refused({"the record is a tombstone, and behavior is fail"});
        if (behavior_ == "warn") dropped_.report({"dropped a tombstone"});
        return false;
    }

  private:
    std::string behavior_;
    step_warning dropped_;
};

}  // namespace

made_step make_drop(const making& from) {
    return std::make_unique<drop_side>(from);
}

made_step make_tombstone_handler(const making& from) {
    return std::make_unique<tombstone_handler>(from);
}

}  // namespace weir::transforms::smt
