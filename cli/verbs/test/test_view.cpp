#include "cli/verbs/test/test_view.hpp"

#include <algorithm>

#include "cli/client/topic_sample.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::cli {

test_view::test_view(const connect::pipeline::component& of, connect::data::arena& memory,
                     std::int64_t clock_us)
    : local_run(std::move(*transforms::views::make_transform(of.stream))),
      of_(of),
      memory_(memory),
      clock_us_(clock_us) {
    for (const auto& topic : of.from)
        facts_.push_back({.topic = topic});
}

bool test_view::declare(const record& definition) {
    if (std::ranges::count(of_.from, definition.topic) == 0) return false;
    definitions_.push_back(copy_of(definition, memory_));
    return true;
}

void test_view::add(const record& next) {
    if (std::ranges::count(of_.from, next.topic) == 0) return;
    input_.push_back({copy_of(next, memory_)});
    has_work_ = true;
}

void test_view::end() {
    has_work_ = !input_.empty();
    if (has_work()) transform().end_input();
}

bool test_view::on_result(const record& result) {
    out_.push_back({copy_of(result, memory_), {}});
    return true;
}

void test_view::on_row_error(const connect::data::row_error& error) {
    out_.push_back({{.key = memory_.copy(error.key)}, of_.describe(error.problem)});
}

void test_view::on_late(const record&, std::int64_t) {
    if (of_.late_topic.empty() || std::exchange(current_->is_reported, true)) return;
    out_.push_back({current_->read, {}});
    out_.back().written.topic = of_.late_topic;
}

test_view::outcome test_view::set_tables(const std::vector<std::string>& tables) {
    bool is_changed = partitions().empty();
    for (auto& each : facts_) {
        const bool is_table = std::ranges::count(tables, each.topic) > 0;
        if (std::exchange(each.is_table, is_table) != is_table) is_changed = true;
    }
    return is_changed ? assign(facts_) : outcome();
}

std::vector<connect::data::result_topic> test_view::results(
    const std::vector<std::string>& tables) {
    // If the inputs do not fit, the first step reports that.
    if (has_failed_ || (partitions().empty() && !set_tables(tables))) return {};
    return transform().result_topics();
}

test_view::outcome test_view::read_input() {
    // As in a running pipeline, streams are read only when the tables have no unread record.
    for (bool reads_streams = false;;) {
        const auto before = rewinds();
        bool has_advanced = false;
        for (auto& each : input_) {
            auto& from = **std::ranges::find(partitions(), each.read.topic, &partition::topic);
            const bool waits = !reads_streams && from.role == connect::data::input_role::stream;
            if (waits || each.read.offset != from.next_offset) continue;
            current_ = &each;
            const auto taken = take(from, each.read, clock_us_);
            if (!taken && taken.error().is_of_statement) return std::unexpected(taken.error());
            if (!taken && !std::exchange(each.is_reported, true))
                out_.push_back({each.read, of_.describe(taken.error().problem)});
            has_advanced = has_advanced || taken.value_or(true);
            if (rewinds() != before) break;
        }
        if (reads_streams && !has_advanced && rewinds() == before) return {};
        reads_streams = rewinds() == before;
    }
}

test_view::outcome test_view::run_step() {
    for (auto before = -1; before != rewinds();) {
        if (auto read = read_input(); !read) return read;
        before = rewinds();
        if (auto done = publish(clock_us_); !done) return std::unexpected(std::move(done.error()));
    }
    const auto status = transform().status();
    // A later input may bring the missing types. Otherwise the last step fails.
    if (status.misfit) return {};
    const auto& blocked = status.blocked;
    const auto reason = blocked ? of_.describe(*blocked) : "";
    if (std::exchange(blocked_, reason) != reason && blocked) out_.push_back({{}, reason});
    return {};
}

std::vector<test_view::output> test_view::step(const std::vector<std::string>& tables) {
    has_work_ = false;
    auto done = set_tables(tables);
    if (done) done = inspect(std::exchange(definitions_, {}));
    if (done) done = run_step();
    has_failed_ = !done;
    if (!done) out_ = {{input_.back().read, of_.describe(done.error().problem)}};
    return std::exchange(out_, {});
}

}  // namespace weir::cli
