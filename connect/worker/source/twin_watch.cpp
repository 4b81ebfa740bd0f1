#include "connect/worker/source/twin_watch.hpp"

#include <fmt/format.h>

#include <set>

#include "connect/worker/source/captured_topics.hpp"

namespace weir::connect::worker {

std::vector<twin_watch::suspect> twin_watch::find_suspects() const {
    std::vector<suspect> out;
    const auto& source = *setup_.component;
    const auto& ask = setup_.options->users_of;
    if (!ask || source.settings.text("on_difference") == "accept") return out;
    for (const auto& table : ledger_.routes(false)) {
        for (auto& other : ask(source.name, table.topic).sources) {
            if (table.table != 0) out.push_back({table, std::move(other)});
        }
    }
    return out;
}

void twin_watch::judge(const std::vector<suspect>& suspects, const ledger_map& ledgers) {
    std::set<std::tuple<std::string, std::string, std::uint32_t>> written;
    for (const auto& [name, ledger] : ledgers) {
        if (ledger.server() != ledger_.server()) continue;
        for (const auto& each : ledger.routes(false))
            written.emplace(name, each.topic, each.table);
    }
    problem_.clear();
    for (const auto& [table, other] : suspects) {
        if (!written.contains({other.state_name, table.topic, table.table})) continue;
        problem_ = fmt::format(
            "source.{0} writes the same table to the topic {1}, so changes may arrive twice; give "
            "it another topic, or capture the table once, and run `weir reset {2}`. If the sources "
            "write different rows, set on_difference = \"accept\"",
            other.name, table.topic, setup_.component->name);
        return;
    }
}

void twin_watch::check() {
    // Of two sources that begin a table together, at least one finds the other's stored ledger.
    constexpr int checks_per_change = 4;
    const auto count = ledger_.routes(false).size();
    if (std::exchange(table_count_, count) != count) checks_left_ = checks_per_change;
    if (checks_left_ == 0 && problem_.empty() && !question_.is_open()) return;
    const auto suspects = find_suspects();
    if (const auto answer = question_.take(); answer && *answer) judge(suspects, **answer);
    if (suspects.empty()) problem_.clear();
    if (question_.is_open() || (checks_left_ == 0 && problem_.empty())) return;
    checks_left_ = suspects.empty() ? 0 : std::max(checks_left_ - 1, 0);
    if (suspects.empty()) return;
    question_.ask([client = client_options_of(setup_, "positions"),
                   timeout = setup_.options->request_timeout] {
        auto found = read_all_table_topics({.client = client, .component = {}, .timeout = timeout});
        return found ? std::optional(std::move(*found)) : std::nullopt;
    });
}

}  // namespace weir::connect::worker
