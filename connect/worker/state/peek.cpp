#include "connect/worker/state/peek.hpp"

#include <algorithm>
#include <utility>

#include "base/format_version.hpp"

namespace weir::connect::state {
namespace {

using cell_map = std::map<std::string, std::optional<std::string>>;

// The pieces of a long value follow each other in the order of their keys.
std::string whole_value(const cell_map& cells, const std::string& cell_key, std::string head) {
    if (head.size() <= piece_bytes) return head;
    head.resize(piece_bytes);
    const auto prefix = piece_tag + id_of(cell_key);
    for (auto piece = cells.lower_bound(prefix);
         piece != cells.end() && piece->first.starts_with(prefix); ++piece)
        head += piece->second.value_or("");
    return head;
}

}  // namespace

store_result<peeked_state> peek_entries(changelog_reader& changelog, const std::string& topic,
                                        const peek_request& wanted) {
    std::vector<std::string> prefixes;
    for (const auto each : wanted.keys) {
        prefixes.push_back(root_tag + std::string(each));
        prefixes.push_back(piece_tag + id_of(prefixes.back()));
    }
    cell_map committed;
    cell_map pending;
    commit_record last;
    const auto take = [&](std::int64_t, std::string_view key, optional_bytes value) {
        if (key == commit_key) {
            last = read_commit(value.value_or("")).value_or(last);
            pending.merge(committed);
            committed = std::exchange(pending, {});
        } else if (std::ranges::any_of(prefixes,
                                       [&](const auto& each) { return key.starts_with(each); })) {
            pending[std::string(key)] = value;
        }
        return last.version == format_version;
    };
    auto range = changelog.range();
    if (range) range->begin = std::max(range->begin, range->end - wanted.offsets_max);
    const auto done = range ? changelog.read(*range, take) : std::unexpected(range.error());
    if (!done) return std::unexpected(done.error());
    if (last.version != format_version) {
        return std::unexpected(store_failure{
            store_errc::refused, base::unknown_format(topic, last.version, format_version)});
    }
    peeked_state out{.entries = {}, .usage = std::move(last.usage)};
    for (const auto each : wanted.keys) {
        const auto cell_key = root_tag + std::string(each);
        if (const auto head = committed[cell_key])
            out.entries.emplace(each, whole_value(committed, cell_key, *head));
    }
    return out;
}

}  // namespace weir::connect::state
