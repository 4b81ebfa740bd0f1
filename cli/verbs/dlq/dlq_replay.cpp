// weir dlq replay: sends each dead letter back to its original topic exactly once. The records and
// the progress are written in one transaction.
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <limits>
#include <map>

#include "base/text/numbers.hpp"
#include "cli/client/avro_text.hpp"
#include "cli/client/job_mode.hpp"
#include "cli/client/text_form.hpp"
#include "cli/client/topic_reader.hpp"
#include "cli/output.hpp"
#include "cli/stop_signals.hpp"
#include "cli/verbs/dlq/dlq.hpp"
#include "cli/verbs/dlq/later_records.hpp"
#include "cli/verbs/dlq/replayed_letters.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/kafka/producer.hpp"

namespace weir::cli::verbs {
namespace {

using namespace std::chrono_literals;
using connect::kafka::client_errc;
using connect::kafka::client_result;
using connect::kafka::group_offset;
using connect::kafka::header;
using connect::kafka::message;
using connect::kafka::producer;

constexpr auto broker_timeout = 30'000ms;
constexpr std::size_t transaction_records_max = 5000;

struct replay_options {
    broker_choice broker;
    cluster_access cluster;
    std::string topic;
    std::string to;
    std::vector<std::string> filter_texts;
    std::vector<letter_filter> filters;
    std::optional<std::int32_t> partition;
    std::int64_t from = 0;
    std::int64_t until = std::numeric_limits<std::int64_t>::max();
    bool dry_run = false;
    bool again = false;
    bool json = false;
};

struct tally {
    std::map<std::string, std::int64_t> sent;  // by topic
    std::int64_t before = 0;                   // replayed by an earlier run
    std::int64_t not_chosen = 0;
    std::int64_t without_origin = 0;
    std::int64_t incomplete = 0;  // their value was cut to fit
    std::int64_t rows = 0;        // of stateful transforms; not sent
    std::int64_t outdated = 0;    // changes of rows that have changed again; not sent
    std::int64_t reordered = 0;   // other records that were sent behind a later one of their key

    std::int64_t total() const {
        std::int64_t out = 0;
        for (const auto& [topic, records] : sent)
            out += records;
        return out;
    }
};

class replay {
  public:
    explicit replay(const replay_options& how) : how_(how), group_(replay_group(how.topic)) {}

    // A sentence when it did not get to the end; then what is in counted() was sent all the same.
    text_result<void> run();
    const tally& counted() const { return counted_; }
    const std::string& group() const { return group_; }

  private:
    struct progress {
        replay_progress done;
        std::int64_t next = 0;  // of the next record that is read
        bool is_changed = false;
    };

    text_result<void> open();
    text_result<void> read_progress();
    text_result<void> open_producer();
    text_result<void> one_round();
    void take(const message& what);
    std::string target_of(const dead_letter& letter) const;
    std::optional<std::int32_t> partition_of(const dead_letter& letter);
    void begin();
    void send(const message& what, const dead_letter& letter, const std::string& target);
    text_result<void> commit();
    void note_failure(const std::string& text) {
        if (!failure_) failure_ = text;
    }

