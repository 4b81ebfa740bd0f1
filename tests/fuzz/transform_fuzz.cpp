// Any SQL as a transform over any record: the binder, JSON access, schemas and the types header.
// The outcome is a reason, or results whose values are valid JSON. Input: SQL, value, types.
// Stateful SQL also gets a delete and a restart, and its state must stay consistent.
// Results that are written as Avro must be readable again.
#include "connect/converters/converter.hpp"
#include "connect/converters/decoded_record.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/memory_store.hpp"
#include "connect/data/result_writer.hpp"
#include "tests/fuzz/target.hpp"
#include "tests/support/memory_registry.hpp"
#include "transforms/views/view_transform.hpp"

namespace weir::fuzz {

namespace data = connect::data;

std::vector<base::bytes> seeds() {
    const std::string_view statements[] = {
        "SELECT * FROM t",
        "SELECT a, b AS _key FROM t WHERE a > 1; INSERT INTO u SELECT _op, b::text FROM t",
        "SELECT x.c, x->'c'->>0 AS d, n FROM t, unnest(b) WITH ORDINALITY u(x, n)",
        "SELECT f.*, f.ts AS _timestamp, _headers AS _headers FROM t, parse_logfmt(message) f",
        "SELECT (parse_json(_value)).*, 'x' || a AS _topic FROM t",
        "SELECT b, sum(a) FILTER (WHERE a > 1), jsonb_agg(DISTINCT b ORDER BY b) FROM t GROUP BY 1",
        "SELECT t.a, min(u.b) FROM t FULL JOIN (t u JOIN v USING (b)) ON t.b = u.b GROUP BY 1",
        "SELECT * FROM (SELECT *, rank() OVER (PARTITION BY b ORDER BY a) n FROM t) s WHERE n < 3",
        "WITH w AS (SELECT DISTINCT ON (b) a FROM t) SELECT a _key FROM w UNION SELECT 1 LIMIT 2",
        "SELECT a, (SELECT max(b) FROM t) FROM t WHERE NOT EXISTS (SELECT FROM u WHERE u.b = t.a)",
        "SELECT window_end, count(*) FROM t, hop(_timestamp, '2 min', '1 min') GROUP BY 1",
        "SELECT window_end, a, max(b) FROM t, session(_timestamp, '1 s', a) GROUP BY 1, 2",
        ("SELECT t.a, u.b FROM t LEFT JOIN u ON t.a = u.a AND u._timestamp BETWEEN t._timestamp "
         "AND t._timestamp + interval '1 s'")};
    const std::pair<std::string_view, std::string_view> values[] = {
        {R"({"a":"C7c=","b":[19000,null]})", "n2[d"},
        {R"({"a":"low","b":["1.5"]})", "e(8)low,high!o[D2;o(1)c;p(3)low"},
        {R"({"a":2,"b":[{"c":["\u00e4",1e3]}]})", ""},
        {R"({"before":{"a":1,"b":2},"after":{"a":3,"b":4},"source":{},"op":"u"})", "lQ"},
        {R"({"schema":{"type":"struct","fields":[{"field":"a","type":"int32"}]},)"
         R"("payload":{"a":1}})",
         ""},
        {"ts=1700000000 msg=\"a b\"", ""}};
    std::vector<base::bytes> out;
    for (const auto sql : statements) {
        for (const auto& [value, types] : values)
            out.push_back(output()
                              .put_piece(base::as_bytes(sql))
                              .put_piece(base::as_bytes(value))
                              .put_piece(base::as_bytes(types))
                              .take());
    }
    return out;
}

namespace {

class checked_results final : public data::result_listener {
    bool on_result(const data::topic_record& result) override {
        require(!result.topic.empty());
        require(result.value ? connect::converters::json_reader().is_document(*result.value)
                             : result.key.has_value());
        return true;
    }
    void on_row_error(const data::row_error& error) override {
        require(!error.problem.reason.empty());
    }
    void on_late(const data::topic_record&, std::int64_t) override {}
    void on_rebuild(std::string_view) override {}
    void on_safe_point() override {}
};

template <class Outcome>
bool may_continue(const Outcome& done) {
    if (done) return true;
    const auto& reason = done.error().problem.reason;
    require(!reason.empty() && !reason.starts_with("the state is inconsistent"));
    return !done.error().is_of_statement;
}

// Every input has the records of `log`. False: the transform has failed.
bool run_step(data::stateful_transform& view, data::memory_store& store,
              std::span<const data::topic_record> log) {
    constexpr std::int64_t now_us = 2'000'000'000'000'000;
    checked_results results;
    std::vector<data::partition_facts> facts;
    for (const auto& each : view.routes()) {
        if (std::ranges::count(facts, each.from, &data::partition_facts::topic) == 0)
            facts.push_back({.topic = each.from});
    }
    require(view.open(store, results));
    const auto inputs = view.assign(facts);
    if (!may_continue(inputs)) return false;
    for (bool has_taken = true; std::exchange(has_taken, false);) {
        for (auto* each : *inputs) {
            has_taken |= view.take_rewind();
            const auto offset = each->next_offset;
            if (offset >= std::ssize(log) || !view.may_take(*each, offset)) continue;
            auto record = log[offset];
            record.topic = each->topic;
            record.offset = offset;
            if (!may_continue(view.take(*each, record, now_us))) return false;
            view.reach(*each, offset + 1);
            has_taken = true;
        }
    }
    if (!log.back().value) view.end_input();
    return may_continue(view.publish(now_us));
}

void run_view(const data::stream_definition& definition, const data::topic_record& record) {
    data::topic_record log[] = {record, record, {.key = record.key}};
    log[1].key = R"({"a":2})";
    data::memory_store store;
    for (const std::size_t size : {2, 3}) {
        const auto made = transforms::views::make_transform(definition);
        if (!run_step(*(*made)->stateful(), store, std::span(log).first(size))) return;
    }
}

struct avro_writer final : data::result_writer {
    std::expected<std::string_view, data::stream_error> write(std::string_view topic, bool,
                                                              const data::value& typed,
                                                              data::arena& memory) override {
        converter->set_context({topic});
        const auto bytes = converter->to_bytes(typed, memory);
        if (!bytes) return std::unexpected(data::stream_error{{.reason = bytes.error()}});
        return base::as_text(**bytes);
    }

