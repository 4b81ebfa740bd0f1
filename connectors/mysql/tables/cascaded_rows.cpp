#include "connectors/mysql/tables/cascaded_rows.hpp"

#include <utility>

#include "connectors/mysql/model/bytes.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::size_t successor_bytes = 128;  // besides its texts

std::string packed_row(std::uint32_t table, cascaded_rows::row values) {
    std::string out;
    append_little(out, table, 4);
    for (const auto& each : values) {
        append_little(out, std::to_underlying(each.is), 1);
        append_little(out, each.data.size(), 4);
        out += each.data;
    }
    return out;
}

}  // namespace

cascaded_rows::correction cascaded_rows::follow(const change& logged) {
    const auto table = logged.table;
    const bool is_delete = logged.after.empty();
    correction out = {.before = logged.before};
    if (is_delete && logged.has_key) {
        out.before = remove(table, logged.before);
        out.is_repeated = out.before.empty();
    } else {
        // An update has outdated new values too. Without a key, the earlier change may be that of
        // an equal row.
        out.is_doubtful = !logged.before.empty() && erase(table, logged.before) > 0;
        if (is_delete && logged.is_parent) remove(table, logged.before);
        if (logged.changes_foreign_key)
            add(table, logged.before, logged.after);
        else if (!is_delete)
            erase(table, logged.after);
    }
    if (is_delete && overflowed_.erase(table) > 0) out.is_doubtful = true;
    return out;
}

void cascaded_rows::make_room() {
    if (bytes_ <= bytes_max_) return;
    overflowed_.merge(std::exchange(updated_, {}));
    successors_.clear();
    bytes_ = 0;
}

void cascaded_rows::link(std::string former, std::string next) {
    bytes_ += successor_bytes + former.size() + next.size();
    successors_.insert_or_assign(std::move(former), std::move(next));
}

void cascaded_rows::add(std::uint32_t table, row before, row after) {
    make_room();
    auto former = packed_row(table, before);
    auto next = packed_row(table, after);
    // No chain may lead back to its beginning.
    successors_.erase(next);
    if (former == next) return;
    updated_.insert(table);
    link(std::move(former), std::move(next));
}

cascaded_rows::row cascaded_rows::remove(std::uint32_t table, row logged) {
    make_room();
    const auto out = latest(table, logged);
    if (!out.empty()) link(packed_row(table, out), "");
    return out;
}

std::size_t cascaded_rows::erase(std::uint32_t table, row values) {
    return successors_.empty() ? 0 : successors_.erase(packed_row(table, values));
}

cascaded_rows::row cascaded_rows::latest(std::uint32_t table, row logged) {
    if (successors_.empty()) return logged;
    const std::string* last = nullptr;
    for (auto found = successors_.find(packed_row(table, logged)); found != successors_.end();
         found = successors_.find(*last))
        last = &found->second;
    if (last == nullptr) return logged;
    cells_.clear();
    byte_reader from(std::string_view(*last).substr(last->empty() ? 0 : 4));
    while (!from.at_end()) {
        const auto kind = static_cast<cdc::cell::kind>(from.little(1));
        cells_.push_back({kind, from.take(from.little(4))});
    }
    return cells_;
}

void cascaded_rows::clear() {
    if (bytes_ > 0 || !overflowed_.empty()) *this = cascaded_rows(bytes_max_);
}

}  // namespace weir::connectors::mysql
