#include "transforms/views/view_transform.hpp"

#include <algorithm>
#include <set>

#include "base/text/glob.hpp"
#include "transforms/sql/syntax/aliases.hpp"
#include "transforms/sql/syntax/parser.hpp"
#include "transforms/streams/sql_transform.hpp"
#include "transforms/views/explanation.hpp"
#include "transforms/views/plan/planner.hpp"
#include "transforms/views/plan/statement_traits.hpp"
#include "transforms/views/view_run.hpp"

namespace weir::transforms::views {
namespace {

using problem_list = std::vector<data::stream_problem>;

class view_transform final : public data::stateful_transform {
  public:
    view_transform(view_definition definition, std::vector<data::stream_route> routes)
        : definition_(std::move(definition)), routes_(std::move(routes)) {}

    std::vector<data::stream_route> routes() const override { return routes_; }

    outcome apply(const data::topic_record&, std::int64_t, data::arena&,
                  std::vector<data::topic_record>&) override {
        return fatal({-1, "this SQL keeps state, so it cannot run on one record"});
    }

    void set_owner(data::state_owner owner) override { definition_.owner = std::move(owner); }
    outcome open(data::state_store& store, data::result_listener& listener) override {
        const auto loaded = run_.emplace(definition_, store, listener).state.load();
        return loaded ? run_->check_state() : fatal(loaded.error());
    }

    void compare_outputs(const std::string& name, std::string_view outputs) override {
        run_->state.compare_outputs(name, outputs);
    }

    std::expected<std::vector<data::input_partition*>, data::stream_error> assign(
        std::span<const data::partition_facts> partitions) override {
        auto out = run_->builder.assign(partitions);
        if (!out) return fatal(out.error());
        return std::move(*out);
    }

    outcome set_result_id(std::string_view topic, std::int64_t topic_id) override {
        auto& table = run_->state.results.table(topic);
        if (topic_id == 0 || table.topic_id == topic_id) return {};
        run_->state.is_described = false;
        if (std::exchange(table.topic_id, topic_id) == 0) return {};
        run_->foreign.forget(table);
        run_->builder.refill(table);
        return run_->check_state();
    }

    void check_output(const data::output_facts& output) override {
        const auto topics = result_topics();
        const auto found = std::ranges::find(topics, output.topic, &data::result_topic::name);
        if (found == topics.end()) return;
        run_->foreign.check(output, found->is_certain ? std::optional(found->kind) : std::nullopt);
    }

    void set_output_end(std::string_view topic, std::int32_t partition,
                        std::int64_t offset) override {
        auto& results = run_->state.results;
        auto& history = results.table(topic).history;
        if (history.is_shared) return;
        const auto index = static_cast<std::size_t>(partition);
        history.ends.resize(std::max(history.ends.size(), index + 1));
        history.ends[index] = offset;
        results.store_history();
    }

    std::expected<data::change_forecast, data::stream_error> forecast(
        std::span<const data::topic_record> samples,
        const std::map<std::uint16_t, data::state_usage>& usage) override {
        return run_->forecast(samples, usage);
    }

    void start_batch() override { run_->start_batch(); }
    outcome inspect(data::input_partition& from, const data::topic_record& record) override {
        return run_->inspect(static_cast<partition_state&>(from), record);
    }
    bool may_take(const data::input_partition& from, std::int64_t offset) const override {
        return run_->may_take(static_cast<const partition_state&>(from), offset);
    }
    outcome take(data::input_partition& from, const data::topic_record& record,
                 std::int64_t now_us) override {
        return run_->take(static_cast<partition_state&>(from), record, now_us);
    }
    void reach(data::input_partition& from, std::int64_t offset) override {
        auto& progress = run_->state.progress;
        if (!progress.needs_rewind) progress.advance(static_cast<partition_state&>(from), offset);
    }
    bool take_rewind() override { return std::exchange(run_->state.progress.needs_rewind, false); }

