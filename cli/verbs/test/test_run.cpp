#include "cli/verbs/test/test_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text/glob.hpp"
#include "base/text/numbers.hpp"
#include "base/time/clock.hpp"
#include "cli/verbs/local_steps.hpp"
#include "cli/verbs/test/test_types.hpp"
#include "cli/verbs/test/test_view.hpp"
#include "connect/data/column_types.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/pipeline/view_check.hpp"
#include "transforms/sql/records/column_decoder.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::cli {
namespace {

namespace data = connect::data;
using connect::data::topic_record;
using connect::pipeline::component;
using connect::pipeline::component_kind;
using connect::pipeline::test_record;
using step_result = std::expected<void, std::string>;

constexpr int chain_max = 32;
// The clock of windows in a case without `now`: the year 10000, so that no event is in the future.
constexpr std::int64_t distant_time_us = 253'402'300'800'000'000;

bool reads(const component& of, std::string_view topic) {
    return std::ranges::any_of(of.from,
                               [&](const auto& each) { return base::glob_matches(each, topic); });
}

// The transforms, each after those that write its input. In a cycle, the file's order decides.
std::vector<const component*> writers_first(const connect::pipeline::pipeline& of) {
    std::vector<const component*> order;
    for (const auto& each : of.components) {
        if (each.kind == component_kind::transform) order.push_back(&each);
    }
    for (auto next = order.begin(); next != order.end(); ++next) {
        const auto is_ready = [&](const component* reader) {
            return std::none_of(next, order.end(), [&](const component* writer) {
                const auto is_read = [&](const auto& route) { return reads(*reader, route.to); };
                return writer != reader &&
                       (std::ranges::any_of(writer->routes, is_read) ||
                        std::ranges::count(reader->from, writer->late_topic) > 0);
            });
        };
        const auto ready = std::find_if(next, order.end(), is_ready);
        if (ready != order.end()) std::rotate(next, ready, ready + 1);
    }
    return order;
}

// Cases are written in JSON, and run without a registry.
connect::pipeline::pipeline without_avro(const connect::pipeline::pipeline& of) {
    connect::pipeline::pipeline out;
    out.components = of.components;
    for (auto& each : out.components) {
        if (each.key_converter.is_avro()) each.key_converter.name = "auto";
        if (each.value_converter.is_avro()) each.value_converter.name = "auto";
        each.stream.writes_avro_keys = each.stream.writes_avro_values = false;
    }
    return out;
}

class case_run {
  public:
    case_run(const connect::pipeline::pipeline& of, const connect::pipeline::test_case& test,
             std::int64_t now_ms)
        : now_ms_(now_ms), name_(test.component) {
        for (const auto& each : of.components) {
            const bool is_transform = each.kind == component_kind::transform;
            if (name_.empty() ? !is_transform : each.name != name_) continue;
            auto& added = stages_.emplace_back(&each);
            // The file has been checked.
            if (is_transform && !each.is_stateful)
                added.sql = std::move(*transforms::views::make_transform(each.stream));
        }
        if (test.tables) tables_ = *test.tables;
        for (const auto* each : writers_first(of)) {
            if (!each->is_stateful) continue;
            const bool has_clock = test.now || transforms::views::follows_clock(each->stream.sql);
            const auto clock_us = has_clock ? now_ms * 1000 : distant_time_us;
            // One that is not tested still shows whether its result is a table.
            if (is_tested(*each) || !test.tables)
                views_.emplace_back(each, std::make_unique<test_view>(*each, memory_, clock_us));
            for (const auto& topic : each->from) {
                if (!test.tables && is_table_topic(of, topic)) tables_.push_back(topic);
            }
        }
    }

    // Returns whether a stateful transform reads the topic.
    bool declare(const connect::pipeline::test_topic_types& types) {
        const auto event = definition_event(types);
        bool is_read = false;
        for (const auto& [of, view] : views_)
            is_read |= view->declare({.topic = types.topic, .value = event});
        return is_read;
    }

