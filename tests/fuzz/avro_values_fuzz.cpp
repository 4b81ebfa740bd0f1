// Avro values: decoding takes bounded memory, and a decoded value is the same after it has been
// written and read again. Input: a schema's text as a piece, then the payload.
#include "connect/avro/codec.hpp"
#include "connect/avro/from_connect.hpp"
#include "connect/converters/converter.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

using namespace connect;
using namespace std::string_view_literals;

std::string json_of(const data::value& value) {
    data::arena memory;
    const auto json = converters::to_json(value, memory);
    return json ? std::string(data::text(*json)) : json.error();
}

void check_round_trip(const avro::program& code, const data::value& value) {
    const auto json = json_of(value);
    std::string buffer;
    const auto written = avro::encode(code, value, buffer);
    const bool is_read_only = std::ranges::any_of(code.steps, [](const avro::step& each) {
        return each.code == avro::opcode::symbol || each.code == avro::opcode::fixed;
    });
    require(written || is_read_only);
    if (!written) return;
    data::arena memory;
    const auto again = avro::decode(code, *written, memory);
    // The limits on items depend on the payload's size, which may be smaller now.
    if (!again)
        return require(again.error().reason.contains("count") ||
                       again.error().reason.contains("items"));
    require(json_of(*again) == json);
}

void check_payload(const avro::schema& parsed, std::string_view payload) {
    data::schema_store schemas;
    const auto code = avro::compile(parsed, schemas);
    if (!code) return;
    if (const auto mapped = avro::from_connect(*code->steps[0].type, {.scrubs_names = true}))
        require(avro::parse(avro::print(*mapped)).has_value());
    data::arena memory;
    const auto value = avro::decode(*code, payload, memory);
    require(memory.used_bytes() <=
            sizeof(data::value) * (1024 + code->steps.size() + 65 * payload.size()));
    if (value) check_round_trip(*code, *value);
}

}  // namespace

std::vector<base::bytes> seeds() {
    const auto seed = [](std::string_view schema, std::string_view payload) {
        return output().put_piece(base::as_bytes(schema)).put_bytes(base::as_bytes(payload)).take();
    };
    return {
        seed(R"({"type":"array","items":["int","null","string","float","boolean","long"]})",
             "\6\0\2\2\4\4ab\5\20\6abcd\10\1\12\377\377\377\377\377\377\377\377\377\1\0"sv),
        seed(R"({"type":"map","values":{"type":"array","items":"null"}})", "\2\2k\20\0\0"sv),
        seed(R"({"type":"record","name":"L","fields":[{"name":"n","type":["null","L"]}]})",
             "\2\2\2\2\0"sv),
        seed(R"({"type":"record","name":"a.R","fields":[{"name":"d","default":"\u0001","type":)"
             R"({"type":"bytes","logicalType":"decimal","scale":2}},{"name":"m","default":)"
             R"({"k":1.5},"type":{"type":"map","values":"double"}}]})",
             "\4\0\1\2\2kabcdefgh\0"sv),
        seed(R"([{"type":"enum","name":"E","symbols":["A"]},{"type":"fixed","name":"F","size":2}])",
             "\2ab"),
        seed(R"("bytes")", "abc")};
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir;
    fuzz::input in(data, size);
    const auto text = in.take_piece();
    const auto payload = in.take_rest();
    if (const auto parsed = connect::avro::parse(base::as_text(text), {.is_strict = false}))
        fuzz::check_payload(*parsed, base::as_text(payload));
    return 0;
}
