#include "connectors/postgres/sink/plan_draft.hpp"

#include <algorithm>

namespace weir::connectors::postgres {

plan_draft::plan_draft(const evolution_input& input)
    : in_(input),
      is_partition_(input.table != nullptr && !input.table->root.empty()),
      alter_("ALTER TABLE " + (is_partition_ ? input.table->root : input.name.quoted()) + " "),
      is_exact_(input.before != nullptr && input.before->is_exact && input.now.is_exact) {
    if (input.table != nullptr) columns_ = input.table->columns;
    out_.later = input.later;
}

target_column* plan_draft::stored(std::string_view name) {
    const auto found = std::ranges::find(columns_, name, &target_column::name);
    return found == columns_.end() ? nullptr : &*found;
}

std::string plan_draft::owner_of(std::string_view column) {
    const auto& owner = stored(column)->owner;
    return owner.empty() ? in_.name.quoted() : owner;
}

bool plan_draft::is_shared(std::string_view column) {
    return !stored(column)->owner.empty() || in_.table->has_children;
}

const outline_column* plan_draft::counterpart(const outline_column& column,
                                              const table_outline* other) const {
    if (other == nullptr) return nullptr;
    const auto* named = other->find(column.name);
    // With the exact format, a column that is dropped and added again is a new column.
    if (is_exact_ && named != nullptr && named->is_absent) named = nullptr;
    if (!is_exact_ || in_.before->id != in_.now.id) return named;
    if (column.number == 0) {
        // Another column may have taken the name.
        const auto& own = (other == in_.before ? in_.now : *in_.before).columns;
        const bool is_taken = named != nullptr && named->number != 0 &&
                              std::ranges::count(own, named->number, &outline_column::number) > 0;
        return is_taken ? nullptr : named;
    }
    const auto found = std::ranges::find(other->columns, column.number, &outline_column::number);
    if (found != other->columns.end()) return &*found;
    return named != nullptr && named->number == 0 ? named : nullptr;
}

void plan_draft::note_change(const std::string& from, const std::string& to) {
    if (is_shared(from)) out_.shared_changes.push_back({owner_of(from), from, to});
}

void plan_draft::add_column_like(target_column model, const std::string& name) {
    model.name = name;
    model.number = 0;
    if (!is_partition_) model.owner.clear();
    add(alter_ + "ADD COLUMN " + quote(name) + " " + model.declared_type);
    columns_.push_back(std::move(model));
}

void plan_draft::drop_column(const std::string& name) {
    add(alter_for(name) + "DROP COLUMN " + quote(name));
    stored(name)->name.clear();
}

void plan_draft::allow_null(const std::string& name) {
    auto* existing = stored(name);
    if (existing == nullptr || !existing->is_required || !existing->sequence.empty()) return;
    add(alter_for(name) + "ALTER COLUMN " + quote(name) + " DROP NOT NULL");
    existing->is_required = false;
}

}  // namespace weir::connectors::postgres
