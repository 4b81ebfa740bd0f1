#include "transforms/streams/sql_transform.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/glob.hpp"
#include "transforms/sql/parser.hpp"
#include "transforms/streams/statement_plan.hpp"

namespace weir::transforms::streams {
namespace {

using applied = std::expected<void, data::stream_error>;
using plan_result = result<std::unique_ptr<statement_plan>>;

constexpr std::size_t plans_max = 1024;

struct statement {
    sql::select_statement syntax;
    data::stream_route route;
    plan_result untyped;
    std::map<sql::schema_pointer, plan_result> typed = {};
};

bool selects(const sql::select_statement& of, std::string_view name) {
    return std::ranges::count(of.outputs, name, &sql::select_output::name) > 0;
}

result<void> refuse_state(const sql::select_statement& of) {
    const auto refused = [](int at, std::string_view what) {
        return refuse(at, fmt::format("{} is not supported in a transform, which handles one "
                                      "record at a time; `weir sql` supports it",
                                      what));
    };
    if (!of.group_by.empty()) return refused(of.group_by.front().at, "GROUP BY");
    if (of.having) return refused(of.having->at, "HAVING");
    if (!of.order_by.empty()) return refused(of.order_by.front().by.at, "ORDER BY");
    if (of.limit) return refused(of.limit->at, "LIMIT");
    if (of.offset) return refused(of.offset->at, "OFFSET");
    if (of.is_distinct) return refused(of.at, "DISTINCT");
    return {};
}

class sql_transform final : public data::stream_transform {
  public:
    explicit sql_transform(data::stream_definition definition)
        : definition_(std::move(definition)) {}

    result<void> add(sql::select_statement syntax) {
        if (auto stateless = refuse_state(syntax); !stateless) return stateless;
        if (syntax.into.empty()) syntax.into = definition_.to;
        auto plan = bind(syntax, nullptr);
        if (!plan && !plan.error().depends_on_columns) return std::unexpected(plan.error());
        const bool is_routed = selects(syntax, "_topic");
        if (syntax.into.empty() && !is_routed) {
            return refuse(syntax.at,
                          "the statement has no output topic: set to = \"...\", write INSERT INTO "
                          "\"...\" SELECT, or select a column AS _topic");
        }
        data::stream_route route{.from = syntax.from.front().name,
                                 .to = is_routed ? "" : syntax.into,
                                 .at = syntax.from.front().at};
        if (!plan) route.needs_types = {plan.error().at, plan.error().text};
        statements_.push_back({std::move(syntax), std::move(route), std::move(plan)});
        return {};
    }

    std::vector<data::stream_route> routes() const override {
        std::vector<data::stream_route> out;
        std::ranges::transform(statements_, std::back_inserter(out), &statement::route);
        return out;
    }

    applied apply(const topic_record& record, std::int64_t now_us, data::arena& memory,
                  std::vector<topic_record>& out) override {
        const auto& decoded = decoder_.decode(record, memory);
        if (decoded.is_tombstone() && follows_delete(record)) return {};
        const auto first = out.size();
        const plan_input input{decoded, decoder_, {.memory = memory, .now_us = now_us}, out};
        for (auto* each : readers_of(record.topic)) {
            auto done = run(*each, input);
            if (done) continue;
            out.resize(first);
            return done;
        }
        if (decoded.change == "d" && record.key) {
            auto& last = deletes_[topic_][record.partition];
            last.offset = record.offset;
            last.key = *record.key;
        }
        return {};
    }

    std::vector<data::stream_problem> missing_columns() const override {
        std::vector<data::stream_problem> out;
        for (const auto& each : statements_) {
            if (!each.untyped || definition_.missing_is_null) continue;
            for (const auto& problem : (*each.untyped)->missing_columns())
                out.push_back({problem.at, problem.text + missing_hint});
        }
        return out;
    }