    step_result feed(const test_record& input) {
        if (stages_.empty())
            return std::unexpected(
                "the file has no transform; to test smt, set component = \"NAME\"");
        const auto time = input.timestamp ? test_time_ms(*input.timestamp) : now_ms_;
        if (!time) return std::unexpected(time.error());
        std::vector<data::record_header> headers;
        headers.reserve(input.headers.size());
        for (const auto& [key, value] : input.headers)
            headers.push_back({key, value});
        const auto topic = topic_of(input);
        if (topic.empty()) return std::unexpected("the record needs a topic = \"...\"");
        const topic_record record{.topic = topic,
                                  .offset = offsets_[topic]++,
                                  .timestamp_ms = *time,
                                  .key = input.key,
                                  .value = input.value,
                                  .headers = headers};
        const bool is_read = std::ranges::any_of(stages_, [&](const auto& each) {
            return each.of->kind == component_kind::source || reads(*each.of, topic);
        });
        if (!is_read)
            return std::unexpected(fmt::format("no tested component reads the topic {}", topic));
        if (input.key) keyed_inputs_.insert(topic);
        const auto& first = *stages_.front().of;
        if (first.kind != component_kind::transform) return run_steps(first, record);
        if (auto passed = run_sql(record, 0); !passed) return passed;
        return run_views();
    }

    step_result close_windows() {
        for (const auto& each : views_) {
            each.run->end();
            if (auto done = run_views(); !done) return done;
        }
        return {};
    }

    std::string topic_of(const test_record& input) const {
        return input.topic.empty() ? default_topic() : input.topic;
    }

    test_records take() { return std::move(out_); }

  private:
    struct stage {
        const component* of;
        std::unique_ptr<data::stream_transform> sql = {};  // if it is stateless
    };
    struct view {
        const component* of;
        std::unique_ptr<test_view> run;
    };

    bool is_tested(const component& of) const { return name_.empty() || of.name == name_; }

    // The one topic that the tested components read and do not write; empty if there is none.
    std::string default_topic() const {
        std::set<std::string> topics;
        for (const auto& each : stages_) {
            topics.insert(each.of->from.begin(), each.of->from.end());
            if (each.of->kind == component_kind::source) topics.insert(each.of->topic);
        }
        for (const auto& each : stages_) {
            for (const auto& route : each.of->routes)
                topics.erase(route.to);
            topics.erase(each.of->late_topic);
        }
        return topics.size() == 1 && connect::pipeline::is_topic_name(*topics.begin())
                   ? *topics.begin()
                   : "";
    }

    test_record& note(const topic_record& of) {
        auto& added = out_.emplace_back();
        added.topic = of.topic;
        added.key = of.key;
        added.value = of.value;
        added.is_tombstone = !of.value;
        added.timestamp = std::to_string(of.timestamp_ms);
        for (const auto& [key, value] : of.headers) {
            if (key != data::types_header) added.headers.emplace_back(key, value.value_or(""));
        }
        return added;
    }
    void note_error(const component& in, topic_record record, std::string reason) {
        record.topic = in.errors.dead_letter_topic;
        note(record).error = std::move(reason);
    }

    step_result run_sql(const topic_record& record, int depth) {
        if (depth > chain_max) return std::unexpected("the records loop between transforms");
        for (const auto& [of, run] : views_) {
            if (is_tested(*of)) run->add(record);
        }
        for (const auto& [of, sql] : stages_) {
            if (!sql) continue;
            std::vector<topic_record> results;
            const auto done = sql->apply(record, now_ms_ * 1000, memory_, results);
            auto reason = done ? std::string() : of->describe(done.error().problem);
            for (const auto& each : results) {
                if (reason.empty()) reason = connect::pipeline::check_output_topic(each.topic);
            }
            if (!reason.empty()) {
                note_error(*of, record, std::move(reason));
                continue;
            }
            for (const auto& each : results) {
                if (auto passed = write(each, depth + 1); !passed) return passed;
            }
        }
        return {};
    }

