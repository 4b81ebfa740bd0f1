#include "cli/pipeline/test_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text/glob.hpp"
#include "base/text/numbers.hpp"
#include "base/time/clock.hpp"
#include "connect/data/column_types.hpp"
#include "connect/kafka/record_views.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/worker/record_decoder.hpp"
#include "transforms/smt/chain.hpp"
#include "transforms/sql/column_decoder.hpp"
#include "transforms/streams/sql_transform.hpp"

namespace weir::cli {
namespace {

namespace data = connect::data;
namespace kafka = connect::kafka;
using connect::pipeline::component;
using connect::pipeline::component_kind;
using connect::pipeline::test_record;
using data::topic_record;
using step_result = std::expected<void, std::string>;

constexpr int chain_max = 32;

bool reads(const component& of, std::string_view topic) {
    return std::ranges::any_of(of.from,
                               [&](const auto& each) { return base::glob_matches(each, topic); });
}

kafka::message message_of(const topic_record& from, data::arena& memory) {
    const auto sent = kafka::record_to_send(from, memory);
    const auto copy_headers = [](const kafka::message::native_headers& of) {
        const auto* first = static_cast<const kafka::header*>(of.data);
        return std::vector(first, first + of.size);
    };
    return {.topic = from.topic,
            .offset = from.offset,
            .key = sent.key,
            .value = sent.value,
            .timestamp_ms = from.timestamp_ms,
            .native = {
                .data = sent.headers.data(), .size = sent.headers.size(), .parse = copy_headers}};
}

class case_run {
  public:
    case_run(const connect::pipeline::pipeline& of, const std::string& name, std::int64_t now_ms)
        : now_ms_(now_ms) {
        for (const auto& each : of.components) {
            const bool is_transform = each.kind == component_kind::transform;
            if (name.empty() ? !is_transform : each.name != name) continue;
            auto& added = stages_.emplace_back(&each);
            // The file has been checked.
            if (is_transform)
                added.sql = std::move(*transforms::streams::make_sql_transform(each.stream));
        }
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
        const auto topic = input.topic.empty() ? default_topic() : input.topic;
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
        return stages_.front().sql ? run_sql(record, 0) : run_steps(*stages_.front().of, record);
    }

    test_records take() { return std::move(out_); }

  private:
    struct stage {
        const component* of;
        std::unique_ptr<data::stream_transform> sql = {};
    };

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
        for (const auto& [of, sql] : stages_) {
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
            for (auto& each : results) {
                each.offset = offsets_[std::string(each.topic)]++;
                note(each);
                if (auto passed = run_sql(each, depth + 1); !passed) return passed;
            }
        }
        return {};
    }

    std::optional<std::string_view> text_of(const data::value& of) {
        if (of.kind == WEIR_NULL) return std::nullopt;
        if (of.kind == WEIR_STRING || of.kind == WEIR_BYTES) return data::text(of);
        return data::text(
            connect::converters::to_json(of, memory_).value_or(data::make_string("")));
    }

    // Input and output are in the form of the component's converters.
    step_result run_steps(const component& of, const topic_record& record) {
        const auto options = std::make_shared<connect::worker::worker_options>();
        options->transforms = transforms::smt::make_chain;
        const connect::worker::task_setup setup{.options = options,
                                                .component = std::make_shared<component>(of)};
        auto tools = connect::worker::make_tools(setup);
        if (!tools) return std::unexpected(tools.error());
        connect::worker::record_decoder decoder(setup, std::move(*tools));
        decoder.set_forms({.key_form = WEIR_FORM_BYTES, .value_form = WEIR_FORM_BYTES});
        const auto made = decoder.decode(message_of(record, memory_));
        if (!made) note_error(of, record, made.error().reason);
        if (!made || !*made) return {};
        const auto& result = **made;
        auto& added = note({.topic = data::view(result.topic),
                            .timestamp_ms = result.timestamp_ms,
                            .key = text_of(result.key),
                            .value = text_of(result.value)});
        for (const auto& each : std::span(result.headers, result.header_count))
            added.headers.emplace_back(data::view(each.key), text_of(each.value).value_or(""));
        return {};
    }

    std::int64_t now_ms_;
    std::vector<stage> stages_;
    std::map<std::string, std::int64_t> offsets_;
    data::arena memory_;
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
    case_run run(of, test.component, *now_ms);
    for (const auto& each : test.input) {
        if (auto fed = run.feed(each); !fed)
            return std::unexpected(fmt::format("{}: {}", each.place, fed.error()));
    }
    return run.take();
}

}  // namespace weir::cli
