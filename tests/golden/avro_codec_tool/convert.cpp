// Runs the converter `avro` on one JSON object per line. A case has either `connect`, an envelope
// of the JsonConverter, or `avro` and `hex`, a schema and a payload. The answer has the value as
// `json`, and the `avro` and `hex` that Weir writes for it.
#include <iostream>

#include "base/json/value.hpp"
#include "base/text/ascii.hpp"
#include "connect/converters/converter.hpp"
#include "tests/support/memory_registry.hpp"

namespace {

using namespace weir;
using namespace weir::connect;
using json = base::json::value;

json convert(const json& request) {
    const auto registry = std::make_shared<test::memory_registry>();
    const auto avro =
        *converters::make_converter({.name = "avro",
                                     .replace_null_with_default = request["replaces"].is_true(),
                                     .registry = registry,
                                     .avro = {.writes_metadata = !request["bare"].is_true()}});
    const auto envelopes = *converters::make_converter({.name = "json_schema"});
    const bool is_avro = request["connect"].is_null();
    auto input = request["connect"].dump();
    if (is_avro) {
        input = test::framed(registry->add("in", {"AVRO", std::string(request["avro"].string())}),
                             base::from_hex(request["hex"].string()).value_or(""));
    }
    data::arena memory;
    data::schema_store schemas;
    const auto value =
        (is_avro ? avro : envelopes)->to_value(base::as_bytes(input), memory, schemas);
    if (!value) return value.error();
    const auto text = converters::to_json(*value, memory);
    if (!text) return text.error();
    const auto bytes = avro->to_bytes(*value, memory);
    if (!bytes) return bytes.error();
    if (!*bytes) return json::object({{"json", "null"}});
    return json::object({{"json", data::text(*text)},
                         {"avro", registry->entries.back().schema.text},
                         {"hex", base::to_hex(base::as_text(**bytes).substr(5))}});
}

}  // namespace

int main() {
    for (std::string line; std::getline(std::cin, line);)
        std::cout << convert(*json::parse(line)).dump() << '\n';
}
