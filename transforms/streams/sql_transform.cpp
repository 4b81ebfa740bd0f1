#include "transforms/streams/sql_transform.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "connect/data/reload_headers.hpp"
#include "connect/data/row_retractor.hpp"
#include "transforms/sql/syntax/aliases.hpp"
#include "transforms/sql/syntax/parser.hpp"
#include "transforms/streams/avro_output.hpp"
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
    sql::schema_pointer last_schema = {};  // of the last row
    key_headers keys = {};
};

std::vector<const sql::record_row*> rows_of(const statement& of) {
    std::vector<const sql::record_row*> out;
    if (of.untyped) out.push_back(&(*of.untyped)->row());
    for (const auto& [schema, plan] : of.typed) {
        if (plan) out.push_back(&(*plan)->row());
    }
    return out;
}

result<void> refuse_state(const sql::select_statement& of) {
    const auto clause = sql::clause_over_rows(of);
    if (!clause) return {};
    return refuse(clause->at, fmt::format("{} is not supported in a transform that handles one "
                                          "record at a time; `weir sql` supports it",
                                          clause->name));
}

// The record with null in place of a blank `message`; nothing if it has none or is a change.
std::optional<sql::decoded_record> without_blank_message(sql::decoded_record of,
                                                         data::arena& memory) {
    if (of.row == nullptr || !of.change.empty()) return std::nullopt;
    const auto* message = sql::json_member(*of.row, "message");
    if (message == nullptr || message->kind != WEIR_STRING) return std::nullopt;
    if (data::text(*message).find_first_not_of(base::c_whitespace) != std::string_view::npos)
        return std::nullopt;
    const auto members = data::items(*of.row);
    const auto pairs = memory.take_array<json>(members.size());
    std::ranges::copy(members, pairs.begin());
    pairs[static_cast<std::size_t>(message - members.data())] = data::make_null();
    of.row = sql::kept_json(data::make_map(pairs), memory);
    return of;
}

bool is_log(const statement& of) {
    const auto is_log_plan = [](const plan_result& each) { return each && (*each)->is_log(); };
    return is_log_plan(of.untyped) || std::ranges::any_of(of.typed, [&](const auto& each) {
               return is_log_plan(each.second);
           });
}

class sql_transform final : public data::stream_transform, public data::row_retractor {
  public:
    explicit sql_transform(data::stream_definition definition)
        : definition_(std::move(definition)) {
        decoder_.set_input(definition_.input, definition_.registries);
        const bool writes_avro = definition_.writes_avro_keys || definition_.writes_avro_values;
        if (writes_avro && definition_.writer != nullptr)
            avro_ = std::make_unique<avro_output>(definition_);
    }

    [[gnu::cold]] result<void> add(sql::select_statement syntax) {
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
        data::stream_route route{.from = sql::topic_of(syntax)->name,
                                 .to = is_routed ? "" : syntax.into,
                                 .at = sql::topic_of(syntax)->at,
                                 .aliases = sql::aliases_of(syntax),
                                 .passed = sql::passed_columns(syntax)};
        if (const auto misfit = plan ? (*plan)->avro_misfit() : plan.error())
            route.needs_types = {misfit->at, misfit->text};
        statements_.push_back({std::move(syntax), std::move(route), std::move(plan)});
        return {};
    }

    std::vector<data::stream_route> routes() const override {
        std::vector<data::stream_route> out;
        for (const auto& each : statements_)
            out.emplace_back(each.route).is_log = is_log(each);
        return out;
    }

    void start_batch() override { decoder_.start_batch(); }

