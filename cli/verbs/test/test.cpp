// weir test: runs the [[test]] cases of a pipeline and compares their results.
#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "cli/client/loading.hpp"
#include "cli/client/option_table.hpp"
#include "cli/verbs/test/test_run.hpp"
#include "cli/verbs/verbs.hpp"
#include "transforms/sql/values/json_value.hpp"

namespace weir::cli {
namespace {

using connect::pipeline::test_record;

// JSON is compared by its meaning: not by blanks, the order of members, or zeros after the point.
bool is_same_content(const std::string& expected, const std::optional<std::string>& found) {
    if (!found || expected == *found) return found.has_value();
    connect::data::arena memory;
    transforms::sql::call_context in{.memory = memory};
    const auto* left = transforms::sql::read_json(in, expected);
    const auto* right = transforms::sql::read_json(in, *found);
    return left != nullptr && right != nullptr &&
           transforms::sql::order_of_json(*left, *right, memory) == 0;
}

// The first part that differs; empty if none does.
std::string_view differing_part(const test_record& expected, const test_record& found) {
    if (expected.error.has_value() != found.error.has_value()) return "error";
    if (expected.error && !found.error->contains(*expected.error)) return "error";
    if (!expected.topic.empty() && expected.topic != found.topic) return "topic";
    if (expected.key && !is_same_content(*expected.key, found.key)) return "key";
    if (expected.value && !is_same_content(*expected.value, found.value)) return "value";
    if (!expected.error && expected.is_tombstone != found.is_tombstone) return "value";
    if (expected.timestamp && test_time_ms(*expected.timestamp) != test_time_ms(*found.timestamp))
        return "timestamp";
    const auto has = [&](const auto& header) {
        return std::ranges::count(found.headers, header) > 0;
    };
    return std::ranges::all_of(expected.headers, has) ? "" : "headers";
}

std::string shown_record(const test_record& of, std::string_view differs = {}) {
    std::vector<std::string> parts;
    if (!of.topic.empty()) parts.push_back("topic " + of.topic);
    if (of.key) parts.push_back("key " + *of.key);
    if (of.value) parts.push_back("value " + *of.value);
    if (of.is_tombstone) parts.emplace_back("tombstone");
    if (differs == "timestamp") {
        const auto time = test_time_ms(*of.timestamp);
        parts.push_back(time ? fmt::format("timestamp {}", *time) : time.error());
    }
    for (const auto& [key, value] : of.headers)
        parts.push_back(fmt::format("header {}={}", key, value));
    if (of.error) parts.push_back("error: " + *of.error);
    return base::log_line_of(fmt::to_string(fmt::join(parts, ", ")), base::log_format::text);
}

// Why the case fails; empty if it passes.
std::string failure_of(const connect::pipeline::pipeline& of,
                       const connect::pipeline::test_case& test) {
    const auto found = run_test_case(of, test);
    if (!found) return found.error();
    for (std::size_t index = 0; index < test.expected.size(); ++index) {
        const auto& expected = test.expected[index];
        if (index == found->size())
            return fmt::format("{}: record {} is missing\n    expected: {}", expected.place,
                               index + 1, shown_record(expected));
        const auto part = differing_part(expected, (*found)[index]);
        if (part.empty()) continue;
        return fmt::format("{}: record {} differs in its {}\n    expected: {}\n    got:      {}",
                           expected.place, index + 1, part, shown_record(expected, part),
                           shown_record((*found)[index], part));
    }
    const auto count = test.expected.size();
    if (found->size() == count) return {};
    return fmt::format("{}: record {} is not expected\n    got:      {}", test.place, count + 1,
                       shown_record((*found)[count]));
}

// No connector runs, so a test needs neither its options nor its secrets.
bool is_of_connection(const weir::config::problem& what) {
    for (const auto* part : {".smt", ".transforms", ".predicates", "converter"}) {
        if (what.key.contains(part)) return false;
    }
    return std::ranges::any_of(std::array{"source.", "sink.", "kafka.", "broker.", "node."},
                               [&](const char* table) { return what.key.starts_with(table); });
}

}  // namespace

int test_pipeline(const arguments& given) {
    std::string path = "weir.toml";
    bool json = false;
    const verb_title title{"weir test", "Runs the [[test]] cases of a pipeline, without a broker."};
    const std::initializer_list<verb_option> table = {
        {"file", &path, "A pipeline file, or a directory whose *.toml files form one pipeline",
         "FILE|DIR", path},
        {"--json", &json, "Print one JSON object per case"},
    };
    if (const auto ended = parse_options(given, title, table)) return *ended;
    auto read = pipeline_loader(path).load(false);
    std::erase_if(read.errors, is_of_connection);
    const auto& tests = read.result.tests;
    if (read.errors.empty() && tests.empty())
        read.errors.push_back({path, "test", "there is no [[test]]"});
    for (const auto& each : read.errors)
        fmt::print(stderr, "{}\n", each.text());
    if (!read.errors.empty()) return exit_usage;
    std::size_t failed = 0;
    for (const auto& each : tests) {
        const auto failure =
            weir::config::without_secrets(failure_of(read.result, each), read.secrets);
        if (!failure.empty()) ++failed;
        if (json) {
            fmt::print("{{\"name\":{},\"ok\":{},\"failure\":{}}}\n", json_text(each.name),
                       failure.empty(), json_text(failure));
        } else if (failure.empty()) {
            fmt::print("ok    {}\n", each.name);
        } else {
            fmt::print("FAIL  {}\n  {}\n", each.name, failure);
        }
    }
    if (!json) fmt::print("{} passed, {} failed\n", tests.size() - failed, failed);
    return failed == 0 ? exit_ok : exit_failed;
}

}  // namespace weir::cli
