// Confluent's ExtractTopic: takes the topic from the key, the value, one of their fields or a
// header.
#include <array>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "transforms/smt/change_event.hpp"
#include "transforms/smt/steps.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::array extract_topic_options = {
    option{.name = "field"},
    option{.name = "field.format",
           .initial = "JSON_PATH",
           .valid = "JSON_PATH|PLAIN",
           .any_case = true},
    option{.name = "skip.missing.or.null", .type = option_type::boolean, .initial = "false"}};

class extract_topic final : public sided_step {
  public:
    extract_topic(const making& from, const settings& given, bool reads_header)
        : sided_step(from.on),
          field_(given.text_or_empty("field")),
          reads_header_(reads_header),
          skips_missing_(given.boolean("skip.missing.or.null")) {
        if (field_.empty() && reads_header) from.refuse("field", "is required: the header's name");
        if (field_.empty() || reads_header) return;
        if (!field_.starts_with('$') ||
            base::lower(given.text_or_empty("field.format")) == "plain") {
            path_.assign(1, field_);
        } else if (field_.starts_with("$.") && field_.find_first_of("[*") == field_.npos) {
            path_ = base::split(std::string_view(field_).substr(2), '.');
        } else {
            from.refuse("field", "must be a name or a path of names, such as $.order.kind");
        }
    }

    outcome apply(data::record& change, data::arena&) override {
        const auto whole = without_json_schema(operand(change));
        const auto* found = reads_header_ ? find_header(change, field_) : &whole;
        for (const auto name : path_) {
            if (found != nullptr) found = data::find_field(*found, name);
        }
        if (found == nullptr || data::is_null(*found)) {
            if (skips_missing_) return true;
            return refused(
                {"the topic's name is missing or null; set skip.missing.or.null to leave such "
                 "records in their topic"});
        }
        if ((found->kind != WEIR_STRING && found->kind != WEIR_BYTES) || found->count == 0)
            return refused({"the topic's name must be a string that is not empty"});
        change.topic = data::text_of(data::text(*found));
        return true;
    }

  private:
    std::string field_;
    std::vector<std::string_view> path_;  // views field_
    bool reads_header_;
    bool skips_missing_;
};

}  // namespace

made_step make_extract_topic(const making& from) {
    return std::make_unique<extract_topic>(from, from.read(extract_topic_options), false);
}

made_step make_header_topic(const making& from) {
    return std::make_unique<extract_topic>(from, from.read(extract_topic_options), true);
}

}  // namespace weir::transforms::smt
