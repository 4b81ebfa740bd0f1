#include "connectors/mysql/server/rival_watch.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::int64_t check_every_us = 5'000'000;
constexpr std::chrono::seconds rival_timeout{5};

}  // namespace

std::vector<rival_watch::rival> rival_watch::find_rivals(const connection_settings& login,
                                                         const std::string& current) {
    std::vector<rival> out;
    for (const auto& each : login.hosts) {
        if (each.text() == current) continue;
        const auto opened = session::open(login, each, rival_timeout);
        if (!opened || is_read_only(**opened).value_or(true)) continue;
        auto facts = read_server_facts(**opened);
        // All nodes of a Galera cluster have the same rows, whatever their GTIDs.
        if (facts && !facts->replica.is_receiving && !facts->is_galera())
            out.push_back({each.text(), std::move(*facts)});
    }
    return out;
}

result<std::string> rival_watch::check(const connection_settings& login, session& current,
                                       std::int64_t now_us) {
    if (login.hosts.size() == 1 || now_us - checked_us_ < check_every_us) return problem_;
    checked_us_ = now_us;
    problem_.clear();
    const auto address = current.address().text();
    // The rivals were read an interval ago, so a server that replicates them has had time.
    for (const auto& each : rivals_) {
        if (each.address == address) continue;  // the source has failed over to it
        const auto known = read_server_facts(current);
        if (!known) return pass(known);
        if (known->has_gtids() && known->has_transactions_of(each.facts)) continue;
        problem_ = each.address +
                   " is writable too, and may have transactions that the source's server " +
                   address + " lacks; make the former primary read-only";
    }
    if (search_.valid()) {
        if (search_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return problem_;
        rivals_ = search_.get();
    }
    search_ = std::async(std::launch::async, find_rivals, login, address);
    return problem_;
}

}  // namespace weir::connectors::mysql