    outcome save() override { return run_->save(); }
    std::expected<bool, data::stream_error> publish(std::int64_t now_us) override {
        return run_->publish(now_us);
    }
    bool is_full() const override {
        return run_->builder.flow() != nullptr && run_->state.results.is_full();
    }
    void end_input() override { run_->end_input(); }

    std::vector<data::result_topic> result_topics() const override {
        std::vector<data::result_topic> out;
        const auto* current = run_ ? run_->builder.current() : nullptr;
        for (std::size_t index = 0; index < definition_.statements.size(); ++index) {
            const auto& topic = definition_.statements[index].into;
            if (std::ranges::count(out, topic, &data::result_topic::name) > 0) continue;
            out.push_back({topic});
            if (current == nullptr) continue;
            out.back().kind = current->results[index].kind;
            out.back().is_certain = current->roots[index]->yields.is_certain;
        }
        return out;
    }

    data::transform_status status() const override {
        return run_ ? run_->status() : data::transform_status();
    }

    std::string space_name(std::uint16_t space) const override {
        const auto* flow = run_->builder.flow();
        const auto name = flow == nullptr ? std::string_view() : flow->space_name(space);
        return name.empty() ? run_->state.space_name(space) : std::string(name);
    }

    std::vector<data::operator_description> operators() const override {
        const auto* flow = run_->builder.flow();
        return flow == nullptr ? std::vector<data::operator_description>()
                               : explain(run_->state, *flow);
    }

    problem_list missing_columns() const override { return missing(&row_reader::missing_columns); }
    problem_list missing_members() const override { return missing(&row_reader::missing_members); }

    problem_list take_warnings() override {
        if (!run_) return {};
        std::vector<sql::problem> all;
        for (auto& each : std::exchange(run_->state.warnings, {}))
            all.push_back({-1, std::move(each)});
        for (const auto& each : run_->builder.take_losses())
            all.push_back({-1, each.what + "; " + each.remedy});
        if (const auto* current = run_->builder.current())
            std::ranges::copy(current->state.row.warnings(), std::back_inserter(all));
        for (const auto& each : run_->state.inputs)
            each.reader.add_warnings(all);
        problem_list out;
        for (const auto& each : all) {
            if (warned_.insert(each.text).second) out.push_back({each.at, each.text});
        }
        return out;
    }

  private:
    problem_list missing(std::vector<sql::problem> (row_reader::*list)() const) const {
        problem_list out;
        if (!run_ || definition_.options.definition.missing_is_null) return out;
        for (const auto& input : run_->state.inputs) {
            for (const auto& each : (input.reader.*list)())
                out.push_back({each.at, each.text});
        }
        return out;
    }