    applied apply(const topic_record& record, std::int64_t now_us, data::arena& memory,
                  std::vector<topic_record>& out) override {
        const auto& decoded = decoder_.decode(record, memory);
        if (!decoded.error.empty()) return std::unexpected(decoded.failure());
        if (decoded.change == "s") return {};  // a table's definition
        if (decoded.is_tombstone() && follows_delete(*decoded.record)) return {};
        if (decoded.change == "t") [[unlikely]]
            note_truncate(decoded);
        const auto first = out.size();
        const plan_input input{decoded, decoder_, {.memory = memory, .now_us = now_us}, out};
        for (auto* each : readers_of(record.topic)) {
            const auto own_first = out.size();
            auto done = run(*each, input);
            // Logs have blank lines. A statement that cannot read one skips it.
            if (!done && (decoded.is_blank || fails_for_blank_message(*each, input))) {
                out.resize(own_first);
                continue;
            }
            if (done && !decoded.record->key && !decoded.change.empty())
                note_keyless(*each, decoded, out.size() > own_first);
            if (done && is_retracting_) [[unlikely]]
                turn_into_tombstones(*each, input, own_first);
            if (done && avro_) done = write_avro(*each, input, own_first);
            if (done) continue;
            out.resize(first);
            return done;
        }
        if (decoded.change == "d" && decoded.record->key) {
            auto& last = deletes_[topic_][record.partition];
            last.offset = record.offset;
            last.key = *decoded.record->key;
        }
        return {};
    }

    truncate_kind take_truncate() override { return std::exchange(truncate_, {}); }

    bool take_keyless_remains() override { return std::exchange(has_keyless_remains_, false); }

    std::optional<std::vector<lost_column>> lost_columns() const override {
        std::optional<std::vector<lost_column>> out;
        for (const auto& each : statements_) {
            const auto known = each.typed.find(each.last_schema);
            if (known == each.typed.end() || !known->second) continue;
            if (!out) out.emplace();
            if (definition_.missing_is_null || !data::is_view_role(known->first->role)) continue;
            for (const auto& problem : (*known->second)->row().missing())
                out->push_back({each.route.from, problem.text});
        }
        return out;
    }

    applied retract(const topic_record& record, std::int64_t now_us, data::arena& memory,
                    std::vector<topic_record>& out) override {
        is_retracting_ = true;
        auto done = apply(record, now_us, memory, out);
        is_retracting_ = false;
        return done;
    }

    std::vector<data::stream_problem> missing_columns() const override {
        auto out = missing_everywhere(&sql::record_row::missing);
        for (auto& each : out)
            each.reason += missing_hint;
        return out;
    }

    std::vector<data::stream_problem> missing_members() const override {
        return missing_everywhere(&sql::record_row::missing_members);
    }

