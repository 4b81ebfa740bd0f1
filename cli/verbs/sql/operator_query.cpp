#include "cli/verbs/sql/operator_query.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/time/clock.hpp"
#include "cli/client/registry_search.hpp"
#include "cli/client/topic_sample.hpp"
#include "cli/verbs/local_run.hpp"
#include "cli/verbs/sql/partitioned_tables.hpp"
#include "cli/verbs/sql/truncated_ends.hpp"
#include "connect/kafka/record_views.hpp"
#include "transforms/sql/records/decoded_record.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::cli::verbs {
namespace {

cuts::topic_list topics_of(const connect::data::stream_transform& query) {
    cuts::topic_list out;
    for (const auto& each : query.routes())
        cuts::add_topic(out, each.from);
    return out;
}

class operator_query final : public local_run {
  public:
    operator_query(std::unique_ptr<connect::data::stream_transform> query, cluster_access cluster,
                   query_printer& printer, const operator_options& options,
                   const connect::data::stream_definition& definition)
        : local_run(std::move(query)),
          plan_{.cluster = std::move(cluster), .start = start_at::beginning, .to_end = true},
          printer_(printer),
          registries_(definition.registries),
          explains_(options.explains) {
        plan_.topics = topics_of(transform());
        if (options.as_of) past_.emplace(plan_, *options.as_of, definition.partitions);
    }

    // Finds the partitions, their ends and the newest types. An error is one of the query; the
    // printer receives other failures.
    outcome prepare() {
        if (past_) {
            auto ends = past_->find_ends();
            if (!ends) return fail_with(ends.error());
            plan_.ends = std::move(*ends);
        }
        if (!open_reader()) return {};
        for (const auto& [place, part] : reader_->parts()) {
            const auto& [topic, number] = place;
            const bool is_known = !facts_.empty() && facts_.back().topic == topic;
            const auto is_table = is_known ? facts_.back().is_table : reader_->is_compacted(topic);
            if (!is_table) return fail_with(is_table.error());
            facts_.push_back({.topic = topic,
                              .partition = number,
                              .first_offset = part.begin,
                              .start_offset = part.begin,
                              .is_table = *is_table});
            inputs_.push_back({.end = part.end});
        }
        auto plan = plan_;
        plan.number = schema_sample_records;
        auto sample = sample_topics(plan, memory_);
        if (!sample) return fail_with(sample.error());
        // A table that was still empty has the types of its later rows.
        for (const auto& each : *sample)
            std::erase(plan.topics, each.topic);
        if (std::exchange(plan.ends, {}) && !plan.topics.empty()) {
            const auto later = sample_topics(std::move(plan), memory_);
            if (!later) return fail_with(later.error());
            sample->insert(sample->end(), later->begin(), later->end());
        }
        if (auto assigned = assign(facts_); !assigned) return assigned;
        if (auto skipped = past_ ? skip_truncated() : text_result<void>(); !skipped)
            return fail_with(skipped.error());
        drop_partial_updates(*sample);
        return inspect(*sample);
    }

    // An error is one of the query, as above.
    outcome run() {
        while (!printer_.has_failed() && !store().has_failed()) {
            const auto before = std::pair(rewinds(), unread());
            const auto misfit = transform().status().misfit;
            if (misfit && !has_unseen_input())
                return std::unexpected(connect::data::stream_error{*misfit});
            if (unread() > 0) {
                read_pass();
            } else if (print_result()) {
                break;
            }
            if (before == std::pair(rewinds(), unread()) && !store().has_failed())
                printer_.fail_with("the inputs of the query wait for each other");
        }
        if (printer_.has_failed()) return {};
        if (explains_) print_operators();
        add_warnings();
        return {};
    }

  private:
    struct input {
        std::int64_t end = 0;
        std::int64_t truncated = 0;  // a truncate has removed the rows below this offset
        std::int64_t rejected = -1;  // the last bad record, which a later pass meets again
        bool waits = false;          // until the next pass
    };

    void on_row_error(const connect::data::row_error&) override { ++skipped_rows_; }

    outcome fail_with(const std::string& reason) {
        printer_.fail_with(reason);
        return {};
    }

    // An update, or the insert of a key change, may omit unchanged TOAST columns. The other records
    // must then give the columns.
    void drop_partial_updates(std::vector<record>& sample) {
        transforms::sql::value_decoder decoder;
        decoder.set_input(connect::data::stream_input::automatic, registries_);
        decoder.start_batch();
        std::erase_if(sample, [&](const record& each) {
            const auto& value = decoder.decode(each, memory_);
            return value.schema && !value.schema->omitted.empty();
        });
    }