    view_definition definition_;
    std::vector<data::stream_route> routes_;
    std::optional<view_run> run_;
    std::set<std::string> warned_;
};

result<void> check_statement(const sql::select_statement& statement, const statement_traits& traits,
                             const plan_options& options) {
    for (const auto* each : traits.topics) {
        if (base::is_glob(each->name))
            return refuse(each->at,
                          "a topic pattern is not supported with joins, groups and windows; name "
                          "each topic, with UNION ALL between them");
    }
    if (traits.topics.empty() && !traits.has_window)
        return refuse(statement.at, "FROM is missing: name a topic, FROM \"logs.raw\"");
    if (options.is_query) return {};
    if (!traits.is_stateful && !options.definition.keeps_state)
        return refuse(statement.at,
                      "a stateless statement is not supported beside a stateful one; move it to "
                      "its own transform, or set stateful = true");
    if (options.definition.format == data::stream_format::debezium)
        return refuse(statement.at,
                      "format = \"debezium\" is not supported in a stateful transform");
    if (const auto* call = traits.changing_call) {
        const auto& name = call->names.back();
        const auto written =
            name.starts_with("current_") || name.starts_with("local") ? name : name + "()";
        return refuse(
            call->at,
            written +
                (sql::is_clock_function(name)
                     ? " is supported in a stateful transform only where it is compared with a "
                       "column, as in created_at > now() - interval '30 days'"
                     : " is not supported in a stateful transform, because its value would "
                       "change without the input"));
    }
    return {};
}

// Without records, every column counts as untyped, also one of a captured table.
std::string without_guessed_types(std::string message) {
    const auto untyped = sql::name_of({sql::type_id::dynamic});
    for (auto at = message.find(untyped); at != message.npos; at = message.find(untyped))
        message.replace(at, untyped.size(), "any type");
    return message;
}

// Plans the statements for inputs without records, to refuse early what no types can mend.
data::made_stream make_view(view_definition definition) {
    problem_list problems;
    std::vector<data::stream_route> routes;
    for (auto& each : definition.statements) {
        if (each.into.empty()) each.into = definition.options.definition.to;
        const auto traits = traits_of(each);
        if (const auto valid = check_statement(each, traits, definition.options); !valid)
            problems.push_back({valid.error().at, valid.error().text});
        definition.statements_text += sql::tree_text(each);
        const auto aliases = sql::aliases_of(each);
        for (const auto* topic : traits.topics) {
            const auto& lists = definition.options.definition.partitions;
            const auto listed = lists.find(topic->name);
            for (const auto& name :
                 listed == lists.end() ? std::vector{topic->name} : listed->second) {
                routes.push_back(
                    {.from = name, .to = each.into, .at = topic->at, .aliases = aliases});
                add_name(definition.topics, name);
                // Other partitions count as an edit.
                if (listed != lists.end()) definition.statements_text += " " + name;
            }
        }
    }
    if (!problems.empty()) return std::unexpected(std::move(problems));
    std::vector<input_shape> shapes;
    shapes.reserve(definition.topics.size());
    for (const auto& each : definition.topics)
        shapes.push_back({each});
    const auto trial = make_plan(definition.statements, definition.options, shapes);
    if (!trial && !trial.error().depends_on_columns)
        return std::unexpected(
            problem_list{{trial.error().at, without_guessed_types(trial.error().text)}});
    if (!trial) routes.front().needs_types = {trial.error().at, trial.error().text};
    for (const auto& each : trial ? std::span((*trial)->inputs) : std::span<input_use>()) {
        if (each.is_log) definition.logs.push_back(each.shape.topic);
    }
    for (auto& each : routes)
        each.is_log = has_name(definition.logs, each.from);
    return std::make_unique<view_transform>(std::move(definition), std::move(routes));
}

}  // namespace

data::made_stream make_transform(const data::stream_definition& definition) {
    return make_transform_with_cache(definition, std::nullopt);
}

data::made_stream make_transform_with_cache(const data::stream_definition& definition,
                                            std::optional<std::size_t> cache_bytes) {
    auto parsed = sql::parse(definition.sql);
    const auto is_stateful = [](const auto& each) { return traits_of(each).is_stateful; };
    if (!parsed || (!definition.keeps_state && std::ranges::none_of(*parsed, is_stateful)))
        return streams::make_sql_transform(definition);
    return make_view({.options = {.definition = definition, .cache_bytes = cache_bytes},
                      .statements = std::move(*parsed)});
}

bool follows_clock(const std::string& sql) {
    const auto parsed = sql::parse(sql);
    return parsed && std::ranges::any_of(
                         *parsed, [](const auto& each) { return traits_of(each).follows_clock; });
}

bool needs_operators(const sql::select_statement& query) {
    return traits_of(query).needs_operators;
}

data::made_stream make_query(const data::stream_definition& definition, query_output output) {
    auto parsed = sql::parse(definition.sql);
    if (parsed && parsed->size() != 1) parsed = refuse(-1, "a query is one statement");
    if (parsed && !parsed->front().into.empty())
        parsed = refuse(parsed->front().at, "INSERT is supported only in a [transform]");
    if (!parsed) return std::unexpected(problem_list{{parsed.error().at, parsed.error().text}});
    return make_view({.options = {.definition = definition, .is_query = true},
                      .statements = std::move(*parsed),
                      .query = std::move(output)});
}

}  // namespace weir::transforms::views
