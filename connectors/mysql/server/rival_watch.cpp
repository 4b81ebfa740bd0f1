#include "connectors/mysql/server/rival_watch.hpp"

#include <algorithm>

namespace weir::connectors::mysql {
namespace {

constexpr std::int64_t check_every_us = 5'000'000;
constexpr std::chrono::seconds rival_timeout{5};

// The server is up, but denies the user, its host or the database, or has locked the account.
bool is_refused_login(const error& failure) {
    constexpr unsigned codes[] = {1044, 1045, 1130, 1698, 3118, 4151};
    return std::ranges::count(codes, failure.code) > 0;
}

std::optional<rival> find_rival(const connection_settings& login, const server_address& host,
                                const server_facts& known) {
    const auto fingerprint = known.fingerprint;
    const auto opened = session::open(login, host, rival_timeout);
    if (!opened && is_refused_login(opened.error())) return rival{host.text(), pass(opened)};
    if (!opened || is_read_only(**opened).value_or(true)) return std::nullopt;
    if (read_fingerprint(**opened).value_or(fingerprint) == fingerprint) return std::nullopt;
    auto facts = read_server_facts(**opened);
    if (!facts) return std::nullopt;
    // All nodes of a Galera cluster have the same rows, whatever their GTIDs.
    if (facts->is_galera() && facts->replica.galera_view == known.replica.galera_view)
        return std::nullopt;
    return rival{host.text(), std::move(*facts)};
}

std::vector<rival> find_rivals(const connection_settings& login, const server_facts& known) {
    std::vector<rival> out;
    for (const auto& each : login.hosts) {
        if (auto found = find_rival(login, each, known)) out.push_back(std::move(*found));
    }
    return out;
}

// Empty if `current` has all transactions of the rival.
result<std::string> conflict_of(const rival& other, session& current) {
    const auto address = current.address().text();
    if (!other.facts && other.address == address)
        return "the source is still connected, but cannot log in again, or see whether " + address +
               " leads to another server now: " + other.facts.error().text;
    if (!other.facts)
        return "cannot see whether " + other.address + " has taken over from " + address + ": " +
               other.facts.error().text;
    const auto known = read_server_facts(current);
    if (!known) return pass(known);
    // Two servers with one id give the same GTIDs to different transactions.
    const bool are_comparable = known->has_gtids() && other.facts->can_see_binlog &&
                                known->identity() != other.facts->identity();
    const bool has_all = are_comparable && known->has_transactions_of(*other.facts);
    // Without GTIDs, nothing shows whether a replica has transactions of its own.
    if (has_all || (!known->has_gtids() && other.facts->replica.is_receiving)) return "";
    return other.address + " is writable too, and may have transactions that the source's server " +
           address + " lacks; make all hosts but the primary read-only";
}

std::unexpected<error> has_moved(const std::string& address) {
    return fail(address + " leads to another server now", error_kind::temporary);
}

}  // namespace

result<> check_host(const connection_settings& login, const session& current,
                    const server_facts& known) {
    const auto other = find_rival(login, current.address(), known);
    return other && other->facts ? has_moved(other->address) : result<>();
}

result<> refuse_rivals(const connection_settings& login, session& current) {
    const auto known = read_server_facts(current);
    if (!known) return pass(known);
    for (const auto& each : find_rivals(login, *known)) {
        const auto conflict = conflict_of(each, current);
        if (!conflict) return pass(conflict);
        if (!conflict->empty()) return fail(*conflict);
    }
    return {};
}

result<std::string> rival_watch::check(const connection_settings& login, session& current,
                                       const server_facts& known, std::int64_t now_us) {
    if (now_us - checked_us_ < check_every_us) return problem_;
    checked_us_ = now_us;
    problem_.clear();
    // The rivals were read an interval ago, so a server that replicates them has had time.
    for (const auto& each : rivals_) {
        // The source has failed over to it.
        if (each.facts && each.facts->fingerprint == known.fingerprint) continue;
        if (each.facts && each.address == current.address().text()) {
            rivals_.clear();
            return has_moved(current.address().text());
        }
        auto conflict = conflict_of(each, current);
        if (!conflict) return conflict;
        if (!conflict->empty()) problem_ = std::move(*conflict);
    }
    if (search_.valid()) {
        if (search_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return problem_;
        rivals_ = search_.get();
    }
    search_ = std::async(std::launch::async, find_rivals, login, known);
    return problem_;
}

}  // namespace weir::connectors::mysql
