#include "connect/pipeline/shared_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "base/json/value.hpp"
#include "base/text/java_regex.hpp"
#include "base/text/lists.hpp"
#include "config/units.hpp"
#include "connect/pipeline/connect_keys.hpp"
#include "connect/pipeline/reader.hpp"
#include "connect/pipeline/topic_pattern.hpp"

namespace weir::connect::pipeline {
namespace {

// The table has no column for the content, which only these two options need.
constexpr plugin::option_row shared_row(plugin::option_row row) {
    if (row.name.ends_with(".converter.schema.registry.url")) row.content = WEIR_OPTION_ADDRESS;
    return row;
}

constexpr shared_option rows[] = {
#define X(name, type, initial, valid, use, same_as, text)                                         \
    {shared_row({name, WEIR_OPTION_##type, initial, valid, false, false, text}), option_use::use, \
     same_as},
#include "connect/pipeline/shared_options.tbl"
#undef X
};

using outcome = std::expected<void, std::string>;

// Reads the settings of one component, each by its name.
class applier {
  public:
    applier(const shared_settings& from, component& to, std::vector<config::problem>& errors)
        : from_(from), to_(to), errors_(errors) {}

    void apply() {
        check_doubles();
        for (const auto& each : from_) {
            const auto done = take(each.value);
            if (done) continue;
            const auto shown = each.value.secret ? std::string("invalid value") : done.error();
            errors_.push_back({.place = each.place, .key = each.value.name, .reason = shown});
        }
        if (!to_.errors.dead_letter_topic.empty() && !has("tolerance")) {
            to_.errors.tolerated = tolerance::all;
        }
    }

  private:
    static std::string_view our_name(const shared_setting& of) {
        for (const auto& each : rows) {
            if (each.row.name == of.value.name && !each.same_as.empty()) return each.same_as;
        }
        return of.value.name;
    }
    // Under our name or Connect's.
    bool has(std::string_view name) const {
        return std::ranges::any_of(from_, [&](const auto& each) { return our_name(each) == name; });
    }

    // One option under two names.
    void check_doubles() {
        for (std::size_t index = 0; index < from_.size(); ++index) {
            for (std::size_t before = 0; before < index; ++before) {
                if (our_name(from_[index]) != our_name(from_[before])) continue;
                errors_.push_back(
                    {.place = from_[index].place,
                     .key = from_[index].value.name,
                     .reason = fmt::format("sets the same option as {} at {}; remove one of them",
                                           from_[before].value.name, from_[before].place)});
            }
        }
    }

    outcome take(const plugin::component_setting& value) {
        const auto& name = value.name;
        if (name == "topic") return topic(value.text);
        if (name == "was") return former_name(value.text);
        if (name == "partitions") to_.partitions = static_cast<std::int32_t>(value.integer);
        if (name == "compact") to_.compact = value.integer != 0;
        if (name == "delivery" && value.text == "at_least_once") {
            to_.delivery = delivery_mode::at_least_once;
        }
        if (name == "commit_interval") to_.commit_interval = milliseconds(value.integer);
        if (name == "record_bytes_max" || name == "producer.override.max.request.size") {
            to_.record_bytes_max = value.integer;
        }
        if (name == "from") return topics(value.items);
        if (name == "topics") return topics(connect_list(base::join(value.items, ",")));
        if (name == "topics.regex") return topics_matching(value.text);
        if (name == "producer.override.compression.type") to_.compression = value.text;
        if (name == "group" || name == "consumer.override.group.id") {
            if (value.text.empty()) return std::unexpected("the group name must not be empty");
            to_.group = value.text;
        }
        if (name == "start_offsets") return start_offsets(value.text);
        if (name == "start") to_.from_beginning = value.text == "beginning";
        if (name == "consumer.override.auto.offset.reset") {
            to_.from_beginning = value.text == "earliest";
        }
        if (name == "tasks" || name == "tasks.max") {
            to_.tasks = static_cast<std::int32_t>(value.integer);
        }
        if (name == "assignment") to_.assignment = value.text;
        if (name == "align_inputs") to_.aligns_inputs = value.integer != 0;
        if (name == "types_header") to_.types_header = value.integer != 0;
        if (name == "header_format") to_.has_connect_headers = value.text == "connect";
        if (name == "sql") to_.stream.sql = value.text;
        if (name == "to") to_.topic = to_.stream.to = value.text;
        if (name == "format" && value.text == "debezium")
            to_.stream.format = data::stream_format::debezium;
        if (name == "input")
            to_.stream.input = data::stream_input_named(value.text).value_or(to_.stream.input);
        if (name == "missing_columns") to_.stream.missing_is_null = value.text == "null";
        if (name == "stateful") to_.stream.keeps_state = value.integer != 0;
        if (name == "emit") to_.stream.emits_once = value.text == "final";
        if (name == "grace") to_.stream.grace_us = value.integer * 1000;
        if (name == "idle") to_.stream.idle_us = value.integer * 1000;
        if (name == "on_gap") to_.stream.accepts_gaps = value.text == "accept";
        if (name == "state_max") to_.state_bytes_max = value.integer;
        if (name == "late") {
            if (auto reason = check_output_topic(value.text); !reason.empty())
                return std::unexpected(std::move(reason));
            to_.late_topic = value.text;
            to_.stream.copies_late = !value.text.empty();
        }
        return errors(value);
    }

    outcome errors(const plugin::component_setting& value) {
        const auto& name = value.name;
        auto& into = to_.errors;
        if (name == "tolerance" || name == "errors.tolerance") {
            into.tolerated = value.text == "all" ? tolerance::all : tolerance::none;
        }
        if (name == "dlq" || name == "errors.deadletterqueue.topic.name") {
            if (!is_topic_name(value.text)) return std::unexpected(bad_name(value.text));
            into.dead_letter_topic = value.text;
        }
        if (name == "retry.for") into.retry_for = milliseconds(value.integer);
        if (name == "errors.retry.timeout") {
            constexpr auto for_ever = std::numeric_limits<std::int64_t>::max() / 1'000'000;
            into.retry_for = milliseconds(value.integer < 0 ? for_ever : value.integer);
        }
        if (name == "retry.backoff") return backoff(value.text);
        if (name == "errors.retry.delay.max.ms") {
            into.retry_backoff_max = milliseconds(value.integer);
            into.retry_backoff_min = std::min(into.retry_backoff_min, into.retry_backoff_max);
        }
        if (name == "log_errors" || name == "errors.log.enable") into.log = value.integer != 0;
        if (name == "log_records" || name == "errors.log.include.messages") {
            into.log_with_message = value.integer != 0;
        }
        return {};
    }

    outcome former_name(const std::string& name) {
        if (auto why = check_component_name(name); !why.empty()) return std::unexpected(why);
        if (name != to_.name) to_.was = name;
        return {};
    }

    outcome start_offsets(const std::string& text) {
        to_.start_offsets = text;
        if (to_.kind == component_kind::sink)
            return text == "group" ? outcome() : std::unexpected("must be \"group\" in a sink");
        const auto list = base::json::value::parse(text, 8).value_or(base::json::value());
        bool is_valid = !list.items().empty();
        for (const auto& each : list.items()) {
            const std::size_t members = each["offset"].is_object() ? 2 : 1;
            if (!each["partition"].is_object() || each.members().size() != members)
                is_valid = false;
        }
        if (is_valid) return {};
        return std::unexpected(R"(must be JSON such as [{"partition": {...}, "offset": {...}}])");
    }

    outcome topic(const std::string& text) {
        // A template is its connector's business.
        to_.topic = text;
        if (text.find('{') != std::string::npos || is_topic_name(text)) return {};
        return std::unexpected(bad_name(text));
    }

    outcome topics(const std::vector<std::string>& patterns) {
        for (const auto& each : patterns) {
            if (!is_topic_pattern(each)) return std::unexpected(bad_name(each));
        }
        to_.from = patterns;
        return {};
    }

    outcome topics_matching(const std::string& regex) {
        if (regex.empty()) return std::unexpected("must not be empty");
        const auto matcher = base::java_regex::of_pattern(regex);
        if (!matcher) return std::unexpected(matcher.error());
        to_.from_regex = regex;
        to_.from_matcher = matcher->compiled();
        const auto patterns = patterns_of_regex(regex);
        return patterns ? topics(*patterns) : topics({pattern_around_regex(regex)});
    }

    // "200ms..30s", or one pause.
    outcome backoff(const std::string& text) {
        const auto dots = text.find("..");
        const auto low = config::parse_duration(std::string_view(text).substr(0, dots));
        const auto high = dots == std::string::npos
                              ? low
                              : config::parse_duration(std::string_view(text).substr(dots + 2));
        if (!low || !high || *low < 1 || *low > *high) {
            return std::unexpected(
                fmt::format("'{}' is not a range of durations, such as \"200ms..30s\"", text));
        }
        to_.errors.retry_backoff_min = milliseconds(*low);
        to_.errors.retry_backoff_max = milliseconds(*high);
        return {};
    }

    static std::string bad_name(std::string_view text) {
        return fmt::format(
            "'{}' is not a valid topic name: use up to 249 letters, digits, . _ and -", text);
    }

    const shared_settings& from_;
    component& to_;
    std::vector<config::problem>& errors_;
};

}  // namespace

std::span<const shared_option> shared_options() {
    return rows;
}

std::vector<std::pair<std::string, std::string>> state_options(const component& of) {
    std::vector<std::pair<std::string, std::string>> out = {
        {"emit", of.stream.emits_once ? "final" : "changes"},
        {"grace", fmt::format("{}ms", of.stream.grace_us / 1000)},
        {"idle", fmt::format("{}ms", of.stream.idle_us / 1000)},
        {"late", of.late_topic},
        {"on_gap", of.stream.accepts_gaps ? "accept" : "refuse"},
        {"state_max", fmt::to_string(of.state_bytes_max)}};
    // Only if it is set, so that the checksums and REST answers of other transforms stay.
    if (of.stream.keeps_state) out.emplace_back("stateful", "true");
    return out;
}

const shared_option* find_shared(component_kind kind, std::string_view name) {
    const auto here = 1U << static_cast<unsigned>(kind);
    for (const auto& each : rows) {
        const bool fits = (static_cast<unsigned>(each.use) & here) != 0;
        if (fits && each.row.name == name) return &each;
    }
    return nullptr;
}

void apply_shared(const shared_settings& from, component& to,
                  std::vector<config::problem>& errors) {
    applier(from, to, errors).apply();
}

}  // namespace weir::connect::pipeline
