#include "connectors/mysql/server/rival_watch.hpp"

#include <algorithm>

namespace weir::connectors::mysql {
namespace {

constexpr std::int64_t check_every_us = 5'000'000;
constexpr std::chrono::seconds rival_timeout{5};

// Any failure counts, except that the server is unreachable, busy, starting, stopping or offline.
bool is_refused_login(const error& failure) {
    constexpr unsigned passing_codes[] = {1040, 1047, 1053, 1927, 2002,
                                          2003, 2005, 2006, 2013, 3032};
    return std::ranges::count(passing_codes, failure.code) == 0;
}

// All nodes of a Galera cluster have the same rows, whatever their GTIDs.
bool is_in_same_cluster(const server_facts& known, const server_facts& other) {
    return other.is_galera() && other.replica.galera_view == known.replica.galera_view;
}

std::optional<rival> find_rival(const connection_settings& login, const server_address& host,
                                const server_facts& known) {
    const auto fingerprint = known.fingerprint;
    const auto opened = session::open(login, host, rival_timeout);
    // With an expired password, MariaDB accepts the login and refuses the queries.
    const auto refuses_writes = opened ? is_read_only(**opened) : pass(opened);
    if (!refuses_writes && is_refused_login(refuses_writes.error()))
        return rival{host.text(), pass(refuses_writes)};
    if (refuses_writes.value_or(true)) return std::nullopt;
    if (read_fingerprint(**opened).value_or(fingerprint) == fingerprint) return std::nullopt;
    auto facts = read_server_facts(**opened);
    if (!facts || is_in_same_cluster(known, *facts)) return std::nullopt;
    return rival{host.text(), std::move(*facts)};
}

std::vector<rival> find_rivals(const connection_settings& login, const server_facts& known) {
    std::vector<rival> out;
    for (const auto& each : login.hosts) {
        if (auto found = find_rival(login, each, known)) out.push_back(std::move(*found));
    }
    return out;
}

// A server that was reset or restored gives the GTIDs of its lost transactions to new ones.
bool repeats_gtids(const server_facts& other, const server_facts& known) {
    // A replica may have got transactions since `other` was read.
    if (known.replica.is_receiving) return false;
    // A server that was rebuilt as a replica has no GTIDs of its own, so it repeats none.
    if (other.is_mariadb) {
        const auto own = other.history.of_server(other.server_id);
        return !own.text().empty() && !own.contains(known.history.of_server(other.server_id));
    }
    const auto own = other.end.gtids.of_server(other.gtid_origin());
    return !own.empty() && !own.contains(known.end.gtids.of_server(other.gtid_origin()));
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
    if (is_in_same_cluster(*known, *other.facts)) return "";
    // Two servers with one id give the same GTIDs to different transactions. So do the halves of a
    // split Galera cluster.
    const bool are_comparable = known->has_gtids() && other.facts->can_see_binlog &&
                                known->gtid_origin() != other.facts->gtid_origin() &&
                                !repeats_gtids(*other.facts, *known);
    const bool has_all = are_comparable && known->has_transactions_of(*other.facts);
    // Without GTIDs, nothing shows whether a replica has transactions of its own.
    if (has_all || (!known->has_gtids() && other.facts->replica.is_receiving)) return "";
    return other.address + " is writable too, and may have transactions that the source's server " +
           address + " lacks; make all hosts but the primary read-only";
}

}  // namespace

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
            return fail(each.address + " leads to another server now", error_kind::temporary);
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
