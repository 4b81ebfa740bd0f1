#include "connectors/postgres/source/snapshot/window.hpp"

#include <algorithm>
#include <iterator>

#include "base/text/numbers.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::size_t running_max = 1 << 20;

bool take(std::string_view& from, char one) {
    if (from.empty() || from.front() != one) return false;
    from.remove_prefix(1);
    return true;
}

}  // namespace

std::optional<visible_transactions> visible_transactions::from_text(std::string_view text) {
    visible_transactions out;
    const auto lowest = base::take_number<std::uint64_t>(text);
    if (!lowest || !take(text, ':')) return std::nullopt;
    const auto next = base::take_number<std::uint64_t>(text);
    if (!next || !take(text, ':')) return std::nullopt;
    out.lowest_running = *lowest;
    out.next = *next;
    while (!text.empty()) {
        if (!out.running.empty() && !take(text, ',')) return std::nullopt;
        const auto each = base::take_number<std::uint64_t>(text);
        if (!each || out.running.size() >= running_max) return std::nullopt;
        out.running.push_back(*each);
    }
    std::ranges::sort(out.running);
    return out;
}

bool visible_transactions::sees(std::uint32_t transaction_id) const {
    // The epoch that brings it nearest to `next`.
    const auto apart = static_cast<std::int32_t>(transaction_id - static_cast<std::uint32_t>(next));
    if (apart >= 0) return false;
    const auto whole = next - static_cast<std::uint64_t>(-static_cast<std::int64_t>(apart));
    if (whole < lowest_running) return true;
    return !std::ranges::binary_search(running, whole);
}

std::optional<std::string> key_bytes(std::span<const cell> row,
                                     std::span<const std::size_t> key_columns) {
    std::string out;
    for (const auto index : key_columns) {
        if (index >= row.size() || row[index].is == cell::kind::unchanged) return std::nullopt;
        const auto& each = row[index];
        const auto size = each.is == cell::kind::null
                              ? ~std::uint32_t{0}
                              : static_cast<std::uint32_t>(each.data.size());
        for (int shift = 0; shift < 32; shift += 8)
            out += static_cast<char>(size >> shift & 0xff);
        out += each.data;
    }
    return out;
}

bool omits_values(const row_change& change) {
    for (std::size_t index = 0; index < change.after.size(); ++index) {
        if (change.after[index].is != cell::kind::unchanged) continue;
        if (index >= change.before.size() || change.before[index].is != cell::kind::text)
            return true;
    }
    return false;
}

bool partial_row::apply_to(const relation& table, std::span<cell> cells) const {
    if (of == nullptr) return false;
    for (std::size_t index = 0; index < cells.size(); ++index) {
        const auto& wanted = table.columns[index];
        const auto found = std::ranges::find(of->columns, wanted.name, &column::name);
        if (found == of->columns.end() || found->type != wanted.type) return false;
        const auto& latest = values[static_cast<std::size_t>(found - of->columns.begin())];
        if (latest.is != cell::kind::unchanged) cells[index] = {latest.is, latest.data};
    }
    return true;
}

void change_window::change_partly(std::string key, std::uint32_t transaction_id,
                                  const row_change& update) {
    const auto [place, is_first] = partial_.try_emplace(std::move(key));
    auto& [latest_id, row] = place->second;
    latest_id = transaction_id;
    if (is_first) row = {update.of, std::vector<partial_row::value>(update.after.size())};
    if (row.of != update.of) {
        row = {};
        return;
    }
    for (std::size_t index = 0; index < update.after.size(); ++index) {
        const auto& each = update.after[index];
        if (each.is != cell::kind::unchanged) row.values[index] = {each.is, std::string(each.data)};
    }
}

const partial_row* change_window::updates_of(const std::string& key,
                                             const visible_transactions& chunk) const {
    const auto found = partial_.find(key);
    if (found == partial_.end() || chunk.sees(found->second.transaction_id)) return nullptr;
    return &found->second.row;
}

void change_window::change(std::string key, std::uint32_t transaction_id) {
    partial_.erase(key);
    auto& ids = changed_[std::move(key)];
    if (ids.empty() || ids.back() != transaction_id) ids.push_back(transaction_id);
}

void change_window::truncate(std::uint32_t transaction_id) {
    truncated_.push_back(transaction_id);
    partial_.clear();
}

bool change_window::is_newer(const std::string& key, const visible_transactions& chunk) const {
    const auto is_unseen = [&](std::uint32_t id) { return !chunk.sees(id); };
    if (std::ranges::any_of(truncated_, is_unseen)) return true;
    const auto found = changed_.find(key);
    return found != changed_.end() && std::ranges::any_of(found->second, is_unseen);
}

void change_window::forget(const visible_transactions& chunk) {
    const auto is_seen = [&](std::uint32_t id) { return chunk.sees(id); };
    std::erase_if(truncated_, is_seen);
    std::erase_if(partial_, [&](const auto& each) { return is_seen(each.second.transaction_id); });
    for (auto each = changed_.begin(); each != changed_.end();) {
        std::erase_if(each->second, is_seen);
        each = each->second.empty() ? changed_.erase(each) : std::next(each);
    }
}

void change_window::clear() {
    changed_.clear();
    partial_.clear();
    truncated_.clear();
}

}  // namespace weir::connectors::postgres
