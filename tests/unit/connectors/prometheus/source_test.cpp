// Goal: what targets expose becomes records with its labels, values and times, and one target does
// not disturb another. Method: texts for the parser; the task against servers of this process.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "connectors/prometheus/prometheus_source.hpp"
#include "tests/unit/connectors/http/component.hpp"
#include "tests/unit/connectors/http/stub_server.hpp"

namespace weir::connectors::prometheus {
namespace {

using testing::HasSubstr;

constexpr std::string_view plain_text =
    "# HELP http_requests_total The \\\\ total\\nof it.\n"
    "# TYPE http_requests_total counter\n"
    "http_requests_total{method=\"post\",code=\"200\",} 1027 1395066363000\n"
    "http_requests_total{ method = \"p\\\"\\\\\\n\" } 3\r\n"
    "\n# a comment\nalone 12.47\nnothing NaN\nmuch +Inf\nlittle -Inf -3982045\n"
    "# TYPE seconds histogram\nseconds_bucket{le=\"0.05\"} 24054\n"
    "seconds_bucket{le=\"+Inf\"} 144320\nseconds_sum 53423\nseconds_count 144320\n";

std::expected<exposition, std::string> parse(std::string_view text, bool is_openmetrics = false,
                                             exposition_limits limits = {}) {
    exposition out;
    const auto parsed = parse_exposition(text, is_openmetrics, limits, out);
    if (!parsed) return std::unexpected(parsed.error());
    return out;
}

TEST(exposition, reads_the_text_format) {
    const auto got = parse(plain_text);
    ASSERT_TRUE(got) << got.error();
    ASSERT_EQ(got->samples.size(), 10U);
    EXPECT_EQ(got->samples[0].timestamp_ms, 1395066363000);
    EXPECT_EQ(got->samples[0].label_count, 2U);
    EXPECT_EQ(got->labels[2].value, "p\"\\\n");
    EXPECT_EQ(got->families[0].help, "The \\ total\nof it.");
    EXPECT_TRUE(std::isnan(got->samples[3].value));
    EXPECT_TRUE(std::isinf(got->samples[4].value));
    EXPECT_EQ(got->samples[5].timestamp_ms, -3982045);
    for (std::size_t index = 6; index < 10; ++index)
        EXPECT_EQ(got->families[got->samples[index].family].name, "seconds");
}

TEST(exposition, reads_openmetrics_with_its_seconds_and_exemplars) {
    const auto got = parse(
        "# TYPE foo counter\n# UNIT foo seconds\nfoo_total 17.0 1520879607.789 # {trace=\"a\"} 1\n"
        "foo_created 1520430000.123\n# EOF\n",
        true);
    ASSERT_TRUE(got) << got.error();
    EXPECT_EQ(got->samples[0].timestamp_ms, 1520879607789);
    EXPECT_EQ(got->families[got->samples[1].family].type, "counter");
    EXPECT_THAT(parse("a 1\n", true).error(), HasSubstr("EOF"));
}

TEST(exposition, refuses_what_is_no_exposition_or_goes_beyond_the_bounds) {
    for (const auto* wrong :
         {"1a 2", "a", "a b", "a{b} 1", "a{b=c} 1", "a{b=\"c} 1", "a{b=\"c\" d=\"e\"} 1", "a 1 x",
          "a 1 2 3", "<html>", "# TYPE a", "# HELP", "a{b=\"c\\", "a 1 1e300", "a-b 1", "a 0x"})
        EXPECT_FALSE(parse(wrong)) << wrong;
    EXPECT_THAT(parse("a 1\nb\n").error(), HasSubstr("line 2"));
    exposition_limits limits;
    limits.samples_max = 1;
    EXPECT_FALSE(parse("a 1\nb 1\n", false, limits));
    limits.labels_max = 1;
    EXPECT_FALSE(parse("a{b=\"1\",c=\"2\"} 1", false, limits));
}

TEST(exposition, can_skip_invalid_lines) {
    const exposition_limits skipping = {
        .samples_max = 3, .labels_max = 2, .skips_invalid_lines = true};
    for (const std::string wrong :
         {"a", "a{b=\"c\",d} 1", "a{b=\"1\",b=\"2\"} 1", "a 1 1700000000000000000", "a 1,5",
          "a{b=\"\",c=\"\",d=\"\"} 1", "# TYPE a", "a.b 1"}) {
        const auto got = parse("first 1\n" + wrong + "\nlast{x=\"y\"} 2\n", false, skipping);
        ASSERT_TRUE(got) << wrong;
        EXPECT_EQ(got->samples.size(), 2U) << wrong;
        EXPECT_EQ(got->labels.size(), 1U) << wrong;
        EXPECT_EQ(got->invalid_lines, 1U);
        EXPECT_THAT(got->first_invalid_line, HasSubstr("line 2"));
    }
    for (const auto* wrong : {"no samples here", "\n<html>\nError 500\n", "a 1\nb 1\nc 1\nd 1\n"})
        EXPECT_FALSE(parse(wrong, false, skipping)) << wrong;
}

struct scraped {
    std::string name;
    std::map<std::string, std::string> labels;
    double value = 0;
    std::string instance;
    std::int64_t time_ms = 0;
};

std::string text_of(const weir_value& of) {
    return {of.of.data, of.count};
}

class source_task {
  public:
    explicit source_task(const http::written_settings& written)
        : settings_(option_table(), written) {
        error_.size = sizeof(error_);
        status = functions.create(&host.abi, &settings_.abi(), nullptr, 0, &task_, &error_);
    }
    ~source_task() {
        if (task_ != nullptr) functions.destroy(task_);
    }
    source_task(const source_task&) = delete;
    source_task& operator=(const source_task&) = delete;

