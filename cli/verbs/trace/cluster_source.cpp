#include "cli/verbs/trace/cluster_source.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cmath>

#include "base/time/clock.hpp"
#include "cli/client/job_mode.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/pipeline/topic_pattern.hpp"

namespace weir::cli::trace {
namespace {

constexpr std::chrono::milliseconds request_timeout{5000};
constexpr std::int64_t progress_interval_ms = 250;
constexpr std::int64_t trace_ms_max = 120'000;
constexpr const char* overdue_text = "the trace has reached its time limit of 120 s";

}  // namespace

void show_progress(std::size_t records, double done) {
    report_job_progress(records, done);
    if (::isatty(STDERR_FILENO) != 1) return;
    fmt::print(stderr, "\r\x1b[K");
    if (done < 1) fmt::print(stderr, "{:3.0f} %  {} records ", done * 100, records);
}

cluster_source::cluster_source(const broker_choice& choice, const cluster_access& cluster,
                               std::int64_t offsets_max)
    : cluster_(cluster),
      avro_(choice, cluster),
      offsets_max_(offsets_max),
      deadline_ms_(base::steady_ms() + trace_ms_max),
      progress_due_ms_(base::steady_ms() + progress_interval_ms) {
    registries = find_registries(choice, cluster);
}

bool cluster_source::is_overdue() const {
    return base::steady_ms() > deadline_ms_;
}

scan_result cluster_source::scan(const std::string& topic, std::int64_t since_ms,
                                 const connect::kafka::consumer::visitor& visit) {
    if (is_overdue()) return {.problem = overdue_text};
    // The reader would take * and ? as wildcards.
    if (!connect::pipeline::is_topic_name(topic)) return {.problem = "that is not a topic name"};
    const auto opened = topic_reader::open(
        {.cluster = cluster_, .topics = {topic}, .start = start_at::beginning, .to_end = true});
    if (!opened) {
        const auto missing = missing_topic_text(topic, cluster_);
        return {.problem = opened.error(), .is_missing = opened.error() == missing};
    }
    auto& reader = **opened;
    scan_result out{.is_opened = true, .is_compacted = reader.is_compacted(topic).value_or(false)};
    limit_ranges(reader, since_ms, out);
    read(reader, visit, out);
    reader.close();
    return out;
}

void cluster_source::limit_ranges(topic_reader& reader, std::int64_t since_ms,
                                  scan_result& out) const {
    std::vector<connect::kafka::assignment> starts;
    for (const auto& [place, part] : reader.parts()) {
        out.has_lost_records |= part.begin > 0;
        starts.push_back({place.first, place.second, since_ms});
    }
    if (since_ms > 0) {
        // This only saves time, so a failure does not matter.
        const auto found = offsets_at_times(reader.client(), std::move(starts), request_timeout);
        std::size_t index = 0;
        for (auto& [place, part] : reader.parts()) {
            const auto offset = found ? (*found)[index++].offset : part.begin;
            part.begin = offset < 0 ? part.end : std::min(offset, part.end);
        }
    }
    std::int64_t total = 0;
    for (const auto& [place, part] : reader.parts())
        total += part.end - part.begin;
    if (total <= offsets_max_) return;
    out.offsets = total;
    const auto share = static_cast<double>(offsets_max_) / static_cast<double>(total);
    for (auto& [place, part] : reader.parts())
        part.begin = part.end - std::llround(static_cast<double>(part.end - part.begin) * share);
    out.problem = fmt::format("only the newest {} of {} offsets were searched (see --scan)",
                              offsets_max_, total);
}

void cluster_source::read(topic_reader& reader, const connect::kafka::consumer::visitor& visit,
                          scan_result& out) {
    avro_.start_batch();
    while (!reader.at_end()) {
        const auto count = reader.poll(std::chrono::milliseconds(10), 10'000, visit);
        if (!count || is_overdue()) {
            out.problem = count ? overdue_text : count.error();
            break;
        }
        records_ += *count;
        if (base::steady_ms() < progress_due_ms_) continue;
        progress_due_ms_ = base::steady_ms() + progress_interval_ms;
        show_progress(records_, reader.done());
    }
    if (avro_.has_trouble()) out.problem = "the schema registry does not answer";
    show_progress(records_, 1);
}

std::string cluster_source::read_offsets(const std::string& group,
                                         std::vector<group_offset>& partitions) {
    if (is_overdue()) return overdue_text;
    if (!cluster_.rights.may_describe_group(group))
        return "the user needs Describe on the group " + group;
    // With read_committed, the request would wait for a transform's open transaction.
    const auto reader =
        topic_reader::open({.cluster = cluster_, .uncommitted = true, .group = group});
    if (!reader) return reader.error();
    auto found = committed_offsets((*reader)->client(), partitions, request_timeout);
    (*reader)->close();
    if (!found) return found.error().text;
    partitions.swap(*found);
    return {};
}

}  // namespace weir::cli::trace
