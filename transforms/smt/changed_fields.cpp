// Debezium's ExtractChangedRecordState: lists the changed and the unchanged columns in headers.
#include <array>
#include <cmath>

#include "transforms/smt/change_event.hpp"
#include "transforms/smt/steps.hpp"

namespace weir::transforms::smt {
namespace {

constexpr std::array changed_fields_options = {option{.name = "header.changed.name"},
                                               option{.name = "header.unchanged.name"}};

bool is_column_unchanged(const change_event& event, std::size_t index) {
    const auto name = name_at(event.after, index);
    const bool is_aligned = index < event.before.count && name_at(event.before, index) == name;
    auto before = is_aligned ? member_at(event.before, index) : member_of(event.before, name);
    if (!before) return false;
    const auto after = member_at(event.after, index);
    before->schema = nullptr;  // it may be optional only in the old row
    const bool is_real = after.kind == WEIR_FLOAT32 || after.kind == WEIR_FLOAT64;
    if (is_real && before->kind == after.kind && std::isnan(after.of.real))
        return std::isnan(before->of.real);
    return data::equal(*before, after);
}

class changed_fields final : public step {
  public:
    changed_fields(const making& from, const settings& given)
        : no_event_(from.warn), no_before_(from.warn) {
        for (std::size_t index = 0; index < lists_.size(); ++index) {
            const auto name = given.text_or_empty(changed_fields_options[index].name);
            if (name.empty()) continue;
            lists_[index] = from.schemas.keep({.type = WEIR_ARRAY,
                                               .optional = true,
                                               .name = name,
                                               .item = from.schemas.plain(WEIR_STRING, true)});
        }
        if (lists_[0] == nullptr && lists_[1] == nullptr)
            from.refuse("header.changed.name", "is required unless header.unchanged.name is set");
    }

    outcome apply(data::record& change, data::arena& memory) override {
        const auto event = event_in(change.value);
        if (!event) {
            report_no_event(change, no_event_);
            return true;
        }
        const bool has_both = !data::is_null(event->before) && !data::is_null(event->after);
        if (event->op == 'u' && !has_both)
            no_before_.report({"an update of ", data::view(change.topic),
                               " has no old row to compare; set REPLICA IDENTITY FULL"});
        for (const bool lists_unchanged : {false, true}) {
            const auto* list = lists_[lists_unchanged ? 1 : 0];
            if (list == nullptr) continue;
            const auto names = memory.take_array<data::value>(has_both ? event->after.count : 0);
            std::size_t count = 0;
            for (std::size_t index = 0; index < names.size(); ++index) {
                if (is_column_unchanged(*event, index) == lists_unchanged)
                    names[count++] = data::make_string(name_at(event->after, index), list->item);
            }
            add_header(change, data::view(list->name), data::make_array(names.first(count), list),
                       memory);
        }
        return true;
    }

  private:
    std::array<const data::schema*, 2> lists_ = {};  // named after their headers
    step_warning no_event_;
    step_warning no_before_;
};

}  // namespace

made_step make_changed_fields(const making& from) {
    return std::make_unique<changed_fields>(from, from.read(changed_fields_options));
}

}  // namespace weir::transforms::smt