    // The partitions are read one beside the other, so a truncate could not be applied in order.
    text_result<void> skip_truncated() {
        auto plan = plan_;
        plan.topics.clear();
        for (const auto& each : transform().routes()) {
            const bool has_several = reader_->parts().contains({each.from, 1});
            if (has_several && !each.is_log) cuts::add_topic(plan.topics, each.from);
        }
        auto found = find_truncated_ends(std::move(plan), registries_);
        if (!found) return std::unexpected(found.error());
        for (std::size_t index = 0; index < facts_.size(); ++index)
            inputs_[index].truncated =
                cuts::offset_in(*found, {facts_[index].topic, facts_[index].partition});
        return {};
    }

    bool open_reader() {
        auto opened = topic_reader::open(plan_);
        if (!opened) printer_.fail_with(opened.error());
        if (opened) reader_ = std::move(*opened);
        return opened.has_value();
    }

    std::int64_t unread() const {
        std::int64_t sum = 0;
        for (std::size_t index = 0; index < inputs_.size(); ++index)
            sum += std::max<std::int64_t>(inputs_[index].end - partitions()[index]->next_offset, 0);
        return sum;
    }

    bool has_unseen_input() const {
        for (std::size_t index = 0; index < inputs_.size(); ++index) {
            const auto& from = *partitions()[index];
            const bool is_unknown = from.role == connect::data::input_role::unknown;
            if (is_unknown && from.next_offset < inputs_[index].end) return true;
        }
        return false;
    }

    cuts::topic_list tables() const {
        cuts::topic_list out;
        for (const auto* each : partitions()) {
            if (each->role == connect::data::input_role::table) cuts::add_topic(out, each->topic);
        }
        return out;
    }

    // The sizes are of interest while the last windows are open, and also if rows have errors.
    bool print_result() {
        if (const auto kept = past_ ? past_->check_records(tables()) : text_result<void>(); !kept) {
            printer_.fail_with(kept.error());
            return true;
        }
        if (!explains_) transform().end_input();
        const auto before = rewinds();
        const auto published = publish(now_us_);
        if (!published) fail_unless_full(published.error().problem.reason);
        return published.value_or(false) || (explains_ && before == rewinds());
    }

    void fail_unless_full(const std::string& reason) {
        if (!explains_ || !store().has_failed()) printer_.fail_with(reason);
    }

    void print_operators() {
        namespace sql = transforms::sql;
        const auto operators = transform().operators();
        if (operators.empty()) {
            const auto blocked = transform().status().blocked;
            return printer_.fail_with(
                blocked ? blocked->reason : "the tables alone exceed the limit of a query's state");
        }
        constexpr sql::type count = {sql::type_id::int8};
        const sql::result_column columns[] = {{"operator", sql::text_type},
                                              {"keys", sql::text_type},
                                              {"entries", count},
                                              {"bytes", count}};
        printer_.set_columns(columns);
        auto usage = store().usage();
        for (const auto& [depth, name, keys, space] : operators) {
            const auto indented = std::string(static_cast<std::size_t>(depth) * 2, ' ') + name;
            const sql::datum row[] = {
                sql::text_datum(indented), sql::text_datum(keys),
                space ? sql::integer_datum(usage[*space].keys) : sql::datum(),
                space ? sql::integer_datum(usage[*space].bytes) : sql::datum()};
            printer_.add(row);
        }
        if (store().has_failed())
            printer_.warn(
                fmt::format("reading stopped at {} MiB of state, so the view would be larger",
                            state_bytes_max >> 20));
    }

    // One pass is enough, unless the query moves offsets back or makes a partition wait.
    void read_pass() {
        if (!reader_ && !open_reader()) return;
        reader_->parts().clear();
        for (std::size_t index = 0; index < inputs_.size(); ++index) {
            const auto& from = *partitions()[index];
            reader_->parts()[{from.topic, from.partition}] = {from.next_offset, inputs_[index].end};
            inputs_[index].waits = false;
        }
        pass_ = rewinds();
        while (continues() && !reader_->at_end()) {
            transform().start_batch();
            const auto came = reader_->poll(std::chrono::milliseconds(100), 10'000,
                                            [this](const auto& each) { take_message(each); });
            if (!came) return printer_.fail_with(came.error());
            printer_.show_progress(*came, reader_->done());
        }
        for (std::size_t index = 0; index < inputs_.size() && continues(); ++index) {
            if (!inputs_[index].waits) reach(*partitions()[index], inputs_[index].end);
        }
        if (pass_ != rewinds()) reader_->close();
        reader_.reset();
    }