    std::vector<scraped> poll() {
        weir_batch batch = {sizeof(weir_batch), 0, 0, 0, nullptr, nullptr};
        status = functions.poll(task_, 200, &batch, &error_);
        std::vector<scraped> out;
        for (std::uint32_t index = 0; index < batch.record_count; ++index) {
            const auto& record = batch.records[index];
            const auto* fields = record.value.of.items;
            scraped one;
            one.name = text_of(fields[0]);
            for (std::size_t pair = 0; pair < fields[1].count; ++pair)
                one.labels[text_of(fields[1].of.items[2 * pair])] =
                    text_of(fields[1].of.items[2 * pair + 1]);
            one.value = fields[2].of.real;
            one.instance = text_of(fields[7]);
            one.time_ms = record.timestamp_ms;
            EXPECT_EQ(text_of(record.key), one.name);
            out.push_back(std::move(one));
        }
        return out;
    }
    // Polls until `count` samples of `up` have come.
    std::vector<scraped> until_up(std::size_t count) {
        std::vector<scraped> out;
        const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
        const auto is_up = [](const scraped& of) { return of.name == "up"; };
        while (static_cast<std::size_t>(std::ranges::count_if(out, is_up)) < count &&
               std::chrono::steady_clock::now() < deadline) {
            for (auto& each : poll())
                out.push_back(std::move(each));
        }
        return out;
    }

    http::told_host host;
    weir_status status = WEIR_OK;
    std::string reason() const { return {error_.text, error_.text_size}; }

