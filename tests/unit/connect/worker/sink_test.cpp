// Goal: a sink gets each record, in order, until it has taken it; offsets follow what it
// acknowledged; what it can never take goes where the policy says. Method: a broker in this process
// and a sink that writes down, and that refuses in all the ways the ABI knows.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <future>
#include <set>

#include "tests/unit/connect/worker/worker_fixture.hpp"

namespace weir::connect::worker {
namespace {

class sinks : public worker_test {
  protected:
    static std::vector<std::string> numbers(int count, int from = 0) {
        std::vector<std::string> out;
        for (int number = from; number < from + count; ++number)
            out.push_back(std::to_string(number));
        return out;
    }
    static std::vector<std::string> values(recording_stage& of) {
        const std::lock_guard lock(of.mutex);
        std::vector<std::string> out;
        out.reserve(of.taken.size());
        for (const auto& each : of.taken)
            out.push_back(each.value);
        return out;
    }
};

TEST_F(sinks, get_every_record_in_order_and_go_on_after_a_restart) {
    create("in");
    produce("in", numbers(1000));
    const auto stage = recording_stage_of("all");
    for (int life = 1; life <= 2; ++life) {
        const auto running = make_worker();
        ASSERT_TRUE(running->start(sink("all", {"in"}), recording_connector()).has_value());
        ASSERT_TRUE(
            eventually([&] { return stage->count() >= static_cast<std::size_t>(life) * 1000; }));
        running->real->stop_all();
        EXPECT_TRUE(is_in(*running, "all", task_state::stopped));
        produce("in", numbers(1000, 1000 * life));
    }
    EXPECT_EQ(values(*stage), numbers(2000));
    EXPECT_EQ(stage->flushes, 2U);
    EXPECT_EQ(stage->partitions, (std::vector<std::string>{"+in-0", "-in-0", "+in-0", "-in-0"}));
    EXPECT_EQ(stage->taken[0].key, "key");
    EXPECT_EQ(stage->taken[0].value_kind, WEIR_BYTES);
}

TEST_F(sinks, know_on_every_worker_whether_an_earlier_release_began_them) {
    create("in");
    const auto began_earlier = [&](const std::string& name) {
        const auto stage = recording_stage_of(name);
        const auto before = stage->count();
        produce("in", {"x"});
        const auto running = make_worker();
        EXPECT_TRUE(running->start(sink(name, {"in"}), recording_connector()).has_value());
        EXPECT_TRUE(eventually([&] { return stage->count() > before; }));
        running->real->stop_all();
        EXPECT_EQ(stage->cluster_id, node_->cluster_id());
        return stage->began_earlier;
    };
    const auto directory = options().data_dir;
    std::filesystem::create_directories(directory);
    std::ofstream(directory / "components.json")
        << R"({"sink.earlier": {"kind": "sink", "type": "recording", "settings": []}})";
    for (const bool moves : {false, true, false}) {
        EXPECT_TRUE(began_earlier("earlier"));
        EXPECT_FALSE(began_earlier("current"));
        if (moves) std::filesystem::remove_all(directory);
    }
}

TEST_F(sinks, read_the_topics_that_their_patterns_match) {
    const auto stage = recording_stage_of("globs");
    const auto running = make_worker();
    create("logs.a", 2);
    produce("logs.a", {"a"});
    create("other");
    produce("other", {"other"});
    ASSERT_TRUE(running->start(sink("globs", {"logs.*"}), recording_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return stage->count() == 1; }));
    create("logs.b");
    produce("logs.b", {"b"});
    ASSERT_TRUE(eventually([&] { return stage->count() == 2; }));
    EXPECT_EQ(values(*stage), (std::vector<std::string>{"a", "b"}));
}

TEST_F(sinks, share_partitions_among_their_tasks) {
    const auto stage = recording_stage_of("crowd");
    create("many", 4);
    auto component = sink("crowd", {"many"});
    component.tasks = 2;
    const auto running = make_worker();
    ASSERT_TRUE(running->start(component, recording_connector()).has_value());
    ASSERT_TRUE(eventually([&] {
        std::multiset<std::string> open;
        const std::lock_guard lock(stage->mutex);
        for (const auto& each : stage->partitions) {
            if (each[0] == '+') open.insert(each.substr(1));
            if (each[0] == '-') open.erase(open.find(each.substr(1)));
        }
        double tasks = 0;
        for (const auto& family : running->real->metrics()) {
            if (family.name != "kafka_connect_sink_task_partition_count") continue;
            for (const auto& sample : family.samples)
                tasks += sample.value == 2 ? 1 : 0;
        }
        return open.size() == 4 && tasks == 2;
    }));
}

TEST_F(sinks, are_given_again_what_may_heal_before_anything_later) {
    create("in");
    produce("in", numbers(20));
    const auto stage = recording_stage_of("stubborn");
    std::map<std::string, int> tries;
    stage->judge = [&tries](const taken_record& record) -> std::optional<sdk::outcome> {
        const auto number = std::stoi(record.value);
        // Number 3 and those behind it that share its fate.
        if (number % 5 != 3 || ++tries[record.value] > 4) return std::nullopt;
        return sdk::retry("busy");
    };
    const auto running = make_worker();
    ASSERT_TRUE(running->start(sink("stubborn", {"in"}), recording_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return stage->count() >= 15; }));
    produce("in", numbers(5, 20));
    ASSERT_TRUE(eventually([&] { return stage->count() == 25; }));
    const auto all = values(*stage);
    EXPECT_EQ(std::set<std::string>(all.begin(), all.end()).size(), 25U);
    const auto at = [&all](const std::string& value) {
        return std::ranges::find(all, value) - all.begin();
    };
    for (const auto& late : numbers(5, 20)) {
        EXPECT_LT(at("18"), at(late));
        EXPECT_LT(at("3"), at(late));
    }
    EXPECT_LT(at("3"), at("8"));
}

