// The [[test]] tables of a pipeline file.
#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "connect/pipeline/reader.hpp"

namespace weir::connect::pipeline {
namespace {

using config::document_entry;
using config::document_value;
using config::value_kind;

constexpr std::string_view case_keys[] = {"name",  "component", "now",   "tables",
                                          "types", "input",     "expect"};
constexpr std::string_view record_keys[] = {"topic",     "key",     "value", "tombstone",
                                            "timestamp", "headers", "error"};

std::string json_string(std::string_view text) {
    return fmt::format("\"{}\"", base::log_line_of(text, base::log_format::json));
}

std::string json_of(const document_value& of) {
    std::vector<std::string> parts;
    parts.reserve(of.items.size() + of.entries.size());
    for (const auto& each : of.items)
        parts.push_back(json_of(each));
    for (const auto& each : of.entries)
        parts.push_back(json_string(each.key) + ":" + json_of(each.value));
    if (of.kind == value_kind::list) return fmt::format("[{}]", fmt::join(parts, ","));
    if (of.kind == value_kind::table) return fmt::format("{{{}}}", fmt::join(parts, ","));
    return of.kind == value_kind::text || of.kind == value_kind::date ? json_string(of.text)
                                                                      : of.text;
}

std::string content_of(const document_value& of) {
    return of.kind == value_kind::list || of.kind == value_kind::table ? json_of(of) : of.text;
}

class test_reader {
  public:
    explicit test_reader(reading& into) : into_(into) {}

    void read_case(const document_value& from) {
        test_case out{.name = fmt::format("test {}", into_.result.tests.size() + 1),
                      .place = from.place};
        for (const auto& each : from.entries) {
            check_key(each, case_keys);
            if (each.key == "name") out.name = content_of(each.value);
            if (each.key == "now") out.now = content_of(each.value);
            if (each.key == "component") out.component = component_named(each.value);
            if (each.key == "tables") out.tables = read_tables(each.value);
            if (each.key == "types") out.types = read_types(each.value);
            if (each.key == "input") out.input = read_records(each);
            if (each.key == "expect") out.expected = read_records(each);
        }
        if (out.input.empty()) error(from.place, "input", "is required: at least one record");
        if (config::find_entry(from, "expect") == nullptr)
            error(from.place, "expect", "is required; write expect = [] for no output");
        into_.result.tests.push_back(std::move(out));
    }

  private:
    void error(const std::string& place, std::string_view key, std::string reason) {
        into_.errors.push_back({place, fmt::format("test.{}", key), std::move(reason)});
    }

    void check_key(const document_entry& of, std::span<const std::string_view> known) {
        if (std::ranges::count(known, of.key) > 0) return;
        error(of.place, of.key,
              fmt::format("unknown key; the keys are {}", fmt::join(known, ", ")));
    }

    // "errors" or "transform.errors"
    std::string component_named(const document_value& written) {
        std::vector<std::string_view> names;
        for (const auto& each : into_.result.components) {
            const auto whole = fmt::format("{}.{}", table_of(each.kind), each.name);
            if (written.text == each.name || written.text == whole) return each.name;
            names.push_back(each.name);
        }
        error(written.place, "component",
              fmt::format("there is no component '{}'; the file has: {}", written.text,
                          fmt::join(names, ", ")));
        return {};
    }

    std::vector<std::string> read_tables(const document_value& from) {
        if (from.kind != value_kind::list) error(from.place, "tables", "must be a list of topics");
        std::vector<std::string> out;
        for (const auto& item : from.items) {
            const auto reads = [&](const component& each) {
                // The topics of SQL with an error are not known.
                if (each.kind == component_kind::transform && each.routes.empty()) return true;
                return each.is_stateful && std::ranges::count(each.from, item.text) > 0;
            };
            if (std::ranges::none_of(into_.result.components, reads))
                error(item.place, "tables", "no stateful transform reads the topic " + item.text);
            out.push_back(item.text);
        }
        return out;
    }

    std::vector<test_topic_types> read_types(const document_value& from) {
        constexpr auto usage =
            "must be a table of topics, as in { \"shop.orders\" = { id = \"integer\" } }";
        if (from.kind != value_kind::table) error(from.place, "types", usage);
        std::vector<test_topic_types> out;
        for (const auto& topic : from.entries) {
            if (topic.value.kind != value_kind::table) error(topic.place, "types", usage);
            out.push_back({topic.key, topic.place, {}});
            for (const auto& each : topic.value.entries) {
                if (each.value.kind != value_kind::text) error(each.place, "types", usage);
                out.back().columns.push_back({each.place, each.key, each.value.text});
            }
        }
        return out;
    }

    std::vector<test_record> read_records(const document_entry& from) {
        const bool is_input = from.key == "input";
        if (from.value.kind != value_kind::list) return {read_record(from.value, is_input)};
        std::vector<test_record> out;
        out.reserve(from.value.items.size());
        for (const auto& each : from.value.items)
            out.push_back(read_record(each, is_input));
        return out;
    }

    // A text alone is the value.
    test_record read_record(const document_value& from, bool is_input) {
        test_record out{.place = from.place};
        if (from.kind != value_kind::table) out.value = content_of(from);
        for (const auto& each : from.entries) {
            check_key(each,
                      std::span(record_keys).first(std::size(record_keys) - (is_input ? 1 : 0)));
            if (each.key == "topic") out.topic = content_of(each.value);
            if (each.key == "key") out.key = content_of(each.value);
            if (each.key == "value") out.value = content_of(each.value);
            if (each.key == "timestamp") out.timestamp = content_of(each.value);
            if (each.key == "error") out.error = content_of(each.value);
            if (each.key == "tombstone") {
                out.is_tombstone = each.value.text == "true";
                if (!out.is_tombstone) error(each.place, each.key, "must be true or omitted");
            }
            if (each.key != "headers") continue;
            if (each.value.kind != value_kind::table)
                error(each.place, each.key, "must be a table");
            for (const auto& header : config::flattened(each.value))
                out.headers.emplace_back(header.name, content_of(*header.value));
        }
        if (out.is_tombstone && out.value) error(from.place, "value", "a tombstone has no value");
        if (is_input && !out.is_tombstone && !out.value)
            error(from.place, "value", "is required, or tombstone = true");
        return out;
    }

    reading& into_;
};

}  // namespace

void read_tests(const document_entry& from, reading& into) {
    if (from.value.kind != value_kind::list)
        return into.errors.push_back({from.place, from.key, "write each case as [[test]]"});
    for (const auto& each : from.value.items)
        test_reader(into).read_case(each);
}

}  // namespace weir::connect::pipeline
