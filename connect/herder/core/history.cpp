#include "connect/herder/core/history.hpp"

#include <algorithm>

namespace weir::connect::herder::core {
namespace {

constexpr std::ptrdiff_t unknown_rank = -1;

std::ptrdiff_t rank_of(const history& known, const edition& wanted) {
    auto rank = std::ssize(known.editions) - 1;
    while (rank > unknown_rank && !known.editions[rank].matches(wanted))
        --rank;
    return rank;
}

// Empty unless the checksum may be blind to a change of the data that is selected.
std::string_view selection_of(std::string_view fingerprint) {
    return fingerprint.substr(std::min(fingerprint.find('/'), fingerprint.size()));
}

// The checksum of SQL, masks, steps and lists of tables; empty if the fingerprint has none.
std::string_view rules_of(const edition& defined) {
    const std::string_view text = defined.fingerprint;
    return text.substr(std::min(text.find(':'), text.size()));
}

void drop_oldest(history& known) {
    if (known.editions.size() > editions_max) known.editions.erase(known.editions.begin());
}

history with_server_edit(history known, const server_edit& edit) {
    auto& edits = known.server_edits;
    std::erase_if(edits, [&](const server_edit& each) { return each.former == edit.next; });
    for (auto& each : edits) {
        if (each.next == edit.former) each.next = edit.next;
    }
    edits.push_back(edit);
    if (edits.size() > editions_max) edits.erase(edits.begin());
    return known;
}

history with_edition(history known, const file_entry& entry) {
    const auto own = edition_of(entry.component);
    // Files may have different components, so a name that a file never had is not removed.
    if (own.is_removal() && (!entry.previous || entry.previous->is_removal())) return known;
    if (known.editions.empty()) return with_newest(std::move(known), entry);

    const auto newest_rank = std::ssize(known.editions) - 1;
    const auto rank = rank_of(known, own);
    if (rank == newest_rank) return known;
    const auto previous_rank = entry.previous ? rank_of(known, *entry.previous) : unknown_rank;
    const bool is_known = rank != unknown_rank;
    // A member that goes back undoes an edit. Any other has an old file, or is catching up.
    if (is_known && rank >= previous_rank) return known;

    // The clocks of two machines are compared only where the history leaves a doubt. A start with
    // a known definition may be an undo, or the start of a restored machine.
    const bool is_certain = previous_rank == newest_rank && (entry.is_reload || !is_known);
    // An edit of an outdated file must not take a mask off.
    const bool keeps_former_rules = !own.is_removal() && entry.previous &&
                                    rules_of(own) == rules_of(*entry.previous) &&
                                    rules_of(own) != rules_of(known.editions.back());
    const bool may_unmask =
        (entry.lacks_a_mask || keeps_former_rules) && previous_rank != newest_rank;
    const bool keeps_former_server = !own.is_removal() && known.is_former(entry.previous_server) &&
                                     known.is_former(entry.component->server);
    const bool is_later = is_certain || (entry.modified_ms >= known.modified_ms && !may_unmask);
    if (is_later && !keeps_former_server) return with_newest(std::move(known), entry);
    if (!is_known) known.editions.insert(known.editions.end() - 1, own);
    drop_oldest(known);
    return known;
}

}  // namespace

bool edition::matches(const edition& other) const {
    if (fingerprint.empty() || other.fingerprint.empty()) return checksum == other.checksum;
    const auto own = selection_of(fingerprint);
    const auto theirs = selection_of(other.fingerprint);
    if (!own.empty() && !theirs.empty() && own != theirs) return false;
    return checksum == other.checksum || fingerprint == other.fingerprint;
}

bool history::is_former(const std::string& server) const {
    return std::ranges::count(server_edits, server, &server_edit::former) > 0;
}

bool history::is_newest(const definition& component) const {
    return !editions.empty() && editions.back().matches(edition_of(&component)) &&
           !is_former(component.server);
}

edition edition_of(const definition* component) {
    if (component == nullptr) return {};
    const auto& checksum = component->checksum;
    return {.checksum = checksum.empty() ? "-" : checksum, .fingerprint = component->fingerprint};
}

history with_newest(history known, const file_entry& entry) {
    const auto own = edition_of(entry.component);
    std::erase_if(known.editions, [&own](const edition& each) { return each.matches(own); });
    known.editions.push_back(own);
    drop_oldest(known);
    known.modified_ms = entry.modified_ms;
    known.kind = entry.component != nullptr ? entry.component->kind : "";
    known.was = entry.component != nullptr ? entry.component->was : "";
    return known;
}

history with_former_server(history known, const std::string& server) {
    const auto found = std::ranges::find(known.server_edits, server, &server_edit::former);
    if (found == known.server_edits.end()) return known;
    const server_edit undo{.former = found->next, .next = server};
    return with_server_edit(std::move(known), undo);
}

history with_entry(history known, const file_entry& entry) {
    const auto modified_ms = known.modified_ms;
    const bool was_removed = known.is_removed();
    known = with_edition(std::move(known), entry);
    if (entry.component == nullptr || known.editions.empty()) return known;
    if (!known.editions.back().matches(edition_of(entry.component))) return known;
    const auto& server = entry.component->server;
    if (was_removed) return with_former_server(std::move(known), server);
    const auto& previous = entry.previous_server;
    if (previous.empty() || previous == server || known.is_former(previous)) return known;
    // As with editions, a member that joins with a known address has an old file.
    const bool has_joined = !entry.previous;
    const bool is_old_file = !entry.is_reload && entry.modified_ms < modified_ms;
    if (known.is_former(server) ? is_old_file || has_joined : is_old_file && has_joined)
        return known;
    known.modified_ms = std::max(known.modified_ms, entry.modified_ms);
    return with_server_edit(std::move(known), {.former = previous, .next = server});
}

}  // namespace weir::connect::herder::core
