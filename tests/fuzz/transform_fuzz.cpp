// Any SQL as a transform over any record: the binder, JSON access, schemas and the types header.
// The outcome is a reason, or results whose values are valid JSON. Input: SQL, value, types.
#include "connect/converters/json_reader.hpp"
#include "connect/data/column_types.hpp"
#include "tests/fuzz/target.hpp"
#include "transforms/streams/sql_transform.hpp"

namespace weir::fuzz {

namespace data = connect::data;

std::vector<base::bytes> seeds() {
    const std::string_view statements[] = {
        "SELECT * FROM t",
        "SELECT a, b AS _key FROM t WHERE a > 1; INSERT INTO u SELECT _op, b::text FROM t",
        "SELECT x.c, x->'c'->>0 AS d, n FROM t, unnest(b) WITH ORDINALITY u(x, n)",
        "SELECT f.*, f.ts AS _timestamp, _headers AS _headers FROM t, parse_logfmt(message) f",
        "SELECT (parse_json(_value)).*, 'x' || a AS _topic FROM t"};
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

void transform(const data::stream_definition& definition, const data::topic_record& record) {
    const auto made = transforms::streams::make_sql_transform(definition);
    if (!made)
        return require(!made.error().at(0).reason.empty() &&
                       made.error()[0].at <= std::ssize(definition.sql));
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
        fuzz::transform({.sql = sql, .to = "out", .format = format},
                        {.topic = "t", .key = R"({"a":1})", .value = value, .headers = headers});
    return 0;
}
