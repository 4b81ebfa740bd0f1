#include "cli/client/topic_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "base/text/glob.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/kafka/producer.hpp"
#include "connect/kafka/topic_hint.hpp"
#include "connect/pipeline/topic_pattern.hpp"

namespace weir::cli {
namespace {

using namespace std::chrono_literals;
using connect::kafka::assignment;
using connect::kafka::client_errc;
using connect::kafka::consumer;

constexpr auto answer_timeout = 5000ms;
constexpr auto look_interval = 5s;
constexpr auto silence_max = 30s;

}  // namespace

connect::kafka::client_options client_options_of(const read_plan& plan) {
    connect::kafka::client_options out{
        .settings = {{"bootstrap.servers", plan.cluster.bootstrap},
                     {"client.id", "weir"},
                     {"enable.auto.commit", "false"},
                     {"enable.partition.eof", plan.to_end ? "true" : "false"},
                     {"auto.offset.reset", "earliest"},
                     {"isolation.level", plan.uncommitted ? "read_uncommitted" : "read_committed"}},
        .on_log = {}};
    if (!plan.group.empty()) out.settings.emplace_back("group.id", plan.group);
    // The end of a partition is reported only after a fetch has waited in vain.
    if (plan.to_end) out.settings.emplace_back("fetch.wait.max.ms", "10");
    // How long a partition rests after the queue was full.
    out.settings.emplace_back("fetch.error.backoff.ms", "10");
    out.settings.insert(out.settings.begin(), plan.cluster.settings.begin(),
                        plan.cluster.settings.end());
    return out;
}

std::string missing_topic_text(const std::string& topic, const cluster_access& cluster) {
    return fmt::format("topic '{}' does not exist at {}", topic, cluster.bootstrap);
}

std::string unreachable_text(const std::string& bootstrap, const std::string& reason) {
    return fmt::format(
        "no broker answers at {} ({}); check that `weir run` or `weir broker` is running, or give "
        "its address with --bootstrap; a secured broker also needs --file or --command-config",
        bootstrap, reason);
}

topic_reader::~topic_reader() {
    if (consumer_) consumer_->abandon();
}

text_result<std::unique_ptr<topic_reader>> topic_reader::open(read_plan plan) {
    const auto& rights = plan.cluster.rights;
    if (!rights.problem().empty()) return std::unexpected(std::string(rights.problem()));
    for (const auto& name : plan.topics) {
        if (base::is_glob(name)) continue;
        if (auto allowed = rights.may_read(name); !allowed) return std::unexpected(allowed.error());
    }
    std::unique_ptr<topic_reader> made(new topic_reader(std::move(plan)));
    auto opened =
        consumer::create(client_options_of(made->plan_),
                         [self = made.get()](const auto& what) { self->on_problem(what); });
    if (!opened) return std::unexpected(opened.error().text);
    made->consumer_ = std::move(*opened);
    if (auto found = made->find_topics(); !found) return std::unexpected(found.error());
    made->last_record_ = clock::now();
    return made;
}

bool topic_reader::wants(const std::string& topic) const {
    if (std::ranges::count(plan_.optional_topics, topic) > 0) return true;
    return std::ranges::any_of(plan_.topics, [&](const std::string& each) {
        // A pattern skips Kafka's own topics and the binary state of transforms.
        if (!base::is_glob(each)) return each == topic;
        constexpr auto state = connect::pipeline::state_topic_prefix;
        if (topic.starts_with(state) && !each.starts_with(state)) return false;
        return !topic.starts_with("__") && base::glob_matches(each, topic);
    });
}

// A pattern skips denied topics. The warning names only those that the user may see.
bool topic_reader::admits(const std::string& topic) {
    const auto& rights = plan_.cluster.rights;
    const auto allowed = rights.may_read(topic);
    if (!allowed && rights.may_describe(topic) && denied_.insert(topic).second)
        fmt::print(stderr, "weir: skipped a topic: {}\n", allowed.error());
    return allowed.has_value();
}

text_result<void> topic_reader::find_topics() {
    next_look_ = clock::now() + look_interval;
    const auto all = consumer_->all_topics(plan_.patience);
    if (!all && has_begun_) return {};
    if (!all && all.error().is_refusal()) return std::unexpected(all.error().text);
    if (!all) return std::unexpected(unreachable_text(plan_.cluster.bootstrap, all.error().text));
    for (const auto& name : plan_.topics) {
        const bool is_there = std::ranges::any_of(
            *all, [&](const auto& each) { return each.name == name && each.error_code == 0; });
        if (!is_there && !has_begun_ && !base::is_glob(name)) {
            // The list leaves out the topics that the user may not describe.
            const auto one = consumer_->topic(name, plan_.patience);
            if (one && one->error_code == connect::kafka::topic_denied)
                return std::unexpected(
                    fmt::format("access is denied; the user needs Read on the topic {}", name));
            return std::unexpected(missing_topic_text(name, plan_.cluster) +
                                   connect::kafka::topic_hint(name, *all));
        }
    }
    for (const auto& each : *all) {
        if (each.error_code != 0 || !wants(each.name) || !admits(each.name)) continue;
        const bool has_it =
            !plan_.partition || std::ranges::count(each.partitions, *plan_.partition) > 0;
        if (!has_it && !base::is_glob(plan_.topics.front())) {
            return std::unexpected(
                fmt::format("topic '{}' has no partition {}", each.name, *plan_.partition));
        }
        for (const auto partition : each.partitions) {
            if (plan_.partition && *plan_.partition != partition) continue;
            if (parts_.contains({each.name, partition})) continue;
            if (auto added = add(each.name, partition); !added) return added;
        }
    }
    return {};
}

// Where the reading of a partition begins and ends. What came after the start is read from its
// beginning: nothing of it was seen.
text_result<void> topic_reader::add(const std::string& topic, std::int32_t partition) {
    range part;
    const auto known =
        connect::kafka::offset_range_of(*consumer_, topic, partition, answer_timeout);
    if (!known) {
        if (has_begun_) return {};
        return std::unexpected(fmt::format("{}-{}: {}", topic, partition, known.error().text));
    }
    part = {.begin = known->begin, .end = known->end};
    if (plan_.ends) {
        const auto limit = plan_.ends->find({topic, partition});
        part.end = limit == plan_.ends->end() ? part.begin : std::max(limit->second, part.begin);
    }
    if (!has_begun_) {
        if (plan_.start == start_at::end) part.begin = part.end;
        if (plan_.start == start_at::last) {
            part.begin = std::max(part.begin, part.end - std::min(part.end, plan_.number));
        }
        if (plan_.start == start_at::offset) {
            part.begin = std::clamp(plan_.number, part.begin, std::max(part.begin, part.end));
        }
    }
    parts_.emplace(std::pair(topic, partition), part);
    return {};
}

text_result<void> topic_reader::assign() {
    has_begun_ = true;
    std::vector<assignment> added;
    for (const auto& [place, part] : parts_) {
        if (!assigned_.insert(place).second) continue;
        if (plan_.to_end && part.begin >= part.end) continue;
        if (plan_.to_end) open_.insert(place);
        added.push_back({.topic = place.first, .partition = place.second, .offset = part.begin});
    }
    if (added.empty()) return {};
    if (auto done = consumer_->assign(added); !done) return std::unexpected(done.error().text);
    return {};
}

void topic_reader::on_problem(const consumer::problem& what) {
    switch (what.error.kind) {
        case client_errc::end_of_partition:
            open_.erase({what.topic, what.partition});
            return;
        case client_errc::unreachable:
        case client_errc::timed_out:
        case client_errc::unknown_topic:
        case client_errc::unknown_partition:
            return;  // the client goes on trying
        default:
            failure_ = what.topic.empty()
                           ? what.error.text
                           : fmt::format("{}-{}: {}", what.topic, what.partition, what.error.text);
    }
}

bool topic_reader::note(const connect::kafka::message& record) {
    if (!plan_.to_end) return true;
    const std::pair place(std::string(record.topic), record.partition);
    const auto part = parts_.find(place);
    if (part == parts_.end()) return false;
    reached_[place] = record.offset + 1;
    if (record.offset + 1 >= part->second.end) open_.erase(place);
    return record.offset < part->second.end;
}

text_result<bool> topic_reader::is_compacted(const std::string& topic) {
    const auto rules = consumer_->rules_of(topic, answer_timeout);
    if (rules) return rules->is_compacted;
    return std::unexpected(
        fmt::format("cannot read cleanup.policy of {}, which decides whether it is a table: {}",
                    topic, rules.error().text));
}

text_result<std::int64_t> topic_reader::skip_to_newest(std::chrono::milliseconds pause,
                                                       std::int64_t count) {
    consumer_->unassign();
    std::this_thread::sleep_for(pause);
    // Discards the events of the last round.
    consumer_->poll(0ms, 1000, [](const auto&) {});
    std::vector<assignment> places;
    for (auto& [place, part] : parts_) {
        part.begin = part.end;
        places.push_back({.topic = place.first, .partition = place.second});
    }
    const auto ends = connect::kafka::offsets_at_times(*consumer_, places, answer_timeout);
    if (!ends) return std::unexpected(ends.error().text);
    auto end = ends->begin();
    for (auto& [place, part] : parts_) {
        part.end = (end++)->offset;
        // The topic was created again.
        if (part.end < part.begin) part.begin = 0;
    }
    if (clock::now() >= next_look_) (void)find_topics();
    std::int64_t active = 0;
    for (const auto& [place, part] : parts_)
        active += part.end > part.begin ? 1 : 0;
    // The last offsets may be the markers of transactions.
    const auto share = std::max<std::int64_t>(4, count / std::max<std::int64_t>(active, 1));
    std::int64_t skipped = 0;
    for (auto& [place, part] : parts_) {
        const auto excess = std::max<std::int64_t>(0, part.end - part.begin - share);
        part.begin += excess;
        skipped += excess;
    }
    assigned_.clear();
    last_record_ = clock::now();
    return skipped;
}

double topic_reader::done() const {
    double whole = 0;
    double read = 0;
    for (const auto& [place, part] : parts_) {
        const auto size = static_cast<double>(std::max<std::int64_t>(part.end - part.begin, 0));
        const auto reached = reached_.find(place);
        whole += size;
        if (!open_.contains(place)) {
            read += size;
        } else if (reached != reached_.end()) {
            read += static_cast<double>(reached->second - part.begin);
        }
    }
    return whole == 0 ? 1 : read / whole;
}

text_result<std::size_t> topic_reader::poll(std::chrono::milliseconds timeout,
                                            std::size_t count_max, const visitor& visit) {
    if (has_begun_ && !plan_.to_end && clock::now() >= next_look_) {
        if (auto looked = find_topics(); !looked) return std::unexpected(looked.error());
    }
    if (auto assigned = assign(); !assigned) return std::unexpected(assigned.error());
    if (at_end()) return 0;
    std::size_t count = 0;
    const auto came = consumer_->poll(timeout, count_max, [&](const auto& record) {
        if (!note(record)) return;
        ++count;
        visit(record);
    });
    if (failure_) return std::unexpected(*failure_);
    if (came > 0) last_record_ = clock::now();
    if (plan_.to_end && !open_.empty() && clock::now() - last_record_ > silence_max) {
        return std::unexpected(
            unreachable_text(plan_.cluster.bootstrap, "no records received for 30 s"));
    }
    return count;
}

text_result<void> read_to_end(read_plan plan,
                              const std::function<bool(const connect::kafka::message&)>& visit) {
    plan.start = start_at::beginning;
    plan.to_end = true;
    const auto reader = topic_reader::open(std::move(plan));
    if (!reader) return std::unexpected(reader.error());
    for (bool continues = true; continues && !(*reader)->at_end();) {
        const auto came = (*reader)->poll(
            100ms, 10'000, [&](const auto& each) { continues = continues && visit(each); });
        if (!came) return std::unexpected(came.error());
    }
    (*reader)->close();
    return {};
}

}  // namespace weir::cli