    const replay_options& how_;
    avro_text avro_{how_.broker, how_.cluster};
    std::string group_;
    std::unique_ptr<topic_reader> reader_;
    std::unique_ptr<producer> producer_;
    std::map<std::int32_t, progress> partitions_;
    std::map<std::string, std::int32_t> partition_counts_;
    later_records later_;
    tally counted_;
    tally round_;  // not committed yet
    bool is_begun_ = false;
    std::optional<std::string> failure_;
};

text_result<void> replay::open_producer() {
    connect::kafka::client_options options{
        .settings = {{"bootstrap.servers", how_.cluster.bootstrap},
                     {"client.id", "weir"},
                     {"transactional.id", group_},
                     {"transaction.timeout.ms", "60000"},
                     {"linger.ms", "5"}},
        .on_log = {}};
    const auto& own = how_.cluster.settings;
    options.settings.insert(options.settings.begin(), own.begin(), own.end());
    auto made = producer::create(std::move(options), [this](const auto& delivered) {
        if (delivered.error) note_failure(delivered.error->text);
    });
    if (!made) return std::unexpected(made.error().text);
    producer_ = std::move(*made);
    // Another replay of the topic that runs at the same time ends here: its next commit fails.
    if (auto done = producer_->init_transactions(broker_timeout); !done) {
        return std::unexpected(fmt::format("cannot start a transaction with the id {}: {}", group_,
                                           done.error().text));
    }
    return {};
}

text_result<void> replay::open() {
    const read_plan plan{.cluster = how_.cluster,
                         .topics = {how_.topic},
                         .partition = how_.partition,
                         .start = start_at::beginning,
                         .to_end = true,
                         .group = group_};
    auto opened = topic_reader::open(plan);
    if (!opened) return std::unexpected(opened.error());
    reader_ = std::move(*opened);
    if (!how_.dry_run) {
        if (auto done = open_producer(); !done) return done;
    }
    if (auto done = read_progress(); !done || !how_.to.empty()) return done;
    return later_.find(plan, reader_->parts());
}

// Where each partition goes on.
text_result<void> replay::read_progress() {
    const auto known = read_replay_progress(*reader_, broker_timeout);
    if (!known) return std::unexpected(known.error());
    for (auto& [place, part] : reader_->parts()) {
        auto& of = partitions_[place.second];
        of.done = (*known)[static_cast<std::size_t>(place.second)];
        of.done.begins_at(part.begin);
        const auto first = how_.again ? part.begin : of.done.next();
        part.begin = std::max({part.begin, how_.from, first});
        part.end = std::min(part.end, how_.until);
        of.next = part.begin;
    }
    return {};
}

std::string replay::target_of(const dead_letter& letter) const {
    if (!how_.to.empty()) return how_.to;
    std::string origin(letter.field("topic"));
    // A dead letter of the dead letter topic has nowhere to go back to.
    return origin == how_.topic ? std::string{} : origin;
}

// The partition that the record came from, where there is still one of that number.
std::optional<std::int32_t> replay::partition_of(const dead_letter& letter) {
    const auto number = base::parse_number<std::int32_t>(letter.field("partition"));
    if (!how_.to.empty() || !number) return std::nullopt;
    const std::string topic(letter.field("topic"));
    const auto [known, is_fresh] = partition_counts_.try_emplace(topic, 0);
    if (is_fresh) {
        const auto asked = producer_->topic(topic, broker_timeout);
        if (asked) known->second = static_cast<std::int32_t>(asked->partitions.size());
    }
    if (*number < 0 || *number >= known->second) return std::nullopt;
    return number;
}

void replay::take(const message& what) {
    auto& of = partitions_[what.partition];
    // What lies between two records is none: markers, aborted or compacted records.
    of.done.add(of.next, what.offset - 1);
    of.next = what.offset + 1;
    if (failure_) return;
    if (!how_.again && of.done.has(what.offset)) {
        ++round_.before;
        return;
    }
    const auto letter = letter_of(what);
    if (!matches(how_.filters, letter)) {
        ++round_.not_chosen;
        return;
    }
    const auto target = target_of(letter);
    if (target.empty()) {
        ++round_.without_origin;
        return;
    }
    if (how_.to.empty() && !letter.field("value.size").empty()) {
        ++round_.incomplete;
        return;
    }
    if (how_.to.empty() && letter.is_of_row()) {
        ++round_.rows;
        return;
    }
    if (const auto allowed = how_.cluster.rights.may_write(target); !allowed)
        return note_failure(allowed.error());
    const bool has_later = later_.exist_for(what, letter);
    const bool is_outdated = has_later && is_row_change(avro_.decode(what));
    if (avro_.has_trouble()) {
        failure_ = "cannot decide without the schema registry whether a dead letter is outdated";
        return;
    }
    if (!how_.dry_run) begin();
    if (!how_.dry_run && !is_outdated) send(what, letter, target);
    if (failure_) return;
    ++(is_outdated ? round_.outdated : round_.sent[target]);
    if (has_later && !is_outdated) ++round_.reordered;
    of.done.add(what.offset, what.offset);
    of.is_changed = true;
}

void replay::begin() {
    if (is_begun_) return;
    if (auto begun = producer_->begin_transaction(); !begun)
        return note_failure(begun.error().text);
    is_begun_ = true;
}

void replay::send(const message& what, const dead_letter& letter, const std::string& target) {
    auto headers = what.headers();
    std::erase_if(headers, [](const header& each) { return is_error_header(each.key); });
    connect::kafka::record out{.topic = target,
                               .partition = partition_of(letter),
                               .key = what.key,
                               .value = what.value,
                               .headers = headers};
    if (what.kind == connect::kafka::timestamp_kind::create_time) {
        out.timestamp_ms = what.timestamp_ms;
    }
    auto sent = producer_->send(out, 0);
    while (!sent && sent.error().kind == client_errc::queue_full) {
        producer_->poll(100ms);
        sent = producer_->send(out, 0);
    }
    if (!sent) note_failure(fmt::format("{}: {}", target, sent.error().text));
}

text_result<void> replay::commit() {
    std::vector<group_offset> positions;
    for (auto& [partition, of] : partitions_) {
        if (!of.is_changed) continue;
        positions.push_back({.topic = how_.topic,
                             .partition = partition,
                             .offset = of.done.next(),
                             .metadata = of.done.text()});
        if (positions.back().metadata.size() > replay_progress::text_size_max) {
            return std::unexpected(
                "--filter selects too many separate offset ranges to record the progress; replay "
                "in smaller steps with --from and --until");
        }
        of.is_changed = false;
    }
    auto done = producer_->send_offsets({.group = group_}, positions, broker_timeout);
    if (done) done = producer_->commit_transaction(broker_timeout);
    while (!done && done.error().retriable && !stop_requested())
        done = producer_->commit_transaction(broker_timeout);
    if (!done) return std::unexpected(done.error().text);
    is_begun_ = false;
    return {};
}

// One transaction at most.
text_result<void> replay::one_round() {
    round_ = {};
    const std::chrono::milliseconds interval(stop_interval_ms);
    const auto came = reader_->poll(interval, transaction_records_max,
                                    [this](const message& each) { take(each); });
    if (!came) note_failure(came.error());
    if (!failure_ && is_begun_) {
        if (auto done = commit(); !done) note_failure(done.error());
    }
    if (failure_) {
        if (is_begun_) (void)producer_->abort_transaction(broker_timeout);
        is_begun_ = false;
        return std::unexpected(*failure_);
    }
    for (const auto& [topic, records] : round_.sent)
        counted_.sent[topic] += records;
    counted_.before += round_.before;
    counted_.not_chosen += round_.not_chosen;
    counted_.without_origin += round_.without_origin;
    counted_.incomplete += round_.incomplete;
    counted_.rows += round_.rows;
    counted_.outdated += round_.outdated;
    counted_.reordered += round_.reordered;
    return {};
}

text_result<void> replay::run() {
    if (auto opened = open(); !opened) return opened;
    do {
        if (auto done = one_round(); !done) return done;
        report_job_progress(static_cast<std::size_t>(counted_.total()), reader_->done());
        if (stop_requested()) return std::unexpected("interrupted");
    } while (!reader_->at_end());
    return {};
}

void print_json(const replay& of, const replay_options& how, output& to) {
    const auto& counted = of.counted();
    to.print(R"({{"topic":{},"group":{},"dry_run":{},"replayed":{},"to":{{)",
             json_string(how.topic), json_string(of.group()), how.dry_run, counted.total());
    bool first = true;
    for (const auto& [topic, records] : counted.sent) {
        to.print("{}{}:{}", first ? "" : ",", json_string(topic), records);
        first = false;
    }
    to.print(R"(}},"replayed_before":{},"not_chosen":{},"without_origin":{},"incomplete":{})",
             counted.before, counted.not_chosen, counted.without_origin, counted.incomplete);
    if (counted.rows > 0) to.print(R"(,"rows":{})", counted.rows);
    if (counted.outdated > 0) to.print(R"(,"outdated":{})", counted.outdated);
    if (counted.reordered > 0) to.print(R"(,"reordered":{})", counted.reordered);
    to.put("}\n");
}

void print_text(const replay& of, const replay_options& how, output& to) {
    const auto& counted = of.counted();
    to.print("{} {} records of {}\n", how.dry_run ? "would replay" : "replayed", counted.total(),
             escaped(how.topic));
    for (const auto& [topic, records] : counted.sent)
        to.print("  {:>8} to {}\n", records, escaped(topic));
    if (counted.before > 0) to.print("  {:>8} were replayed before\n", counted.before);
    if (counted.not_chosen > 0) to.print("  {:>8} did not match --filter\n", counted.not_chosen);
    if (counted.without_origin > 0) {
        to.print("  {:>8} skipped: no header names the original topic (use --to)\n",
                 counted.without_origin);
    }
    if (counted.incomplete > 0) {
        to.print("  {:>8} skipped: the value was truncated (use --to to replay them anyway)\n",
                 counted.incomplete);
    }
    if (counted.rows > 0) {
        to.print("  {:>8} skipped: rows of a view, which return when their data is repaired\n",
                 counted.rows);
    }
    if (counted.outdated > 0) {
        to.print("  {:>8} skipped: the topic has a later record of the same row\n",
                 counted.outdated);
    }
    if (counted.reordered > 0) {
        to.print("warning: {} of the replayed records follow a later record with the same key\n",
                 counted.reordered);
    }
    if (!how.dry_run) to.print("progress is kept in group {}\n", escaped(of.group()));
}

std::optional<int> parse_replay(const arguments& given, replay_options& into) {
    const verb_title title{"weir dlq replay",
                           "Sends dead letters back to their original topics, each exactly once."};
    const std::initializer_list<verb_option> table = {
        {"topic", &into.topic, "The dead letter topic", "TOPIC"},
        bootstrap_option(into.broker),
        file_option(into.broker),
        config_option(into.broker),
        registry_option(into.broker),
        {"--to", &into.to, "Send the records to this topic", "TOPIC",
         "the original topic of each record"},
        {"--filter", &into.filter_texts,
         "Select records by an error header, as in connector.name=hook. * and ? are "
         "wildcards. If repeated, all filters must match",
         "FIELD=VALUE", "all records"},
        {"--partition", &into.partition, "Read only this partition", "N", "all"},
        {"--from", &into.from, "Start at this offset", "OFFSET", "the oldest"},
        {"--until", &into.until, "Stop before this offset", "OFFSET", "the end"},
        {"--dry-run", &into.dry_run, "Count the records without sending them"},
        {"--again", &into.again, "Include records that were already replayed"},
        {"--json", &into.json, "Print the result as JSON"},
    };
    if (const auto ended = parse_options(given, title, table)) return ended;
    for (const auto& each : into.filter_texts) {
        const auto parsed = parse_filter(each);
        if (!parsed) {
            fmt::print(stderr, "--filter: '{}' is not FIELD=VALUE\n", each);
            return exit_usage;
        }
        into.filters.push_back(*parsed);
    }
    if (into.to == into.topic) {
        fmt::print(stderr, "--to: cannot replay a dead letter topic into itself\n");
        return exit_usage;
    }
    auto cluster = cluster_of(into.broker);
    if (!cluster) return exit_usage;
    into.cluster = std::move(*cluster);
    return std::nullopt;
}

}  // namespace

int dlq_replay(const arguments& given) {
    replay_options how;
    if (const auto ended = parse_replay(given, how)) return *ended;
    replay all(how);
    const auto done = all.run();
    output to(STDOUT_FILENO);
    if (done || all.counted().total() > 0) {
        how.json ? print_json(all, how, to) : print_text(all, how, to);
    }
    to.flush();
    return done ? exit_ok : fail("dlq replay", done.error());
}

}  // namespace weir::cli::verbs