  private:
    static constexpr const char* missing_hint = " (missing_columns = \"null\" allows it)";
    struct last_delete {
        std::int64_t offset = -1;
        std::string key;
    };

    plan_result bind(const sql::select_statement& syntax, const sql::schema_pointer& schema) const {
        return statement_plan::bind(syntax, {schema, definition_.missing_is_null},
                                    definition_.format);
    }

    plan_result& plan_for(statement& of, const sql::schema_pointer& schema) const {
        if (!schema) return of.untyped;
        if (const auto known = of.typed.find(schema); known != of.typed.end()) return known->second;
        if (of.typed.size() >= plans_max) of.typed.clear();
        return of.typed.emplace(schema, bind(of.syntax, schema)).first->second;
    }

    const std::vector<statement*>& readers_of(std::string_view topic) {
        if (topic == topic_) return readers_;
        topic_ = topic;
        readers_.clear();
        for (auto& each : statements_) {
            if (base::glob_matches(each.route.from, topic)) readers_.push_back(&each);
        }
        return readers_;
    }

    // The delete itself has yielded the tombstone, with more to go by than a key.
    bool follows_delete(const topic_record& record) const {
        const auto topic = deletes_.find(record.topic);
        if (topic == deletes_.end()) return false;
        const auto last = topic->second.find(record.partition);
        return last != topic->second.end() && last->second.offset + 1 == record.offset &&
               last->second.key == record.key;
    }

    applied run(statement& of, const plan_input& input) const {
        auto& plan = plan_for(of, input.record.schema);
        if (!plan) return run_unbound(of, plan.error(), input);
        const auto first = input.out.size();
        if (auto done = (*plan)->apply(input); !done)
            return std::unexpected(data::stream_error{{done.error().at, done.error().text}});
        for (auto& each : std::span(input.out).subspan(first)) {
            if (each.topic.empty()) each.topic = of.syntax.into;
            if (!of.route.to.empty() || !base::glob_matches(of.route.from, each.topic)) continue;
            return std::unexpected(data::stream_error{
                {of.route.at,
                 fmt::format("records would loop: _topic is {}, which this statement reads",
                             each.topic)}});
        }
        return {};
    }

    // Tombstones and truncates have no column types, and need none.
    applied run_unbound(const statement& of, const sql::problem& why,
                        const plan_input& input) const {
        const auto& record = input.record;
        if (record.row != nullptr) {
            const bool is_missing = why.text.starts_with("column ");
            return std::unexpected(
                data::stream_error{.problem = {why.at, why.text + (is_missing ? missing_hint : "")},
                                   .is_of_statement = true});
        }
        const bool passes = record.is_tombstone()
                                ? !selects(of.syntax, "_key")
                                : definition_.format == data::stream_format::debezium;
        if (passes && !of.route.to.empty())
            input.out.emplace_back(*record.record).topic = of.route.to;
        return {};
    }

    data::stream_definition definition_;
    std::vector<statement> statements_;
    sql::value_decoder decoder_;
    std::string topic_;  // of the last record
    std::vector<statement*> readers_;
    std::map<std::string, std::map<std::int32_t, last_delete>, std::less<>> deletes_;
};

}  // namespace

data::made_stream make_sql_transform(const data::stream_definition& definition) {
    auto parsed = sql::parse(definition.sql);
    if (parsed && parsed->empty()) parsed = refuse(-1, "there is no statement");
    std::vector<data::stream_problem> problems;
    if (!parsed) problems.push_back({parsed.error().at, parsed.error().text});
    auto out = std::make_unique<sql_transform>(definition);
    for (auto& each : parsed.value_or(std::vector<sql::select_statement>())) {
        if (const auto added = out->add(std::move(each)); !added)
            problems.push_back({added.error().at, added.error().text});
    }
    if (!problems.empty()) return std::unexpected(std::move(problems));
    return out;
}

}  // namespace weir::transforms::streams