TEST_F(sinks, whose_calls_fail_for_a_while_lose_nothing) {
    create("in");
    produce("in", numbers(50));
    const auto stage = recording_stage_of("away");
    int calls = 0;
    stage->interfere = [&calls]() -> std::optional<sdk::outcome> {
        if (++calls > 20) return std::nullopt;
        return sdk::retry("connection refused");
    };
    const auto running = make_worker();
    ASSERT_TRUE(running->start(sink("away", {"in"}), recording_connector()).has_value());
    ASSERT_TRUE(
        eventually([&] { return status_of(*running, "away").reason == "connection refused"; }));
    ASSERT_TRUE(eventually([&] { return stage->count() == 50; }));
    EXPECT_EQ(values(*stage), numbers(50));
    EXPECT_TRUE(eventually([&] { return status_of(*running, "away").reason.empty(); }));
}

TEST_F(sinks, are_opened_again_in_the_same_task) {
    create("in");
    produce("in", numbers(5));
    const auto stage = recording_stage_of("waiting");
    stage->opens_to_refuse = 3;
    const auto running = make_worker();
    ASSERT_TRUE(running->start(sink("waiting", {"in"}), recording_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return stage->count() == 5; }));
    EXPECT_EQ(status_of(*running, "waiting").reason, "");
}

TEST_F(sinks, that_cannot_open_report_it_and_can_be_stopped) {
    create("in");
    recording_stage_of("shut")->opens_to_refuse = UINT64_MAX;
    auto impatient = options();
    impatient.stop_timeout = 5s;
    const auto running = make_worker(impatient);
    ASSERT_TRUE(running->start(sink("shut", {"in"}), recording_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return status_of(*running, "shut").reason == "locked"; }));
    running->real->stop_all();
    EXPECT_FALSE(running->real->has_abandoned());
}

TEST_F(sinks, that_ask_for_a_restart_get_their_records_again) {
    create("in");
    produce("in", numbers(5));
    const auto stage = recording_stage_of("renewed");
    stage->interfere = [&stage]() -> std::optional<sdk::outcome> {
        const std::lock_guard lock(stage->mutex);
        // Only during the first assignment: a restart before it would race with joining the group.
        if (stage->partitions.size() != 1) return std::nullopt;
        return sdk::restart("taken over");
    };
    const auto running = make_worker();
    ASSERT_TRUE(running->start(sink("renewed", {"in"}), recording_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return stage->count() == 5; }));
    EXPECT_EQ(values(*stage), numbers(5));
    const std::lock_guard lock(stage->mutex);
    EXPECT_EQ(std::ranges::count(stage->partitions, "+in-0"), 2);
}

