#include "connect/worker/core/field_history.hpp"

#include <algorithm>

#include "base/crc32c.hpp"
#include "base/text/base64.hpp"
#include "base/text/numbers.hpp"

namespace weir::connect::worker::core {
namespace {

constexpr std::size_t hash_bytes = 3;
// Kafka limits the metadata of an offset to 4096 bytes by default.
constexpr std::size_t stored_fields_max = 900;

std::uint32_t hash_of(std::string_view name, std::uint32_t table) {
    return base::crc32c(base::as_bytes(name), table) >> 8U;
}

}  // namespace

void field_history::merge(std::string_view stored) {
    const auto colon = stored.find(':');
    const auto version = base::parse_number<std::int64_t>(stored.substr(0, colon)).value_or(0);
    const auto bytes = base::from_base64(stored.substr(colon + 1));
    if (version <= version_ || colon == stored.npos || !bytes) return;
    fields_.clear();
    for (std::size_t at = 0; at + hash_bytes <= bytes->size(); at += hash_bytes) {
        std::uint32_t hash = 0;
        for (const char each : bytes->substr(at, hash_bytes))
            hash = (hash << 8U) | static_cast<std::uint8_t>(each);
        fields_[hash] = false;
    }
    last_row_.reset();
    version_ = version;
    stored_ = stored;
}

void field_history::clear() {
    fields_.clear();
    last_row_.reset();
    store();
}

void field_history::store() {
    std::string bytes;
    for (const bool wants_hidden : {true, false}) {
        for (const auto& [hash, is_hidden] : fields_) {
            if (is_hidden != wants_hidden || bytes.size() == stored_fields_max * hash_bytes)
                continue;
            for (const unsigned shift : {16U, 8U, 0U})
                bytes += static_cast<char>(hash >> shift);
        }
    }
    stored_ = std::to_string(++version_) + ':' + base::to_base64(bytes);
}

// A hidden field that arrives as another one leaves is taken to be its new name.
std::optional<field_history::rename> field_history::find_rename(
    const row& next, std::span<const std::string> hidden) const {
    const auto is_known = [&](std::string_view name) {
        return fields_.contains(hash_of(name, next.table));
    };
    rename out;
    std::size_t arrived_count = 0;
    for (const auto& each : hidden) {
        const bool is_present = std::ranges::count(next.fields, each) > 0;
        if (is_present && !is_known(each)) ++arrived_count;
        if (!is_present && is_known(each)) out.lost.push_back(each);
    }
    if (out.lost.size() <= arrived_count) return {};
    for (const auto each : next.fields) {
        if (!is_known(each) && std::ranges::count(hidden, each) == 0) out.added.emplace_back(each);
    }
    return out.added.empty() ? std::nullopt : std::optional(std::move(out));
}

bool field_history::has_new_field(const row& next) const {
    return std::ranges::any_of(
        next.fields, [&](auto each) { return !fields_.contains(hash_of(each, next.table)); });
}

std::optional<field_history::rename> field_history::add(const row& next,
                                                        std::span<const std::string> hidden) {
    auto checksum = next.table;
    for (const auto each : next.fields)
        checksum = base::crc32c(base::as_bytes(each), checksum + 1);
    if (checksum == last_row_) return {};
    if (auto found = find_rename(next, hidden)) return found;
    last_row_ = checksum;
    bool has_changed = false;
    for (const auto each : next.fields)
        has_changed |= fields_.try_emplace(hash_of(each, next.table)).second;
    for (const auto& each : hidden) {
        const auto hash = hash_of(each, next.table);
        if (std::ranges::count(next.fields, each) > 0) {
            fields_[hash] = true;
        } else {
            has_changed |= fields_.erase(hash) > 0;
        }
    }
    if (has_changed) store();
    return {};
}

}  // namespace weir::connect::worker::core