    step_result write(topic_record result, int depth) {
        result.offset = offsets_[std::string(result.topic)]++;
        note(result);
        return run_sql(result, depth);
    }

    // A chained view processes all results of one upstream step as a single step.
    step_result run_views() {
        const auto has_work = [](const view& each) { return each.run->has_work(); };
        for (int round = 0; std::ranges::any_of(views_, has_work); ++round) {
            auto tables = tables_;
            for (const auto& each : views_) {
                if (auto done = step(each, tables, round); !done) return done;
                for (const auto& result : each.run->results(tables)) {
                    // A kind that is only assumed counts if the case itself writes rows there.
                    const bool counts = result.is_certain || keyed_inputs_.contains(result.name);
                    if (counts && result.kind != data::result_kind::stream)
                        tables.push_back(result.name);
                }
            }
        }
        return {};
    }

    step_result step(const view& next, const std::vector<std::string>& tables, int depth) {
        if (!next.run->has_work()) return {};
        for (auto& [record, error] : next.run->step(tables)) {
            if (record.timestamp_ms < 0) record.timestamp_ms = now_ms_;
            if (!error.empty()) {
                note_error(*next.of, record, std::move(error));
            } else if (auto passed = write(record, depth); !passed) {
                return passed;
            }
        }
        return {};
    }

    step_result run_steps(const component& of, const topic_record& record) {
        const auto made = verbs::run_smt(of, record, nullptr, memory_);
        if (made.is_bad_record) {
            note_error(of, record, made.error);
        } else if (!made.error.empty()) {
            return std::unexpected(made.error);
        }
        if (made.record) note(*made.record);
        return {};
    }

    std::int64_t now_ms_;
    std::string name_;
    std::vector<stage> stages_;
    std::vector<std::string> tables_;
    std::set<std::string> keyed_inputs_;
    std::map<std::string, std::int64_t> offsets_;
    data::arena memory_;
    std::vector<view> views_;  // writers first
    test_records out_;
};

}  // namespace

std::expected<std::int64_t, std::string> test_time_ms(const std::string& text) {
    const auto number = base::parse_number<std::int64_t>(text);
    if (number && *number >= 0 && *number < INT64_MAX / 1000) return *number;
    data::arena memory;
    transforms::sql::call_context in{.memory = memory};
    transforms::sql::datum time;
    const transforms::sql::column_decoder by({.is = data::encoding::zoned_timestamp});
    if (!by.decode(in, data::make_string(text), time)) return std::unexpected(in.error);
    return time.integer / 1000;
}

std::expected<test_records, std::string> run_test_case(const connect::pipeline::pipeline& of,
                                                       const connect::pipeline::test_case& test) {
    const auto now_ms = test.now ? test_time_ms(*test.now) : base::wall_ms();
    if (!now_ms) return std::unexpected(fmt::format("{}: now: {}", test.place, now_ms.error()));
    const auto tested = without_avro(of);
    case_run run(tested, test, *now_ms);
    // The records of a case view their input until it ends.
    auto input = test.input;
    for (const auto& types : test.types) {
        bool is_used = run.declare(types);
        for (auto& each : input) {
            if (run.topic_of(each) != types.topic) continue;
            auto typed = with_types(each, types);
            if (!typed) return std::unexpected(typed.error());
            each = std::move(*typed);
            is_used = true;
        }
        if (!is_used)
            return std::unexpected(fmt::format("{}: types: no input record has the topic {}",
                                               types.place, types.topic));
    }
    for (const auto& each : input) {
        if (auto fed = run.feed(each); !fed)
            return std::unexpected(fmt::format("{}: {}", each.place, fed.error()));
    }
    if (auto closed = run.close_windows(); !closed)
        return std::unexpected(fmt::format("{}: {}", test.place, closed.error()));
    return run.take();
}

}  // namespace weir::cli
