// What the Postgres sink makes of a record. Input: an encoding, a column's type, and a JSON text,
// which is read as a value and as a table's definition. No text for the server contains NUL.
#include "connect/converters/json_reader.hpp"
#include "connectors/postgres/sink/evolution_plan.hpp"
#include "connectors/postgres/sink/value_text.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

using namespace connectors::postgres;

void check_definition(const std::string& json) {
    const auto outline = read_outline(base::json::value::parse(json).value_or(base::json::value()));
    if (!outline) return;
    const auto plan = plan_evolution(
        {{"s", "t"}, nullptr, nullptr, *outline, evolution_mode::basic, &outline_column::type});
    bool is_quoted = false;
    for (const char each : plan.steps.at(0).statements.at(0)) {
        is_quoted = is_quoted != (each == '"');
        require(each != '\0' && (is_quoted || (each != ';' && each != '\'')));
    }
}

void check_record(input& in) {
    const value_source from{static_cast<connect::data::encoding>(in.take_uint8()), 2};
    const auto type = in.take_uint8();
    const target_column to{.family = static_cast<type_family>(type % 14), .is_array = type > 127};
    const std::string json = text_of(in.take_rest());
    check_definition(json);
    connect::data::arena memory;
    const auto value = connect::converters::json_reader().read(
        json, memory, connect::converters::json_numbers::raw);
    if (!value || connect::data::is_null(*value)) return;
    require(!value_writer(memory).text_of(*value, from, to).value_or("").contains('\0'));
}

}  // namespace

std::vector<base::bytes> seeds() {
    const auto put = [](std::uint8_t letter, std::uint8_t type, std::string_view text) {
        return output().put(letter).put(type).put_bytes(base::to_bytes(text)).take();
    };
    return {put('P', 150, R"([-9223372036854775807,1700000000000,"-0043-03-15T00:00:00Z"])"),
            put('v', 11, "-9223372036825199999"),
            put('d', 8, "-2147483646"),
            put('N', 2, R"({"scale":3,"value":"/wE="})"),
            put('y', 7, R"("BQE=")"),
            put('j', 12, R"("{\"a\":\"\\u0000\"}")"),
            put('?', 13, R"({"center":{"x":1,"y":2},"radius":3})"),
            put('?', 4,
                R"j({"version":1,"key":["a"],"columns":[{"name":"a","type":"\"b;\"(1,-2)"}]})j")};
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    weir::fuzz::input in(data, size);
    weir::fuzz::check_record(in);
    return 0;
}