TEST_F(sinks, are_well_again_when_a_call_without_records_succeeds) {
    create("in");
    const auto stage = recording_stage_of("recovering");
    std::atomic<bool> is_away = true;
    stage->interfere = [&is_away]() -> std::optional<sdk::outcome> {
        if (!is_away) return std::nullopt;
        return sdk::retry("connection refused");
    };
    const auto running = make_worker();
    ASSERT_TRUE(running->start(sink("recovering", {"in"}), recording_connector()).has_value());
    ASSERT_TRUE(eventually(
        [&] { return status_of(*running, "recovering").reason == "connection refused"; }));
    is_away = false;
    EXPECT_TRUE(eventually([&] { return status_of(*running, "recovering").reason.empty(); }));
}

TEST_F(sinks, say_how_far_they_are_behind_also_when_they_commit_nothing) {
    create("in");
    produce("in", numbers(10));
    const auto stage = recording_stage_of("slow");
    const auto hold_at = [&stage](std::int64_t offset) {
        const std::lock_guard lock(stage->mutex);
        stage->committable = [offset](std::span<weir_partition> partitions) {
            for (auto& each : partitions)
                each.offset = std::min(each.offset, offset);
        };
    };
    // As of a file that stays open: from its first record on nothing is committed.
    hold_at(0);
    const auto running = make_worker();
    ASSERT_TRUE(running->start(sink("slow", {"in"}), recording_connector()).has_value());
    EXPECT_TRUE(eventually([&] { return lag_of(*running, "slow") == 10; }));
    produce("in", numbers(10, 10));
    EXPECT_TRUE(eventually([&] { return lag_of(*running, "slow") == 20; }));
    hold_at(6);
    EXPECT_TRUE(eventually([&] { return lag_of(*running, "slow") == 14; }));
    produce("in", numbers(10, 20));
    EXPECT_TRUE(eventually([&] { return lag_of(*running, "slow") == 24; }));
}

TEST_F(sinks, report_their_backlog_while_a_put_blocks) {
    create("in");
    produce("in", numbers(10));
    const auto stage = recording_stage_of("blocked");
    std::atomic<bool> is_released = false;
    stage->judge = [&is_released](const taken_record&) -> std::optional<sdk::outcome> {
        is_released.wait(false);
        return std::nullopt;
    };
    auto impatient = options();
    impatient.request_timeout = 1s;
    const auto running = make_worker(impatient);
    ASSERT_TRUE(running->start(sink("blocked", {"in"}), recording_connector()).has_value());
    const auto reports = [&](const char* text) {
        return eventually([&] { return status_of(*running, "blocked").problem.contains(text); });
    };
    EXPECT_TRUE(reports("has not finished writing a batch"));
    produce("in", numbers(10, 10));
    EXPECT_TRUE(reports("; 20 records waiting)"));
    is_released = true;
    is_released.notify_all();
    EXPECT_TRUE(eventually([&] { return status_of(*running, "blocked").problem.empty(); }));
}

TEST_F(sinks, stay_in_their_group_while_a_put_outlasts_the_session) {
    create("in");
    produce("in", numbers(10));
    const auto stage = recording_stage_of("patient");
    stage->judge = [](const taken_record& record) -> std::optional<sdk::outcome> {
        if (record.offset == 0) std::promise<void>().get_future().wait_for(8s);
        return std::nullopt;
    };
    auto builtin = options();
    builtin.consumer = kafka::client_choice::builtin;
    const auto running = make_worker(builtin);
    ASSERT_TRUE(running->start(sink("patient", {"in"}), recording_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return stage->count() >= 10; }));
    produce("in", numbers(10, 10));
    ASSERT_TRUE(eventually([&] { return stage->count() >= 20; }));
    EXPECT_EQ(values(*stage), numbers(20));
    const std::lock_guard lock(stage->mutex);
    EXPECT_EQ(stage->partitions, std::vector<std::string>{"+in-0"});
}

