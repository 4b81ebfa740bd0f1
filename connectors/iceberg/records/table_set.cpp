#include "connectors/iceberg/records/table_set.hpp"

#include <algorithm>

#include "base/text/glob.hpp"

namespace weir::connectors::iceberg {
namespace {

std::string hints_path(const sink_options& options) {
    return sdk::resolved_path(options.data_dir + "/tables.json");
}

bool has_topic(const offset_map& offsets, const std::string& topic) {
    const auto found = offsets.lower_bound({topic, INT32_MIN});
    return found != offsets.end() && found->first.first == topic;
}

// Before the source's first cut, the host lists the patterns of `from`.
bool lists(std::span<const weir_text> patterns, const std::string& topic) {
    return std::ranges::any_of(
        patterns, [&](weir_text each) { return base::glob_matches(sdk::view(each), topic); });
}

// What a cut says about all topics of one table.
struct feed_state {
    bool is_incomplete = false;
    std::vector<std::string> topics;
    std::set<table_name> siblings;
};

}  // namespace

table_set::table_set(run_context& context) : context_(context) {
    if (context.options.data_dir.empty()) return;
    const auto text = make_directory_storage({})->read(hints_path(context.options));
    const auto stored = json::parse(text.value_or("")).value_or(json());
    if (stored["destination"].string() != context.options.destination()) return;
    for (const auto& [topic, names] : stored["topics"].members())
        hints_[topic] = read_names(names);
}

void table_set::save_hints(const std::string& topic, const table_name& name) {
    const auto& options = context_.options;
    if (options.data_dir.empty() || std::ranges::count(options.likely_tables(topic), name) > 0 ||
        std::ranges::count(hints_[topic], name) > 0)
        return;
    hints_[topic].push_back(name);
    auto topics = json::object();
    for (const auto& [each, names] : hints_)
        topics.set(each, names_json(names));
    const auto text =
        json::object({{"destination", options.destination()}, {"topics", std::move(topics)}})
            .dump();
    if (const auto done = make_directory_storage({})->replace(hints_path(options), text); !done)
        context_.warn_once("hints", done.error().reason + "; the next start may read topic " +
                                        topic + " from its beginning");
}

// With `only_with_topic`, null also for a table that lacks this sink's offsets of that topic.
result<table*> table_set::open(const table_name& name, const std::string* only_with_topic) {
    if (const auto known = tables_.find(name); known != tables_.end())
        return only_with_topic == nullptr ||
                       has_topic(known->second->ledger.offsets, *only_with_topic)
                   ? known->second.get()
                   : nullptr;
    if (missing_.contains(name)) return nullptr;
    const auto found = context_.around.tables->load(name);
    // A table that only has a likely name may be of any kind.
    if (!found && only_with_topic != nullptr && !found.error().heals &&
        !found.error().needs_restart)
        return nullptr;
    if (!found) return failure_of(name, found.error());
    if (!*found) missing_.insert(name);
    if (!*found) return nullptr;
    if (only_with_topic != nullptr) {
        const auto stored = read_ledger(*(*found)->metadata);
        if (stored && (stored->ledger.sink != context_.options.name ||
                       !has_topic(stored->ledger.offsets, *only_with_topic)))
            return nullptr;
    }
    auto opened = table::open(context_, name, **found);
    if (!opened) return std::unexpected(opened.error());
    return all_.emplace_back((tables_[name] = std::move(*opened)).get());
}

result<> table_set::discover(const std::string& topic) {
    auto& state = topics_[topic];
    auto names = context_.options.likely_tables(topic);
    const auto guess_count = names.size();
    const auto& hints = hints_[topic];
    names.insert(names.end(), hints.begin(), hints.end());
    for (std::size_t index = 0; index < names.size(); ++index) {
        if (index < guess_count && !state.tables.empty()) continue;
        const auto found = open(table_name(names[index]), &topic);
        if (!found) return std::unexpected(found.error());
        if (*found == nullptr || std::ranges::count(state.tables, *found) > 0) continue;
        state.tables.push_back(*found);
        for (const auto& each : (*found)->ledger.siblings) {
            if (std::ranges::count(std::span(names).subspan(guess_count), each) == 0)
                names.push_back(each);
            // A sibling that is gone, or has no offsets at all, needs the topic from its beginning.
            const auto sibling = open(each, nullptr);
            if (!sibling) return std::unexpected(sibling.error());
            if (*sibling == nullptr || (*sibling)->ledger.offsets.empty())
                state.lost_tables.insert(each);
        }
    }
    return {};
}

result<> table_set::check_offsets(const table& of, const std::string& topic) const {
    for (const auto& [number, partition] : topics_.at(topic).partitions) {
        const auto stored = of.ledger.offsets.find({topic, number});
        if (stored == of.ledger.offsets.end()) continue;
        const auto [topic_id, next] = stored->second;
        std::string gap;
        if (topic_id != 0 && partition.topic_id != 0 && topic_id != partition.topic_id)
            gap = "topic " + topic +
                  " was recreated, or a sink with this name read it from another cluster, in which "
                  "case one of them needs another warehouse or table";
        else if (next < partition.first)
            gap = "it needs offset " + std::to_string(next) + " of " + topic + "-" +
                  std::to_string(number) + ", but retention has removed the records before " +
                  std::to_string(partition.first);
        if (!gap.empty())
            return failure_of(
                of.name(),
                {gap + ". To load the tables again, run `weir reset " + context_.options.name +
                 "`. To keep their rows and continue with the records that the topic has, stop the "
                 "sink and change its offsets"});
    }
    return {};
}

result<> table_set::resume(std::span<weir_partition> partitions) {
    std::set<std::string> topics;
    for (const auto& each : partitions) {
        const auto& topic = *topics.emplace(sdk::view(each.topic)).first;
        // The host asks again after it has moved the offsets in the tables.
        if (!topics_[topic]
                 .partitions.try_emplace(each.partition, each.topic_id, each.offset)
                 .second)
            return restart_for("the sink continues at its new offsets");
    }
    for (const auto& topic : topics) {
        if (auto done = topics_[topic].tables.empty() ? discover(topic) : result<>(); !done)
            return done;
        for (const auto* each : topics_[topic].tables) {
            if (auto done = check_offsets(*each, topic); !done) return done;
        }
    }
    for (auto& each : partitions) {
        const std::string topic(sdk::view(each.topic));
        auto& state = topics_[topic];
        auto next = state.tables.empty() || !state.lost_tables.empty() ? -1 : INT64_MAX;
        for (const auto* fed : state.tables) {
            const auto stored = fed->ledger.offsets.find({topic, each.partition});
            next = std::min(
                next, stored != fed->ledger.offsets.end() ? stored->second.next : each.offset);
        }
        each.offset = state.partitions[each.partition].resumed = next;
    }
    return {};
}

result<> table_set::attach_late(table& found, const std::string& topic) {
    auto& state = topics_[topic];
    if (std::ranges::count(state.tables, &found) > 0) return {};
    state.tables.push_back(&found);
    save_hints(topic, found.name());
    if (!has_topic(found.ledger.offsets, topic)) return {};
    if (auto done = check_offsets(found, topic); !done) return done;
    // Otherwise the run reads the topic from its beginning, and skips what the table has.
    if (!hints_[topic].empty())
        return restart_for("the sink has found its table " + found.name().text() +
                           ", and continues at its offsets");
    return {};
}

result<table*> table_set::feed(const std::string& topic, const table_name& name,
                               const wanted_table* wanted) {
    auto found = open(name, nullptr);
    if (found && *found == nullptr && wanted != nullptr) {
        const auto creation = table::creation_for(context_, name, *wanted);
        const auto done = creation ? context_.around.tables->create(name, *creation)
                                   : std::unexpected(creation.error());
        if (!done) return failure_of(name, done.error());
        missing_.erase(name);
        found = open(name, nullptr);
        if (found && *found == nullptr)
            return failure_of(
                name, restart_for("the catalog does not show it after its creation").error());
        context_.waits.host().info("created table " + name.text());
    }
    if (!found || *found == nullptr) return found;
    const auto attached = attach_late(**found, topic);
    return with_value(attached, *found);
}

std::vector<std::string> table_set::topics_of(const table& fed) const {
    std::set<std::string> out;
    for (const auto& [partition, offset] : fed.ledger.offsets)
        out.insert(partition.first);
    for (const auto& [topic, state] : topics_) {
        if (std::ranges::count(state.tables, &fed) > 0) out.insert(topic);
    }
    return {out.begin(), out.end()};
}

std::pair<std::int64_t, bool> table_set::beginning_of(const std::string& topic) const {
    std::pair<std::int64_t, bool> out = {0, false};
    for (const auto& [number, each] : topics_.at(topic).partitions)
        out = std::max(out, {std::max(each.first, each.resumed), each.resumed < 0});
    return out;
}

void table_set::advance(const weir_cut& cut) {
    std::set<std::string> replayed;
    for (const auto& each : std::span(cut.partitions, cut.partition_count)) {
        const std::string topic(sdk::view(each.topic));
        for (auto* fed : topics_[topic].tables) {
            auto& offsets = fed->ledger.offsets;
            const auto stored = offsets.find({topic, each.partition});
            const auto next =
                std::max(each.offset, stored == offsets.end() ? -1 : stored->second.next);
            if (next > each.offset) replayed.insert(topic);
            if (next >= 0) offsets[{topic, each.partition}] = {each.topic_id, next};
        }
    }
    std::map<table*, feed_state> states;
    for (const auto& [topic, state] : topics_) {
        const bool is_loading = lists({cut.loading, cut.loading_count}, topic);
        const bool is_unfinished = lists(sdk::unfinished_topics(cut), topic);
        for (auto* fed : state.tables) {
            auto& [is_incomplete, topics, siblings] = states[fed];
            if (!is_loading) fed->ledger.end_load(topic, !is_unfinished);
            is_incomplete |= is_loading || is_unfinished;
            topics.push_back(topic);
            // A restart must not forget a lost table before the replay has reached its records.
            if (replayed.contains(topic))
                siblings.insert(state.lost_tables.begin(), state.lost_tables.end());
            siblings.erase(fed->name());
            for (const auto* other : state.tables) {
                if (other != fed) siblings.insert(other->name());
            }
        }
    }
    for (const auto& [fed, state] : states) {
        fed->ledger.end_problem_if_reloaded(state.topics);
        fed->ledger.is_loading = state.is_incomplete;
        fed->ledger.siblings.assign(state.siblings.begin(), state.siblings.end());
    }
}

result<std::vector<std::pair<table_name, loaded_table>>> load_own_tables(run_context& context) {
    const auto names = context.around.tables->list();
    if (!names) return std::unexpected(names.error());
    // A catalog may escape "*", but leaves this byte, which no UTF-8 text has.
    constexpr std::string_view any = "\xff";
    auto pattern =
        context.around.tables->listed_name(context.options.table_for({any, any, any})).text();
    std::ranges::replace(pattern, any.front(), '*');
    std::vector<std::pair<table_name, loaded_table>> out;
    for (const auto& name : *names) {
        if (!base::glob_matches(pattern, name.text())) continue;
        const auto found = context.around.tables->load(name);
        // The sink writes no table that it cannot read.
        if (!found && (found.error().heals || found.error().needs_restart))
            return failure_of(name, found.error());
        if (found && *found &&
            property_of((*found)->metadata->properties, sink_property) == context.options.name)
            out.emplace_back(name, **found);
    }
    return out;
}

result<std::vector<std::unique_ptr<table>>> open_own_tables(run_context& context) {
    const auto own = load_own_tables(context);
    if (!own) return std::unexpected(own.error());
    std::vector<std::unique_ptr<table>> out;
    for (const auto& [name, found] : *own) {
        auto opened = table::open(context, name, found);
        if (!opened) return std::unexpected(opened.error());
        out.push_back(std::move(*opened));
    }
    return out;
}

result<std::vector<table*>> tables_for_offsets(run_context& context,
                                               std::vector<std::unique_ptr<table>>& own,
                                               const std::string& topic, bool adopts) {
    std::vector<table*> out;
    for (const auto& each : own) {
        if (has_topic(each->ledger.offsets, topic)) out.push_back(each.get());
    }
    if (!out.empty() || !adopts) return out;
    for (const auto& name : context.options.likely_tables(topic)) {
        const auto known =
            std::ranges::find(own, context.around.tables->listed_name(name), &table::name);
        if (known != own.end()) return std::vector{known->get()};
        const auto found = context.around.tables->load(name);
        if (!found) return failure_of(name, found.error());
        if (!*found) continue;
        auto opened = table::open(context, name, **found);
        if (!opened) return std::unexpected(opened.error());
        return std::vector{own.emplace_back(std::move(*opened)).get()};
    }
    return refuse("topic " + topic + " has no table yet that could store its offsets");
}

}  // namespace weir::connectors::iceberg
