#include "connect/worker/source/truncate_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/time/clock.hpp"
#include "connect/pipeline/view_check.hpp"
#include "connect/worker/source/captured_topics.hpp"

namespace weir::connect::worker {

pipeline::topic_users truncate_watch::users_of(const std::string& topic) const {
    const auto& ask = setup_.options->users_of;
    return ask ? ask(setup_.component->name, topic) : pipeline::topic_users();
}

void truncate_watch::take(const base::json::value& truncated) {
    if (truncated.items().empty() || pipeline::drops_truncates(*setup_.component)) return;
    std::map<std::string, std::string, std::less<>> topics;  // by the connector's name
    std::map<std::string, int> table_counts;
    for (const auto& each : ledger_.routes(false)) {
        topics[each.name] = each.topic;
        ++table_counts[each.topic];
    }
    for (const auto& each : truncated.items()) {
        // Only the truncates of one run may have the same time.
        const auto run = each["run"].integer().value_or(0);
        if (std::exchange(run_, run) != run) run_ms_ = std::max(base::wall_ms(), run_ms_ + 1);
        const auto found = topics.find(each["topic"].string());
        if (found == topics.end()) continue;
        const auto& [name, topic] = *found;
        const bool spares = each["spares"].is_true();
        if (spares || table_counts[topic] > 1 || !users_of(topic).sources.empty())
            ledger_.note_truncate({.name = name, .at_ms = run_ms_, .spares = spares});
    }
}

void truncate_watch::check() {
    if (auto answer = question_.take(); answer && answer->ledgers) {
        others_ = std::move(*answer->ledgers);
        others_ms_ = answer->asked_ms;
    }
    problem_.clear();
    const auto truncates = ledger_.truncates();
    if (truncates.empty()) others_.clear();
    const bool accepts = setup_.component->settings.text("on_difference") == "accept";
    std::map<std::string, bool> are_settled;
    bool needs_ledgers = false;
    for (const auto& each : truncates) {
        const auto found = accepts ? verdict() : judge(each);
        are_settled.try_emplace(each.topic, true).first->second &= found.is_settled;
        needs_ledgers |= found.needs_ledgers;
    }
    for (const auto& [topic, is_settled] : are_settled) {
        if (!is_settled) continue;
        ledger_.forget_truncates(topic);
        run_ = -1;
    }
    if (!needs_ledgers || question_.is_open()) return;
    question_.ask([asked_ms = base::wall_ms(), client = client_options_of(setup_, "positions"),
                   timeout = setup_.options->request_timeout] {
        auto found = read_all_table_topics({.client = client, .component = {}, .timeout = timeout});
        return ledger_answer{asked_ms, found ? std::optional(std::move(*found)) : std::nullopt};
    });
}

// A view treats a topic as one table. The Postgres sink tells tables apart by their names, and
// those of the exact format also by their source.
truncate_watch::verdict truncate_watch::judge(const core::table_topics::truncate& written) {
    using enum core::table_topics::erasure;
    const auto& source = *setup_.component;
    const auto users = users_of(written.topic);
    const auto report = [&](const std::string& owner, const std::string& reader) {
        if (reader.empty() || !problem_.empty()) return;
        problem_ = fmt::format(
            "a truncate event has also erased the rows that other tables of source.{1} have in "
            "the topic {0}, so {2} may lack them; run `weir snapshot {1} TABLE...` with all its "
            "tables of that topic. Tables without a key need topics of their own instead. To "
            "accept the loss, run this source once with on_difference = \"accept\"",
            written.topic, owner, reader);
    };
    const auto own = ledger_.erasure_by(written);
    if (own == lasting) report(source.name, users.view);
    const bool is_exact = source.settings.text("format") == "exact";
    // Without schemas, the names of the tables do not show which of them a copy merges.
    const bool is_ambiguous = !source.traits.has_schemas;
    const auto merging_copy = [&](bool are_exact) {
        if (!is_ambiguous) return users.single_copy;
        return are_exact ? users.blind_copy : users.copy;
    };
    if (own == lasting) report(source.name, merging_copy(is_exact));
    const bool is_known = users.sources.empty() || others_ms_ > written.at_ms;
    verdict out = {.is_settled = is_known && own == none, .needs_ledgers = !is_known};
    for (const auto& each : users.sources) {
        const auto other = others_.find(each.state_name);
        if (other == others_.end()) continue;
        const auto erasure = other->second.erasure_by(written);
        out.is_settled &= erasure == none;
        out.needs_ledgers |= erasure != none && !(users.view.empty() && users.copy.empty());
        if (erasure == lasting) report(each.name, users.view);
        const bool are_exact = each.is_exact && is_exact;
        if (erasure == lasting) report(each.name, merging_copy(are_exact));
        if (other->second.erasure_by(written, true) == lasting)
            report(each.name, are_exact ? users.blind_copy : users.copy);
    }
    return out;
}

}  // namespace weir::connect::worker
