// base/json on any text: the scanner, the tree and simdjson agree on what is valid, and a written
// document or string reads back the same. Input: the text.
#include <simdjson.h>

#include <string>

#include "base/json/escape.hpp"
#include "base/json/scanner.hpp"
#include "base/json/value.hpp"
#include "base/text/utf8.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

namespace json = base::json;

void check_document(std::string_view text) {
    static simdjson::dom::parser other;
    const auto tree = json::value::parse(text, 2000);
    if (other.parse(std::string(text)).error() == simdjson::SUCCESS) require(json::is_valid(text));
    if (!tree) return;
    require(json::is_valid(text) || text.starts_with(base::byte_order_mark));
    const auto written = tree->dump();
    require(other.parse(written).error() != simdjson::STRING_ERROR);
    require(json::value::parse(tree->dump({.indent = 2}), 2000)->dump() == written);
}

void check_string(std::string_view text) {
    using enum json::escape_style;
    for (const auto style : {standard, jackson, numeric}) {
        const auto read = json::value::parse(json::quoted(text, style));
        require(read && read->string() == base::to_valid_utf8(text));
    }
    std::string content;
    require(json::append_unescaped(content, text) || !json::is_string_content(text));
}

}  // namespace

std::vector<base::bytes> seeds() {
    return {base::to_bytes(R"({"a":[1,-2.5e3,true,null],"b\n":{"c":"\ud83d\ude00é"},"a":0})"),
            base::to_bytes(R"([[],{},"\u0000\\",18446744073709551616,1e-7])")};
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    weir::fuzz::check_document(text);
    weir::fuzz::check_string(text);
    return 0;
}