TEST_F(sinks, are_not_behind_when_only_the_end_of_a_transaction_is_left) {
    const auto from = counting_stage_of("counted");
    from->limit = 100;
    const auto stage = recording_stage_of("even");
    for (int life = 1; life <= 2; ++life) {
        const auto running = make_worker();
        ASSERT_TRUE(running->start(source("counted"), counting_connector()).has_value());
        ASSERT_TRUE(running->start(sink("even", {"counted"}), recording_connector()).has_value());
        // In its second life nothing comes any more.
        ASSERT_TRUE(eventually([&] { return stage->count() == 100; }));
        EXPECT_TRUE(eventually([&] { return lag_of(*running, "even") == 0; })) << life;
    }
    EXPECT_EQ(stage->count(), 100U);
}

TEST_F(sinks, write_what_they_can_never_take_to_the_dead_letter_topic) {
    create("in");
    produce("in", {"0", "bad\xff", "2"}, {{.key = "trace", .value = base::as_bytes("abc")}});
    const auto stage = recording_stage_of("picky");
    stage->judge = [](const taken_record& record) -> std::optional<sdk::outcome> {
        if (!record.value.starts_with("bad")) return std::nullopt;
        return sdk::outcome{WEIR_BAD_RECORD, "400 Bad Request for hunter2"};
    };
    auto component = sink("picky", {"in"});
    component.errors.dead_letter_topic = "picky.dlq";
    auto discreet = options();
    discreet.without_secrets = [](std::string text) {
        if (const auto at = text.find("hunter2"); at != std::string::npos) {
            text.replace(at, 7, "****");
        }
        return text;
    };
    const auto running = make_worker(discreet);
    ASSERT_TRUE(running->start(component, recording_connector()).has_value());
    const auto letters = read("picky.dlq", 1);
    ASSERT_EQ(letters.size(), 1U);
    const auto& letter = letters[0];
    EXPECT_EQ(letter.key, "key");
    EXPECT_EQ(letter.value, "bad\xff");
    EXPECT_EQ(letter.headers.size(), 11U);
    EXPECT_EQ(letter.header("trace"), "abc");
    EXPECT_EQ(letter.header("__connect.errors.topic"), "in");
    EXPECT_EQ(letter.header("__connect.errors.partition"), "0");
    EXPECT_EQ(letter.header("__connect.errors.offset"), "1");
    EXPECT_EQ(letter.header("__connect.errors.connector.name"), "picky");
    EXPECT_EQ(letter.header("__connect.errors.stage"), "TASK_PUT");
    EXPECT_EQ(letter.header("__connect.errors.class.name"), "record");
    EXPECT_EQ(letter.header("__connect.errors.exception.message"), "400 Bad Request for ****");
    EXPECT_EQ(letter.header("__connect.errors.exception.stacktrace"),
              "org.apache.kafka.connect.errors.ConnectException: 400 Bad Request for ****\n");
    EXPECT_EQ(letter.header("__connect.errors.exception.class.name"),
              "org.apache.kafka.connect.errors.ConnectException");
    EXPECT_TRUE(eventually([&] { return stage->count() == 2; }));
}

TEST_F(sinks, fail_at_the_offset_of_a_record_that_nobody_tolerates) {
    create("in");
    produce("in", numbers(10));
    const auto stage = recording_stage_of("strict_sink");
    stage->judge = [](const taken_record& record) -> std::optional<sdk::outcome> {
        if (record.value != "4") return std::nullopt;
        return sdk::outcome{WEIR_BAD_RECORD, "no"};
    };
    const auto running = make_worker();
    ASSERT_TRUE(running->start(sink("strict_sink", {"in"}), recording_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return is_in(*running, "strict_sink", task_state::failed); }));
    EXPECT_EQ(status_of(*running, "strict_sink").reason, "in-0@4: TASK_PUT: no");
    // Made well, it goes on at that record.
    {
        const std::lock_guard lock(stage->mutex);
        stage->judge = nullptr;
        stage->taken.clear();
    }
    ASSERT_TRUE(running->real->restart(sink_id("strict_sink")).has_value());
    ASSERT_TRUE(eventually([&] { return stage->count() == 6; }));
    EXPECT_EQ(values(*stage), numbers(6, 4));
}

