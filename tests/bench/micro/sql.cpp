// SQL on one record: a filter of two conditions on a decoded record, and a whole transform.
#include <benchmark/benchmark.h>

#include "transforms/sql/binding/row_source.hpp"
#include "transforms/sql/syntax/parser.hpp"
#include "transforms/streams/sql_transform.hpp"

namespace weir::transforms::sql {
namespace {

const topic_record log_record{
    .topic = "logs",
    .value = R"({"id":1234567,"ts":"2026-01-01T12:00:07.000Z","host":"web-17","level":"error",)"
             R"("status":503,"msg":"request 1234567 to the upstream server has ended",)"
             R"("path":"/api/orders/1234567","resp":{"ms":4567,"bytes":4456},"tags":["a","b"]})"};
const std::string from_where = " FROM logs WHERE level = 'error' AND status >= 500";

void sql_filter(benchmark::State& state) {
    const auto source = row_source::bind(parse("SELECT 1" + from_where)->front(), {});
    connect::data::arena memory;
    value_decoder decoder;
    const auto& record = decoder.decode(log_record, memory);
    std::int64_t passed = 0;
    const row_source::visitor count = [&](auto, bool) {
        ++passed;
        return result<void>();
    };
    for ([[maybe_unused]] auto each : state)
        (void)(*source)->for_each(record, record.row, row_trust::complete, {memory}, count);
    if (passed != state.iterations()) state.SkipWithError("the record did not pass");
}
BENCHMARK(sql_filter);

void sql_json_to_json(benchmark::State& state) {
    const std::string columns = "id, host, msg, status, (resp->>'ms')::float8 / 1000 AS secs";
    const auto transform = streams::make_sql_transform({"SELECT " + columns + from_where, "out"});
    connect::data::arena memory;
    std::vector<topic_record> out;
    for ([[maybe_unused]] auto each : state) {
        memory.clear();
        out.clear();
        (void)(*transform)->apply(log_record, 0, memory, out);
    }
    if (out.size() != 1) state.SkipWithError("the record has no result");
}
BENCHMARK(sql_json_to_json);

}  // namespace
}  // namespace weir::transforms::sql
