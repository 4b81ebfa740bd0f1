// Goal: a trace claims only what topics and offsets show. Method: the real SQL engine, with topics
// in memory.
#include "cli/verbs/trace/tracer.hpp"

#include <gtest/gtest.h>

#include "cli/verbs/local_steps.hpp"
#include "cli/verbs/trace/key_query.hpp"
#include "cli/verbs/trace/report.hpp"

namespace weir::cli::trace {
namespace {

// The component reads `in`, and a transform writes `out`. All records have one key and timestamp.
class tracing : public testing::Test, public topic_source {
  protected:
    tracing() {
        component.name = "c";
        component.kind = component_kind::sink;
        component.from.emplace_back("in");
        add("in", R"({"n":1})");
    }

    scan_result scan(const std::string& topic, std::int64_t,
                     const connect::kafka::consumer::visitor& visit) override {
        connect::data::arena memory;
        std::int64_t offset = 0;
        for (auto each : records) {
            if (each.topic != topic) continue;
            each.offset = offset++;
            visit(verbs::message_of(each, memory));
        }
        return topic == "in" ? scan_result{.is_opened = true} : other_topics;
    }
    std::string read_offsets(const std::string&, std::vector<group_offset>& partitions) override {
        partitions.front().offset = committed;
        partitions.front().metadata = mark;
        return {};
    }
    message decode(const message& record) override { return record; }

    void add(const char* topic, std::string_view value) {
        records.push_back({.topic = topic, .timestamp_ms = 1000, .key = "k", .value = value});
    }
    void set_sql(const char* sql) {
        component.kind = component_kind::transform;
        component.stream = {.sql = sql, .to = "out"};
        component.routes.assign(1, {.from = "in", .to = "out"});
    }
    void expect(const char* part, bool is_there = true) {
        auto described = json::array();
        described.push_back(describe_stage(reader));
        const trace_request request{.topic = "in", .key = "k", .now_ms = 9'000'000};
        const auto text =
            report_text(report_of(request, follow_key(request, read_plan(described), *this)));
        EXPECT_EQ(text.contains(part), is_there) << part << " in\n" << text;
    }

    stage reader;
    connect::pipeline::component& component = reader.component;
    std::vector<connect::data::topic_record> records;
    scan_result other_topics{.is_opened = true};
    std::int64_t committed = 1000;
    std::string mark = "weir:3";
};

TEST(trace_keys, match_as_people_type_them) {
    const struct {
        const char* typed;
        const char* stored;
        bool matches = true;
    } cases[] = {{"47", R"({"id":47})"},
                 {"47", R"({"id":471})", false},
                 {"47", R"("47")"},
                 {"id=47", R"({"schema":{"type":"struct"},"payload":{"id":47}})"},
                 {"no=47", R"({"id":47})", false},
                 {"7, 2", R"({"a":7,"b":"2"})"},
                 {"2,7", R"({"a":7,"b":2})", false},
                 {"7", R"({"a":7,"b":2})", false},
                 {"b=2", "Struct{a=7,b=2}"},
                 {R"({"b": "x,y", "a": 7})", R"({"a":7,"b":"x,y"})"},
                 {"a,b=c", R"({"name":"a,b=c"})"},
                 {"é", R"({"name":"\u00e9"})"},
                 {"ann", "Ann", false},
                 {"{}", R"({"id":1})", false},
                 {"9007199254740993", R"({"id":9007199254740992})", false},
                 {"A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"}};
    for (const auto& each : cases)
        EXPECT_EQ(key_query(each.typed).matches(each.stored), each.matches) << each.typed;
}

TEST_F(tracing, a_result_counts_only_if_the_output_has_it) {
    set_sql(R"(SELECT n FROM "in")");
    expect("c: unknown (its result was not found in out");
    other_topics.is_compacted = true;
    expect("compaction or retention");
    add("out", R"({"n":2})");
    expect("c: unconfirmed");
    add("out", R"({"n":1})");
    expect("c: written\n      out-0@1");
    add("out", R"({"n":1})");
    expect("c: unconfirmed (several");
    add("in", R"({"n":1})");
    expect("c: written\n      out-0@2");
    expect("repeats offset 0");
}

TEST_F(tracing, a_filter_is_checked_against_the_output) {
    set_sql(R"(SELECT n FROM "in" WHERE n::int > 1)");
    add("in", R"({"n":2})");
    add("out", R"({"n":2})");
    expect("c: dropped");
    add("out", R"({"n":1})");
    expect("the SQL may have changed");
}

TEST_F(tracing, the_clock_is_named_as_a_cause) {
    set_sql(R"(SELECT n FROM "in" WHERE now() > '1970-01-01 01:00Z')");
    expect("not found in out: the SQL depends on the clock");
    set_sql(R"(SELECT now() AS at FROM "in")");
    add("out", R"({"at":"1970-01-01T00:00:02+00:00"})");
    expect("time match: the SQL depends on the clock");
}

TEST_F(tracing, only_the_sink_itself_can_confirm_a_delivery) {
    for (const auto* moved : {"", "another consumer", "weir:3 from=1", "weir from=7"}) {
        mark = moved;
        expect("c: passed (its offset was moved");
    }
    mark = "weir";
    expect("c: delivered");
    mark = "weir:3 rejected=1";
    expect("c: passed (it had a dlq");
    component.errors.dead_letter_topic = "dlq";
    other_topics = {.problem = "no such topic", .is_missing = true};
    expect("c: passed (a dead letter cannot be ruled out: dlq lacks");
    mark = "weir:3";
    records.front().value = R"({"op":"d"})";
    expect("c: delivered");
    reader.ignores_deletes = true;
    expect("c: passed (delete.enabled");
    records.front().value.reset();
    expect("c: passed (a sink may ignore tombstones");
}

TEST_F(tracing, an_offset_does_not_always_prove_delivery) {
    expect("c: delivered");
    component.errors.tolerated = connect::pipeline::tolerance::all;
    expect("c: passed (it skips bad records");
    component.errors.dead_letter_topic = "dlq";
    expect("c: delivered");
    other_topics = {.problem = "denied"};
    expect("c: passed (a dead letter cannot be ruled out: denied");
    component.from_beginning = false;
    expect("c: passed (it may have started after");
    committed = -1;
    expect("c: unknown");
    committed = 0;
    reader.add_status("FAILED", "disk full");
    expect("c: waiting (its next offset is 0, and it has failed: disk full)");
}

TEST_F(tracing, an_error_does_not_quote_a_secret) {
    set_sql(R"(SELECT (n::text || 'pepper')::int AS x FROM "in")");
    component.errors.tolerated = connect::pipeline::tolerance::all;
    expect("c: skipped");
    expect("pepper");
    reader.has_secrets = true;
    expect("pepper", false);
}

TEST_F(tracing, large_input_is_bounded) {
    const std::string huge(1 << 20, 'x');
    for (int count = 0; count < 30; ++count)
        add("in", huge);
    expect("31 of 31 records; showing the last 15");
    expect("x...\n");
    records.resize(1);
    set_sql(R"(SELECT n FROM "in")");
    for (int count = 0; count < 3000; ++count)
        add("out", R"({"n":1})");
    expect("note: The trace has reached its size limit");
}

}  // namespace
}  // namespace weir::cli::trace