  private:
    static constexpr const weir_source& functions =
        sdk::detail::source_functions<prometheus_source>::table;
    http::component_settings settings_;
    weir_error error_ = {};
    void* task_ = nullptr;
};

TEST(prometheus_source, gives_the_samples_of_a_target_and_that_it_is_up) {
    http::stub_server server([](const http::stub_request& request) {
        EXPECT_EQ(request.target, "/metrics");
        return http::stub_reply{.body = std::string(plain_text)};
    });
    source_task source({{"targets", server.url()}, {"interval", "100ms"}});
    ASSERT_EQ(source.status, WEIR_OK) << source.reason();
    const auto got = source.until_up(2);
    ASSERT_GE(got.size(), 22U);
    EXPECT_EQ(got[0].labels.at("code"), "200");
    EXPECT_EQ(got[0].time_ms, 1395066363000);
    EXPECT_EQ(got[10].name, "up");
    EXPECT_EQ(got[10].value, 1);
    EXPECT_EQ(got[10].instance, "127.0.0.1:" + std::to_string(server.port()));
}

TEST(prometheus_source, is_not_held_up_by_a_target_that_hangs) {
    http::stub_server slow(
        [](const http::stub_request&) { return http::stub_reply{.hangs = true}; });
    http::stub_server wrong(
        [](const http::stub_request&) { return http::stub_reply{.body = "<a>"}; });
    http::stub_server fine(
        [](const http::stub_request&) { return http::stub_reply{.body = "a 1\n"}; });
    source_task source({{"targets", slow.url() + "," + wrong.url() + "," + fine.url()},
                        {"interval", "500ms"},
                        {"timeout", "400ms"}});
    const auto got = source.until_up(6);
    std::map<std::string, double> up;
    std::map<std::string, std::int64_t> first;
    for (const auto& each : got) {
        if (each.name != "up") continue;
        up[each.instance] = each.value;
    }
    EXPECT_EQ(up.size(), 3U);
    EXPECT_EQ(up["127.0.0.1:" + std::to_string(fine.port())], 1);
    EXPECT_EQ(up["127.0.0.1:" + std::to_string(slow.port())], 0);
    EXPECT_EQ(up["127.0.0.1:" + std::to_string(wrong.port())], 0);
    // What is there comes before the one that hangs has timed out.
    EXPECT_NE(got.front().instance, "127.0.0.1:" + std::to_string(slow.port()));
    EXPECT_EQ(source.host.lines.size(), 2U);
}

TEST(target, is_a_url_or_a_host_with_a_port) {
    const auto parsed = [](std::string_view text) {
        const auto got = parse_target(text);
        return got ? got->origin() + got->target : "";
    };
    EXPECT_EQ(parsed("localhost:9100"), "http://localhost:9100/metrics");
    EXPECT_EQ(parsed("localhost"), "http://localhost/metrics");
    EXPECT_EQ(parsed("127.0.0.1:9100/a?b=http://localhost"),
              "http://127.0.0.1:9100/a?b=http://localhost");
    EXPECT_EQ(parsed("[::1]:9100"), "http://[::1]:9100/metrics");
    EXPECT_EQ(parsed("https://localhost"), "https://localhost/metrics");
    EXPECT_THAT(parse_target("::1:9100").error(), HasSubstr("brackets"));
    EXPECT_THAT(parse_target("a:1,b:2").error(), HasSubstr("list"));
    EXPECT_THAT(parse_target("me:p#w@localhost:9100").error(), HasSubstr("auth.user"));
    EXPECT_THAT(parse_target("http:/localhost").error(), HasSubstr("scheme"));
    for (const auto* wrong :
         {"", "/metrics", ":9100", "node:port", "file://localhost", "a b", "node:0"})
        EXPECT_FALSE(parse_target(wrong)) << wrong;
}

TEST(scrape_records, of_a_large_family_have_a_part_of_its_samples_each) {
    constexpr std::size_t most = 10'000;
    std::string text = "# HELP big " + std::string(20'000, 'h') + "\n# TYPE big gauge\n";
    for (int number = 0; number < 1000; ++number)
        text += "big{n=\"" + std::to_string(number) + "\"} 1\n";
    text += "long{l=\"" + std::string(most, 'l') + "\"} 1\nsmall 1\n# TYPE gap gauge\ngap 1\n" +
            "gap{l=\"" + std::string(most, 'l') + "\"} 2\ngap 3\n";
    exposition parsed;
    ASSERT_TRUE(parse_exposition(text, false, {}, parsed));
    for (const bool by_family : {false, true}) {
        scrape_records records(by_family, most + 2 * help_bytes_max);
        EXPECT_EQ(records.add(parsed, {"t", "i", 5}), 0U);
    }
    parsed.families[0].help = {};
    scrape_records records(true, most);
    EXPECT_EQ(records.add(parsed, {"t", "i", 5}), 2U);
    std::map<std::string, std::uint32_t> samples;
    std::map<std::string, int> parts;
    for (const auto& each : records.records()) {
        const auto* fields = each.value.of.items;
        samples[text_of(fields[0])] += fields[3].count;
        ++parts[text_of(fields[0])];
        EXPECT_LE(fields[3].count * 60, most);
    }
    EXPECT_EQ(samples,
              (std::map<std::string, std::uint32_t>{{"big", 1000}, {"small", 1}, {"gap", 2}}));
    EXPECT_GT(parts["big"], 10);
}

TEST(scrape_records, have_no_value_that_json_lacks) {
    const auto parsed = parse("a NaN\na +Inf\na -Inf\na 1.5\n");
    const auto shown = [](const weir_value& sample) {
        const std::span fields(sample.of.items, sample.count);
        EXPECT_NE(fields[2].kind == WEIR_NULL, fields.back().kind == WEIR_NULL);
        return fields[2].kind == WEIR_NULL ? text_of(fields.back()) + " " : "finite";
    };
    for (const bool by_family : {false, true}) {
        scrape_records records(by_family, 900'000);
        records.add(*parsed, {"t", "i", 5});
        std::string all;
        for (std::size_t index = 0; index < 4; ++index) {
            all += shown(by_family ? records.records()[0].value.of.items[3].of.items[index]
                                   : records.records()[index].value);
        }
        EXPECT_EQ(all, "NaN +Inf -Inf finite");
    }
    scrape_records numbers(false, 900'000, non_finite_style::number);
    numbers.add(*parsed, {"t", "i", 5});
    EXPECT_EQ(numbers.records()[0].value.count, 8U);
    EXPECT_TRUE(std::isnan(numbers.records()[0].value.of.items[2].of.real));
}

TEST(scrape_records, have_a_timestamp_that_a_topic_accepts) {
    const auto parsed = parse("a 1 4102444800000\na 1 -5\na 1 900\n");
    scrape_records records(false, 900'000);
    records.add(*parsed, {"t", "i", 1000});
    for (std::size_t index = 0; index < 3; ++index) {
        const auto& record = records.records()[index];
        EXPECT_EQ(record.timestamp_ms, index < 2 ? 1000 : 900);
        EXPECT_EQ(record.value.of.items[5].of.integer, parsed->samples[index].timestamp_ms);
    }
}

TEST(prometheus_source, reports_an_invalid_line_and_delivers_the_others) {
    http::stub_server server(
        [](const http::stub_request&) { return http::stub_reply{.body = "a 1\nb{ 2\nc 3\n"}; });
    source_task source({{"targets", server.url()}, {"interval", "100ms"}});
    // A scrape can time out on a busy machine.
    auto got = source.until_up(1);
    for (int tries = 0; tries < 300 && got.size() == 1; ++tries)
        got = source.until_up(1);
    ASSERT_EQ(got.size(), 3U);
    EXPECT_EQ(got[2].value, 1);
    EXPECT_THAT(source.host.problem, HasSubstr("line 2: invalid label name"));
}

TEST(prometheus_source, gives_a_family_with_its_samples) {
    exposition parsed;
    ASSERT_TRUE(parse_exposition(plain_text, false, {}, parsed));
    scrape_records records(true, 900'000);
    records.add(parsed, {"t", "i", 5});
    ASSERT_EQ(records.records().size(), 6U);
    const auto& histogram = records.records()[5].value;
    EXPECT_EQ(text_of(histogram.of.items[0]), "seconds");
    EXPECT_EQ(text_of(histogram.of.items[1]), "histogram");
    EXPECT_EQ(histogram.of.items[3].count, 4U);
    EXPECT_EQ(histogram.of.items[4].of.integer, 5);
}

}  // namespace
}  // namespace weir::connectors::prometheus