    bool continues() const {
        return !printer_.has_failed() && !store().has_failed() && pass_ == rewinds();
    }

    void take_message(const connect::kafka::message& next) {
        // Records arrive in runs of one partition.
        while (facts_[last_].partition != next.partition || facts_[last_].topic != next.topic)
            last_ = (last_ + 1) % facts_.size();
        auto& from = inputs_[last_];
        if (from.waits || next.offset < from.truncated || !continues()) return;
        memory_.clear();
        const auto read = connect::kafka::topic_record_of(next, memory_);
        const auto taken = take(*partitions()[last_], read, now_us_);
        if (taken) {
            from.waits = !*taken;
        } else if (taken.error().is_of_statement) {
            fail_unless_full(taken.error().problem.reason);
        } else if (read.offset > from.rejected) {
            from.rejected = read.offset;
            printer_.reject(read, taken.error().problem.reason);
        }
    }

    void add_warnings() {
        for (auto& each : past_ ? past_->notices() : std::vector<std::string>())
            printer_.notice(std::move(each));
        auto& query = transform();
        for (const auto& problems :
             {query.take_warnings(), query.missing_columns(), query.missing_members()}) {
            for (const auto& each : problems)
                printer_.warn(each.reason);
        }
        std::string_view reported;
        for (std::size_t index = 0; index < facts_.size(); ++index) {
            const auto& each = facts_[index];
            const bool is_table = partitions()[index]->role == connect::data::input_role::table;
            if (!is_table || each.first_offset == 0 || each.topic == reported) continue;
            if (past_ && past_->has_cuts(each.topic)) continue;
            reported = each.topic;
            printer_.warn(fmt::format(
                "the oldest records of {} were removed, so the table may lack rows", each.topic));
        }
        if (skipped_rows_ > 0) printer_.warn(fmt::format("{} rows were skipped", skipped_rows_));
    }

    read_plan plan_;
    query_printer& printer_;
    connect::data::record_registries registries_;
    bool explains_;
    std::optional<time_travel> past_;
    std::unique_ptr<topic_reader> reader_;
    // Both have the order of partitions().
    std::vector<connect::data::partition_facts> facts_;
    std::vector<input> inputs_;
    std::size_t last_ = 0;
    int pass_ = 0;  // rewinds() at its beginning
    std::int64_t skipped_rows_ = 0;
    std::int64_t now_us_ = base::wall_us();
    connect::data::arena memory_;
};

// SQL that needs emit = "final" gets it.
connect::data::made_stream make_explained(connect::data::stream_definition definition) {
    definition.to = "output";
    definition.keeps_state = true;
    auto out = transforms::views::make_transform(definition);
    if (out) return out;
    definition.emits_once = true;
    auto other = transforms::views::make_transform(definition);
    return other ? std::move(other) : std::move(out);
}

}  // namespace

int run_operator_query(connect::data::stream_definition definition, const broker_choice& broker,
                       query_printer& printer, const operator_options& options) {
    const auto refuse = [&](const connect::data::stream_problem& what) {
        return refuse_query(definition.sql, {.at = what.at, .text = what.reason});
    };
    constexpr int flushed_rows = 1000;
    std::int64_t rows = 0;
    const auto on_row = [&](std::span<const transforms::sql::datum> row) {
        return printer.add(row) && (++rows % flushed_rows != 0 || printer.flush());
    };
    auto cluster = cluster_of(broker);
    if (!cluster) return exit_usage;
    definition.registries = find_registries(broker, *cluster);
    const transforms::views::query_output output{
        .on_columns = [&](auto columns) { printer.set_columns(columns); },
        .on_row = on_row,
        .now_us = base::wall_us()};
    const auto make = [&] {
        return options.explains ? make_explained(definition)
                                : transforms::views::make_query(definition, output);
    };
    auto made = make();
    if (!made) return refuse(made.error().front());
    auto partitions = find_partitions(*cluster, topics_of(**made), options.as_of);
    if (!partitions) return fail("sql", partitions.error());
    definition.partitions = std::move(*partitions);
    if (!definition.partitions.empty()) made = make();
    if (!made) return refuse(made.error().front());
    operator_query query(std::move(*made), std::move(*cluster), printer, options, definition);
    auto done = query.prepare();
    if (done) done = query.run();
    if (!done && done.error().is_of_registry) return fail("sql", done.error().problem.reason);
    return done ? printer.finish() : refuse(done.error().problem);
}

}  // namespace weir::cli::verbs
