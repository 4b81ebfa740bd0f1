#include "connect/worker/core/row_comparison.hpp"

#include <algorithm>

namespace weir::connect::worker::core {
namespace {

std::uint64_t hash_of(std::string_view text) {
    return std::hash<std::string_view>()(text);
}

std::uint64_t identity_of(const keyed_row& row) {
    return hash_of(row.topic) * 3 + hash_of(row.key);
}

std::uint64_t content_of(const keyed_row& row) {
    return row.value ? hash_of(*row.value) | 1 : 0;
}

}  // namespace

void row_comparison::add_input(std::string_view key, bool exists) {
    input_keys_[hash_of(key)] = exists;
}

void row_comparison::add_computed(const keyed_row& row, std::uint32_t origin) {
    auto& into = rows_[identity_of(row)];
    into.computed = content_of(row);
    into.origin = origin;
}

void row_comparison::add_published(const keyed_row& row, row_claim claim) {
    auto& into = rows_[identity_of(row)];
    into.published = content_of(row);
    into.key = hash_of(row.key);
    into.claim = claim;
}

void row_comparison::add_pending(const keyed_row& row) {
    if (const auto found = rows_.find(identity_of(row)); found != rows_.end())
        found->second.is_pending = true;
}

void row_comparison::remove_computed(std::uint32_t origin) {
    for (auto& [identity, each] : rows_) {
        if (each.origin == origin) each.computed = 0;
    }
}

bool row_comparison::is_surplus(const entry& row) const {
    if (row.is_pending || row.published == 0 || row.computed != 0) return false;
    if (row.claim != row_claim::if_input_has_key) return row.claim == row_claim::always;
    const auto found = input_keys_.find(row.key);
    return found != input_keys_.end() && found->second;
}

std::int64_t row_comparison::count_unknown_keys() const {
    return std::ranges::count_if(rows_, [this](const auto& each) {
        return is_surplus(each.second) && !input_keys_.contains(each.second.key);
    });
}

row_comparison::differences row_comparison::count() const {
    differences out;
    for (const auto& [identity, each] : rows_) {
        if (is_surplus(each)) ++out.surplus;
        if (each.is_pending || each.computed == 0 || each.computed == each.published) continue;
        ++(each.published == 0 ? out.missing : out.changed);
    }
    return out;
}

bool row_comparison::take_surplus(const keyed_row& row) {
    const auto found = rows_.find(identity_of(row));
    if (found == rows_.end() || !is_surplus(found->second)) return false;
    rows_.erase(found);
    return true;
}

}  // namespace weir::connect::worker::core