    std::shared_ptr<data::schema_registry> registry = std::make_shared<test::memory_registry>();
    std::unique_ptr<connect::converters::converter> converter =
        *connect::converters::make_converter({.name = "avro", .registry = registry});
};

void write_avro(data::stream_definition definition, const data::topic_record& record) {
    avro_writer writer;
    definition.writer = &writer;
    definition.writes_avro_keys = definition.writes_avro_values = true;
    const auto made = transforms::views::make_transform(definition);
    data::arena memory;
    std::vector<data::topic_record> results;
    if (!made || !(*made)->apply(record, 0, memory, results)) return;
    connect::converters::value_decoder decoder;
    decoder.set_input(data::stream_input::avro, {writer.registry, writer.registry});
    for (const auto& each : results) {
        const auto& read = decoder.decode(each, memory);
        require(read.error.empty() && (read.row == nullptr || read.has_types_header));
    }
}

void transform(const data::stream_definition& definition, const data::topic_record& record) {
    const auto made = transforms::views::make_transform(definition);
    if (!made)
        return require(!made.error().at(0).reason.empty() &&
                       made.error()[0].at <= std::ssize(definition.sql));
    if ((*made)->stateful() != nullptr) return run_view(definition, record);
    write_avro(definition, record);
    data::arena memory;
    std::vector<data::topic_record> results;
    const auto done = (*made)->apply(record, 0, memory, results);
    require(done || (results.empty() && !done.error().problem.reason.empty()));
    for (const auto& each : results) {
        require(!each.topic.empty());
        if (!each.value || definition.sql.contains(" _value")) continue;
        require(connect::converters::json_reader().is_document(*each.value));
    }
}

}  // namespace
}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
    using namespace weir;
    using namespace connect::data;
    fuzz::input in(bytes, size);
    const std::string sql(base::as_text(in.take_piece()));
    const std::string value(base::as_text(in.take_piece()));
    const auto role = value.size() % 2 == 0 ? record_role::captured : record_role::upsert;
    auto types = write_types_headers({.columns = {{"a", {}}, {"b", {}}}, .role = role}).back();
    types.replace(types.size() - 2, 2, base::as_text(in.take_piece()));
    const record_header headers[] = {{types_header, types}};
    for (const auto format : {stream_format::rows, stream_format::debezium})
        fuzz::transform({.sql = sql,
                         .to = "out",
                         .format = format,
                         .is_tolerant = sql.size() % 2 == 0,
                         .emits_once = sql.contains("session")},
                        {.topic = "t", .key = R"({"a":1})", .value = value, .headers = headers});
    return 0;
}
