#include "connect/worker/core/field_history.hpp"

#include <algorithm>
#include <utility>

#include "base/crc32c.hpp"
#include "base/text/base64.hpp"
#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"

namespace weir::connect::worker::core {
namespace {

constexpr std::size_t hash_bytes = 3;
constexpr std::size_t hash_letters = base::base64_size(hash_bytes);
// Kafka limits the metadata of an offset to 4096 bytes by default.
constexpr std::size_t stored_bytes_max = 3600;
constexpr std::size_t table_letters_max = 12;  // its number and two separators
constexpr std::size_t table_bytes_min = table_letters_max + (2 * hash_letters);

std::uint32_t hash_of(std::string_view name) {
    return base::crc32c(base::as_bytes(name)) >> 8U;
}

// A sum ignores the order of the fields.
std::uint32_t checksum_of(std::span<const std::string_view> names) {
    std::uint32_t out = 0;
    for (const auto each : names)
        out += hash_of(each);
    return out;
}

std::string write_hashes(std::span<const std::uint32_t> hashes) {
    std::string bytes;
    for (const auto each : hashes) {
        for (const unsigned shift : {16U, 8U, 0U})
            bytes += static_cast<char>(each >> shift);
    }
    return base::to_base64(bytes);
}

std::vector<std::uint32_t> read_hashes(std::string_view text) {
    const auto bytes = base::from_base64(text).value_or("");
    std::vector<std::uint32_t> out(bytes.size() / hash_bytes);
    for (std::size_t at = 0; at < out.size() * hash_bytes; ++at)
        out[at / hash_bytes] = (out[at / hash_bytes] << 8U) | static_cast<std::uint8_t>(bytes[at]);
    return out;
}

}  // namespace

void field_history::merge(std::string_view stored) {
    const auto version = base::parse_number<std::int64_t>(stored.substr(0, stored.find(',')));
    if (version.value_or(0) <= version_) return;
    tables_.clear();
    for (const auto each : base::split(stored, ',')) {
        const auto colon = each.find(':');
        const auto table = base::parse_number<std::uint32_t>(each.substr(0, colon));
        if (table && colon != each.npos)
            tables_[*table].hashes = read_hashes(each.substr(colon + 1));
    }
    version_ = *version;
    stored_ = stored;
}

void field_history::clear() {
    tables_.clear();
    store();
}

void field_history::store() {
    stored_ = std::to_string(++version_);
    auto tables_left = tables_.size();
    for (const auto& [table, fields] : tables_) {
        // Each table gets a share, so that all keep their hidden fields.
        const auto rest = stored_bytes_max - stored_.size();
        if (rest < table_bytes_min) break;
        const auto share = std::max(rest / tables_left--, table_bytes_min);
        const auto room = (share - table_letters_max) / hash_letters;
        const auto kept = std::span(fields.hashes).first(std::min(room, fields.hashes.size()));
        stored_.append(",").append(std::to_string(table)).append(":").append(write_hashes(kept));
    }
}

bool field_history::is_known(std::string_view name, std::uint32_t table) const {
    const auto found = tables_.find(table);
    return found != tables_.end() && std::ranges::count(found->second.hashes, hash_of(name)) > 0;
}

bool field_history::has_other_fields(const row& next) const {
    const auto found = tables_.find(next.table);
    return found == tables_.end() || found->second.checksum != checksum_of(next.fields);
}

// A hidden field that arrives as another one leaves is taken to be its new name.
std::optional<field_history::rename> field_history::find_rename(
    const row& next, std::span<const std::string> hidden) const {
    rename out;
    std::size_t arrived_count = 0;
    for (const auto& each : hidden) {
        const bool is_present = std::ranges::count(next.fields, each) > 0;
        if (is_present && !is_known(each, next.table)) ++arrived_count;
        if (!is_present && is_known(each, next.table)) out.lost.push_back(each);
    }
    if (out.lost.size() <= arrived_count) return {};
    for (const auto each : next.fields) {
        if (!is_known(each, next.table) && std::ranges::count(hidden, each) == 0)
            out.added.emplace_back(each);
    }
    return out.added.empty() ? std::nullopt : std::optional(std::move(out));
}

std::optional<field_history::rename> field_history::add(const row& next,
                                                        std::span<const std::string> hidden) {
    const auto checksum = checksum_of(next.fields);
    auto& known = tables_[next.table];
    if (checksum == known.checksum) return {};
    if (auto found = find_rename(next, hidden)) return found;
    std::vector<std::uint32_t> hashes;
    for (const auto each : next.fields) {
        const bool is_hidden = std::ranges::count(hidden, each) > 0;
        hashes.insert(is_hidden ? hashes.begin() : hashes.end(), hash_of(each));
    }
    known.checksum = checksum;
    if (std::exchange(known.hashes, hashes) != hashes) store();
    return {};
}

}  // namespace weir::connect::worker::core