TEST_F(sinks, read_again_what_they_did_not_acknowledge) {
    create("in");
    produce("in", numbers(10));
    const auto stage = recording_stage_of("cautious");
    stage->committable = [](std::span<weir_partition> partitions) {
        for (auto& each : partitions)
            each.offset = std::min<std::int64_t>(each.offset, 6);
    };
    {
        const auto running = make_worker();
        ASSERT_TRUE(running->start(sink("cautious", {"in"}), recording_connector()).has_value());
        ASSERT_TRUE(eventually([&] { return stage->count() == 10; }));
    }
    const auto running = make_worker();
    ASSERT_TRUE(running->start(sink("cautious", {"in"}), recording_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return stage->count() == 14; }));
    auto expected = numbers(10);
    for (const auto& each : numbers(4, 6))
        expected.push_back(each);
    EXPECT_EQ(values(*stage), expected);
}

TEST_F(sinks, get_json_when_they_wish_for_it) {
    create("in");
    produce("in", {R"({"a": [1, null]})", "plain text"});
    const auto stage = recording_stage_of("json");
    stage->form = WEIR_FORM_JSON;
    const auto running = make_worker();
    ASSERT_TRUE(running->start(sink("json", {"in"}), recording_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return stage->count() == 2; }));
    EXPECT_EQ(stage->taken[0].value_kind, WEIR_JSON);
    EXPECT_EQ(stage->taken[1].value, "\"plain text\"");
}

TEST_F(sinks, send_what_cannot_be_converted_to_the_dead_letter_topic) {
    create("in");
    produce("in", {"{\"a\": 1}", "{\"a\": ", "{\"a\": 2}"});
    const auto stage = recording_stage_of("parsing");
    stage->form = WEIR_FORM_JSON;
    auto component = sink("parsing", {"in"});
    component.value_converter.name = "json";
    component.key_converter.name = "string";
    component.errors.dead_letter_topic = "parsing.dlq";
    const auto running = make_worker();
    ASSERT_TRUE(running->start(component, recording_connector()).has_value());
    const auto letters = read("parsing.dlq", 1);
    ASSERT_EQ(letters.size(), 1U);
    EXPECT_EQ(letters[0].value, "{\"a\": ");
    EXPECT_EQ(letters[0].header("__connect.errors.stage"), "VALUE_CONVERTER");
    EXPECT_EQ(letters[0].header("__connect.errors.offset"), "1");
    EXPECT_TRUE(eventually([&] { return stage->count() == 2; }));
}

TEST_F(sinks, rest_while_they_are_paused) {
    create("in");
    produce("in", numbers(5));
    const auto stage = recording_stage_of("dozing");
    const auto running = make_worker();
    ASSERT_TRUE(running->start(sink("dozing", {"in"}), recording_connector()).has_value());
    ASSERT_TRUE(eventually([&] { return stage->count() == 5; }));
    ASSERT_TRUE(running->set_goal(sink_id("dozing"), task_state::paused).has_value());
    // The read that is under way ends on its own; then nothing is read any more.
    std::promise<void>().get_future().wait_for(1s);
    ASSERT_TRUE(is_in(*running, "dozing", task_state::paused));
    produce("in", numbers(5, 5));
    // A reader of its own has them all; the sink does not.
    EXPECT_EQ(read("in", 10).size(), 10U);
    EXPECT_EQ(stage->count(), 5U);
    ASSERT_TRUE(running->set_goal(sink_id("dozing"), task_state::running).has_value());
    ASSERT_TRUE(eventually([&] { return stage->count() == 10; }));
    EXPECT_EQ(values(*stage), numbers(10));
}

TEST_F(sinks, hear_of_time_passing_when_nothing_comes) {
    create("in");
    const auto stage = recording_stage_of("bored");
    const auto running = make_worker();
    ASSERT_TRUE(running->start(sink("bored", {"in"}), recording_connector()).has_value());
    EXPECT_TRUE(eventually([&] {
        const std::lock_guard lock(stage->mutex);
        return stage->empty_puts >= 2;
    }));
}

}  // namespace
}  // namespace weir::connect::worker
