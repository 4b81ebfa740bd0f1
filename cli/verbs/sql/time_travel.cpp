#include "cli/verbs/sql/time_travel.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_set>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/builtin/admin.hpp"
#include "connect/kafka/first_gap.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/kafka/producer.hpp"
#include "transforms/sql/values/moment.hpp"

namespace weir::cli::verbs {
namespace {

namespace kafka = connect::kafka;
namespace sql = transforms::sql;

constexpr std::chrono::milliseconds answer_timeout{5000};
// Views usually follow their source within this time.
constexpr std::int64_t usual_lag_us = 5'000'000;

std::string time_text(std::int64_t time_us) {
    connect::data::arena memory;
    return std::string(sql::text_of_timestamp(time_us, {.separator = 'T', .zone = "Z"}, memory));
}

std::vector<std::string> lagging(const past_moment& at, std::int64_t time_us) {
    std::vector<std::string> out;
    for (const auto& [name, since_us] : at.behind) {
        if (time_us - since_us >= usual_lag_us) out.push_back(name);
    }
    return out;
}

std::string text_of(const std::optional<base::bytes_view>& bytes) {
    return std::string(base::as_text(bytes.value_or(base::bytes_view())));
}

}  // namespace

text_result<wanted_time> parse_wanted_time(std::string_view text, std::int64_t now_us) {
    const auto lower = base::lower(base::trim(text));
    if (lower == "now") return wanted_time{now_us, true};
    std::optional<__int128> time_us;
    if (lower.ends_with("ago")) {
        if (const auto ago = sql::read_interval(lower))
            time_us = now_us + sql::interval_length(*ago);
    } else if (const auto read = sql::read_moment(text, now_us)) {
        time_us = read->utc_us();
    }
    if (!time_us) {
        return std::unexpected(fmt::format(
            "--as-of: cannot read '{}'; write now, a time such as 2026-03-01T10:00:00Z, or an "
            "interval such as '2 hours ago'",
            text));
    }
    // The clock of another machine may be slightly ahead.
    if (*time_us > now_us + 60 * sql::second_us) {
        return std::unexpected(
            fmt::format("--as-of: '{}' is in the future; a time without a zone is in UTC", text));
    }
    return wanted_time{static_cast<std::int64_t>(std::max<__int128>(*time_us, 0))};
}

time_travel::time_travel(read_plan plan, wanted_time wanted, cuts::partition_lists partitions)
    : plan_(std::move(plan)),
      wanted_(wanted),
      partitions_(std::move(partitions)),
      history_(plan_.topics) {}

read_plan own_topic_plan(const cluster_access& cluster, std::string_view topic) {
    read_plan out{.cluster = cluster, .optional_topics = {std::string(topic)}};
    out.cluster.rights = {};
    return out;
}

text_result<void> read_history(const cluster_access& cluster, cut_history& into) {
    auto done =
        read_to_end(own_topic_plan(cluster, cuts::history_topic), [&](const kafka::message& each) {
            cut_timeline::packed_record record{.value = text_of(each.value), .header = {}};
            for (const auto& header : each.headers()) {
                if (header.key == cuts::history_header) record.header = text_of(header.value);
            }
            into.add_record(text_of(each.key), std::move(record));
            return true;
        });
    if (!done) return done;
    std::map<std::string, std::vector<cuts::placed_cut>> recent;
    done = read_to_end(own_topic_plan(cluster, cuts::cuts_topic), [&](const kafka::message& each) {
        auto& of = recent[text_of(each.key)];
        if (auto cut = cuts::read_cut(text_of(each.value)))
            of.push_back({each.offset, std::move(*cut)});
        if (!each.value) of.clear();
        return true;
    });
    for (auto& [writer, all] : recent) {
        for (auto& each : all)
            into.add_recent(writer, std::move(each));
    }
    into.finish();
    return done;
}

text_result<void> time_travel::describe_topics() {
    auto opened = topic_reader::open(plan_);
    if (!opened) return std::unexpected(opened.error());
    cluster_ = std::move(*opened);
    const auto client = client_options_of(plan_);
    std::vector<std::uint32_t> ids(plan_.topics.size());
    if (kafka::builtin::supports_admin(client.settings)) {
        const auto found = kafka::builtin::admin(client).topic_ids(plan_.topics);
        if (!found) return std::unexpected(found.error().text);
        ids = *found;
    }
    for (std::size_t index = 0; index < ids.size(); ++index) {
        const auto rules = cluster_->client().rules_of(plan_.topics[index], answer_timeout);
        if (!rules) return std::unexpected(rules.error().text);
        topics_[plan_.topics[index]] = {.id = ids[index],
                                        .is_compacted = rules->is_compacted,
                                        .expires = rules->is_compacted && rules->has_delete_policy};
    }
    return {};
}

// A topic without cuts ends before its first record with a later time.
text_result<cuts::partition_offsets> time_travel::ends_at(const past_moment& moment,
                                                          std::int64_t time_us) {
    const auto at_cuts = moment.ends();
    cuts::partition_offsets out;
    std::vector<kafka::assignment> timed;
    for (const auto& [name, part] : cluster_->parts()) {
        const bool has_cut = moment.topics.contains(name.first);
        out[name] = has_cut ? cuts::offset_in(at_cuts, name) : part.end;
        if (!has_cut && time_us != INT64_MAX)
            timed.push_back({name.first, name.second, time_us / 1000 + 1});
    }
    if (timed.empty()) return out;
    const auto found = kafka::offsets_at_times(cluster_->client(), timed, answer_timeout);
    if (!found) return std::unexpected(found.error().text);
    for (const auto& each : *found) {
        auto& end = out[{each.topic, each.partition}];
        if (each.offset >= 0) end = std::min(end, each.offset);
    }
    return out;
}

text_result<cuts::partition_offsets> time_travel::find_ends() {
    auto done = describe_topics();
    if (done) done = read_history(plan_.cluster, history_);
    if (!done) return std::unexpected(done.error());
    const auto time_us = wanted_.is_now ? INT64_MAX : wanted_.time_us;
    auto found = history_.find(time_us);
    if (!found) {
        tables_ = plan_.topics;
        std::erase_if(tables_, [this](const auto& each) { return !topics_[each].is_compacted; });
        done = describe_topics();
        return std::unexpected(done ? refusal(found.error()) : done.error());
    }
    found_ = std::move(*found);
    auto ends = ends_at(found_, time_us);
    if (ends) ends_ = *ends;
    return ends;
}

// Compaction leaves one record of each key, so it has not passed a key that appears twice.
text_result<time_travel::doubtful_ends> time_travel::survey_compaction(
    const cuts::partition_name& partition) {
    if (const auto known = surveys_.find(partition); known != surveys_.end()) return known->second;
    const auto range = cluster_->parts().at(partition);
    const auto gap = kafka::find_first_gap(
        client_options_of(plan_), {partition.first, partition.second, range.begin}, range.end);
    if (!gap) return std::unexpected(gap.error().text);
    doubtful_ends out(*gap, range.end);
    if (*gap >= range.end) return surveys_[partition] = out;
    std::unordered_set<std::size_t> keys;
    const auto done = read_to_end(
        {.cluster = plan_.cluster, .topics = {partition.first}, .partition = partition.second},
        [&](const kafka::message& each) {
            const auto key = base::as_text(each.key.value_or(base::bytes_view()));
            const bool is_first = keys.insert(std::hash<std::string_view>()(key)).second;
            if (!is_first) out.second = std::min(out.second, each.offset);
            return is_first && each.offset < range.end;
        });
    if (!done) return std::unexpected(done.error());
    return surveys_[partition] = out;
}

text_result<void> time_travel::check_partition(const past_moment& moment,
                                               const cuts::partition_name& of, std::int64_t end,
                                               bool is_current) {
    const auto& topic = of.first;
    const auto& state = topics_.at(topic);
    const auto range = cluster_->parts().at(of);
    const auto at = moment.topics.find(topic);
    const bool has_cut = at != moment.topics.end();
    const auto id = has_cut ? at->second.cut.id_of(topic) : 0;
    if (id != 0 && state.id != 0 ? id != state.id : end > range.end)
        return std::unexpected(topic + " was deleted and created again");
    const bool is_table = has_cut || std::ranges::binary_search(tables_, topic);
    // The results of old windows are meant to expire.
    const bool may_expire = state.expires && !(has_cut && at->second.cut.content.is_of_source());
    if (is_table && range.begin > 0 && !may_expire) {
        cuts::partition_offsets firsts;
        for (const auto& [name, part] : cluster_->parts())
            firsts[name] = part.begin;
        if (!has_cut || !history_.has_load_since(topic, at->second, firsts))
            return std::unexpected("retention has removed the oldest records of " + topic);
    }
    if (!state.is_compacted || is_current || end + 1 >= range.end) return {};
    const auto doubtful = survey_compaction(of);
    if (!doubtful) return std::unexpected(doubtful.error());
    // A transaction marker follows the end.
    if (end <= doubtful->first || end + 1 >= doubtful->second) return {};
    return std::unexpected("compaction has removed earlier versions of the rows of " + topic);
}

// Only for the wanted time: a query at another time is planned with the partitions of that time.
text_result<void> time_travel::check_partition_lists() const {
    for (const auto& [table, topics] : partitions_) {
        const auto at = found_.topics.find(topics.front());
        if (at == found_.topics.end()) continue;
        const auto& listed = at->second.cut.head->partitions;
        const auto& cut = at->second.cut.content;
        if (!listed.contains(table) || listed.at(table) != topics ||
            std::ranges::binary_search(cut.loading, table) ||
            std::ranges::binary_search(cut.unsettled, table))
            return std::unexpected(table + " may have had other partitions at the last common cut");
    }
    return {};
}

text_result<void> time_travel::check(const past_moment& moment, const cuts::partition_offsets& ends,
                                     bool is_now) {
    const bool is_current = is_now && lagging(moment, base::wall_us()).empty();
    for (const auto& [name, end] : ends) {
        if (!cluster_->parts().contains(name))
            return std::unexpected(name.first + " was deleted and created again");
        if (auto kept = check_partition(moment, name, end, is_current); !kept) return kept;
    }
    return {};
}

text_result<void> time_travel::check_records(const cuts::topic_list& tables) {
    tables_ = tables;
    if (auto described = describe_topics(); !described) return described;
    if (const auto same = check_partition_lists(); !same)
        return std::unexpected(same.error() + "; try a later time");
    // Compaction cannot have passed the present within a moment.
    const bool is_recent = wanted_.is_now && base::wall_us() - wanted_.time_us < usual_lag_us;
    const auto kept = check(found_, ends_, is_recent);
    return kept ? kept : std::unexpected(refusal(kept.error()));
}

text_result<void> time_travel::try_time(wanted_time time) {
    const auto time_us = time.is_now ? INT64_MAX : time.time_us;
    const auto found = history_.find(time_us);
    if (!found) return std::unexpected(found.error());
    const auto ends = ends_at(*found, time_us);
    return ends ? check(*found, *ends, time.is_now) : std::unexpected(ends.error());
}

std::string time_travel::refusal(const std::string& reason) {
    auto failing_us = wanted_.time_us;
    auto working_us = base::wall_us();
    if (wanted_.is_now || !try_time({working_us})) {
        const auto now = try_time({.is_now = true});
        if (now && !wanted_.is_now) return reason + "; the earliest time that works is now";
        const auto& cause = now ? reason : now.error();
        return fmt::format("{}, so there is no earliest time that works yet; {}", cause,
                           cause.starts_with("retention")
                               ? "set compact = true on its source, and load the table again with "
                                 "`weir snapshot`"
                               : "try again when its writer has caught up");
    }
    while (failing_us + 1 < working_us) {
        const auto middle_us = failing_us + (working_us - failing_us) / 2;
        (try_time({middle_us}) ? working_us : failing_us) = middle_us;
    }
    return fmt::format("{}; the earliest time that works is {}", reason, time_text(working_us));
}

std::vector<std::string> time_travel::notices() const {
    std::vector<std::string> out;
    if (found_.time_us > 0) out.push_back("as of the cut of " + time_text(found_.time_us));
    if (const auto behind = lagging(found_, wanted_.time_us); !behind.empty())
        out.push_back("the later cuts have no result of " + base::join(behind, ", "));
    if (found_.may_lack_cuts)
        out.emplace_back("the cuts that followed it may be missing from __weir-history");
    if (std::ranges::any_of(found_.topics,
                            [](auto& each) { return each.second.cut.head->hides_truncates; }))
        out.emplace_back(
            "the source skips truncates, so rows that TRUNCATE has removed are included");
    for (const auto& each : found_.apart) {
        if (plan_.topics.size() > 1)
            out.push_back(each +
                          " does not follow the cuts of a source; it is read at its last cut "
                          "before that time");
    }
    for (const auto& each : plan_.topics) {
        if (found_.topics.contains(each)) continue;
        out.push_back(
            fmt::format("{} has no cuts in {}, so it is read up to its first record after {}", each,
                        cuts::history_topic, time_text(wanted_.time_us)));
        if (std::ranges::binary_search(tables_, each))
            out.back() += ", and may include rows that TRUNCATE has removed";
    }
    for (const auto& [name, each] : found_.topics) {
        // The clock and edits change a view without a cut of its source, unless it is paused.
        const auto later_us = each.cut.content.time_us - found_.time_us;
        if (!each.cut.content.is_of_source() && std::ranges::count(found_.apart, name) == 0 &&
            (later_us > sql::second_us || later_us < -usual_lag_us))
            out.push_back(name + " is read at its step of " + time_text(each.cut.content.time_us));
        if (std::ranges::binary_search(each.cut.content.unfinished, name))
            out.push_back("the latest load of " + name + " was stopped, so it may lack rows");
    }
    return out;
}

}  // namespace weir::cli::verbs
