#include "connectors/mysql/server/rival_watch.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::int64_t check_every_us = 5'000'000;
constexpr std::chrono::seconds rival_timeout{5};

std::vector<rival> find_rivals(const connection_settings& login, const std::string& identity) {
    std::vector<rival> out;
    for (const auto& each : login.hosts) {
        const auto opened = session::open(login, each, rival_timeout);
        if (!opened || check_identity(**opened, identity) || is_read_only(**opened).value_or(true))
            continue;
        auto facts = read_server_facts(**opened);
        // All nodes of a Galera cluster have the same rows, whatever their GTIDs.
        if (facts && !facts->replica.is_receiving && !facts->is_galera())
            out.push_back({each.text(), std::move(*facts)});
    }
    return out;
}

// Empty if the server has all transactions of the rival.
std::string conflict_of(const rival& other, const server_facts& known, const std::string& address) {
    if (known.has_gtids() && known.has_transactions_of(other.facts)) return {};
    return other.address + " is writable too, and may have transactions that the source's server " +
           address + " lacks; make the former primary read-only";
}

}  // namespace

result<> refuse_rivals(const connection_settings& login, session& current) {
    auto known = read_server_facts(current);
    if (!known) return pass(known);
    for (const auto& each : find_rivals(login, known->identity())) {
        known = read_server_facts(current);
        if (!known) return pass(known);
        const auto conflict = conflict_of(each, *known, current.address().text());
        if (!conflict.empty()) return fail(conflict);
    }
    return {};
}

result<std::string> rival_watch::check(const connection_settings& login, session& current,
                                       const std::string& identity, std::int64_t now_us) {
    if (now_us - checked_us_ < check_every_us) return problem_;
    checked_us_ = now_us;
    problem_.clear();
    const auto address = current.address().text();
    // The rivals were read an interval ago, so a server that replicates them has had time.
    for (const auto& each : rivals_) {
        if (each.facts.identity() == identity) continue;  // the source has failed over to it
        if (each.address == address) {
            rivals_.clear();
            return fail(address + " leads to another server now", error_kind::temporary);
        }
        const auto known = read_server_facts(current);
        if (!known) return pass(known);
        if (auto conflict = conflict_of(each, *known, address); !conflict.empty())
            problem_ = std::move(conflict);
    }
    if (search_.valid()) {
        if (search_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return problem_;
        rivals_ = search_.get();
    }
    search_ = std::async(std::launch::async, find_rivals, login, identity);
    return problem_;
}

}  // namespace weir::connectors::mysql