    std::vector<data::stream_problem> take_warnings() override {
        std::vector<data::stream_problem> out;
        for (const auto& each : statements_) {
            for (const auto* row : rows_of(each)) {
                for (const auto& warning : row->warnings()) {
                    if (warned_.insert(warning.text).second)
                        out.push_back({warning.at, warning.text});
                }
            }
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
        return statement_plan::bind(
            syntax, {schema, definition_.missing_is_null, definition_.input}, definition_);
    }

    plan_result& plan_for(statement& of, const sql::schema_pointer& schema) const {
        if (!schema) return of.untyped;
        auto known = of.typed.find(schema);
        if (known == of.typed.end()) {
            if (of.typed.size() >= plans_max) of.typed.clear();
            known = of.typed.emplace(schema, bind(of.syntax, schema)).first;
            if (const auto& plan = known->second; falls_back(of, plan, *schema))
                (*of.untyped)
                    ->row()
                    .warn(plan.error().at,
                          plan.error().text + "; the input is read without its types");
        }
        return falls_back(of, known->second, *schema) ? of.untyped : known->second;
    }

    // A statement that was written for the untyped output of a transform keeps working.
    static bool falls_back(const statement& of, const plan_result& typed,
                           const sql::row_schema& schema) {
        return !typed && of.untyped && schema.is_of_transform();
    }

    // A tombstone has no types of its own.
    plan_result& plan_for(statement& of, const sql::decoded_record& record) const {
        if (record.row != nullptr && of.last_schema != record.schema)
            of.last_schema = record.schema;
        const bool borrows =
            record.is_tombstone() && record.is_of_view && !base::is_glob(of.route.from);
        return plan_for(of, borrows ? of.last_schema : record.schema);
    }

    // A name is missing only if the records of every schema lack it.
    std::vector<data::stream_problem> missing_everywhere(
        std::vector<sql::problem> (sql::record_row::*missing)() const) const {
        std::vector<data::stream_problem> out;
        if (definition_.missing_is_null) return out;
        for (const auto& each : statements_) {
            auto rows = rows_of(each);
            std::erase_if(rows, [](const auto* row) { return !row->has_sample(); });
            if (rows.empty()) continue;
            for (const auto& problem : (rows.back()->*missing)()) {
                const auto lacks = [&](const auto* row) {
                    return std::ranges::count((row->*missing)(), problem.at, &sql::problem::at) > 0;
                };
                if (std::ranges::all_of(rows, lacks)) out.push_back({problem.at, problem.text});
            }
        }
        return out;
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
        auto& plan = plan_for(of, input.record);
        if (!plan) return run_unbound(of, plan.error(), input);
        if (const auto& misfit = (*plan)->avro_misfit(); misfit && input.record.row != nullptr)
            return run_unbound(of, *misfit, input);
        const auto first = input.out.size();
        if (auto done = (*plan)->apply(input, of.keys); !done)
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

    void note_truncate(const sql::decoded_record& truncate) {
        if (is_retracting_ || definition_.format != data::stream_format::rows) return;
        const auto is_view = [](const statement* each) { return !is_log(*each); };
        if (truncate.event == nullptr ||
            std::ranges::none_of(readers_of(truncate.record->topic), is_view))
            return;
        truncate_ = data::begins_snapshot(*truncate.event) ? truncate_kind::begins_snapshot
                                                           : truncate_kind::plain;
    }

    void note_keyless(statement& of, const sql::decoded_record& change, bool has_results) {
        const bool removes_row =
            is_retracting_ ? has_results : change.change == "u" || change.change == "d";
        if (!removes_row) return;
        const auto& plan = plan_for(of, change);
        has_keyless_remains_ |= plan && (*plan)->needs_input_key();
    }

    void turn_into_tombstones(statement& of, const plan_input& input, std::size_t first) const {
        const auto& plan = plan_for(of, input.record);
        if (!plan || !(*plan)->turn_into_tombstones(input, first)) input.out.resize(first);
        for (auto& each : std::span(input.out).subspan(first)) {
            if (each.topic.empty()) each.topic = of.syntax.into;
        }
    }

    applied write_avro(statement& of, const plan_input& input, std::size_t first) {
        const auto& plan = plan_for(of, input.record);
        const auto key_types = plan ? (*plan)->key_types() : "";
        applied done;
        for (auto& each : std::span(input.out).subspan(first)) {
            if (done && definition_.writes_avro_keys)
                done = avro_->write_key(each, key_types, &input.record, input.in.memory);
            if (done && definition_.writes_avro_values)
                done = avro_->write_value(each, &input.record, input.in.memory);
        }
        return done;
    }

    // A source that adds fields to each line writes a blank line as {"message": "", ...}. The
    // message is the cause of an error if the statement succeeds without it.
    bool fails_for_blank_message(statement& of, const plan_input& input) const {
        const auto without = without_blank_message(input.record, input.in.memory);
        std::vector<topic_record> unused;
        if (!without || !run(of, {*without, input.decoder, input.in, unused})) return false;
        (*plan_for(of, input.record))
            ->row()
            .warn(-1, "records are skipped because the statement cannot read their blank message");
        return true;
    }

    // Tombstones and truncates have no column types, and need none.
    applied run_unbound(const statement& of, const sql::problem& why,
                        const plan_input& input) const {
        const auto& record = input.record;
        // A damaged value among typed records is only a bad record.
        if (record.may_be_avro || (avro_ && !of.typed.empty() && !record.not_json.empty()))
            return std::unexpected(data::stream_error{{.reason = std::string(record.not_json)}});
        if (record.row != nullptr) {
            const bool is_missing = why.text.starts_with("column ");
            return std::unexpected(
                data::stream_error{.problem = {why.at, why.text + (is_missing ? missing_hint : "")},
                                   .is_of_statement = true});
        }
        const bool passes = record.is_tombstone()
                                ? !selects(of.syntax, "_key")
                                : definition_.format == data::stream_format::debezium;
        if (!passes || of.route.to.empty()) return {};
        auto& copy = input.out.emplace_back(*record.record);
        copy.topic = of.route.to;
        copy.value = record.value_text(input.in.memory);
        return {};
    }

    data::stream_definition definition_;
    std::vector<statement> statements_;
    sql::value_decoder decoder_;
    std::unique_ptr<avro_output> avro_;
    std::set<std::string> warned_;
    truncate_kind truncate_ = truncate_kind::none;
    bool has_keyless_remains_ = false;
    bool is_retracting_ = false;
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
