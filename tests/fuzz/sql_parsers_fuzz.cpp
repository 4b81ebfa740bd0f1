// The SQL functions that read text from records: the parsers of log lines and URLs, inet and cidr.
// Input: a kind, then the text. A parser gives a valid JSON document or a reason, and its try_ form
// gives null exactly when it fails. An address that is printed reads back as the same value.
#include "base/text/utf8.hpp"
#include "tests/fuzz/target.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/values/json_value.hpp"

namespace weir::fuzz {
namespace {

using namespace transforms::sql;

struct parser_case {
    std::string_view function;
    std::string_view option;  // the second argument, if it is a text
    std::string_view seed;
};
constexpr std::string_view access_seed =
    R"(::1, a - b c [01/Apr/2021:12:02:31 +0100] "GET /\" HTTP/1.1" 200 1 "-" "x")";
constexpr parser_case parser_cases[] = {
    {"parse_csv", ",", R"(a,"b,""c""",,)"},
    {"parse_syslog", "UTC", "<34>Feb 29 22:14:15 2020 web su[1]: x"},
    {"parse_syslog", "UTC", R"(<1>1 2003-10-11T22:14:15.3-01:00 h a 1 - [a@1 k="\]" k=""][b] x)"},
    {"parse_nginx_log", "combined", access_seed},
    {"parse_nginx_log", "main", R"(a - - [-] "-" 200 1 "-" "-" "::1" x)"},
    {"parse_nginx_log", "ingress_upstreaminfo",
     R"(a - - [-] "-" 200 1 "-" "-" 4 0.5 [w] [] a, b : c 0, 9 0.1 502 : 200 f0)"},
    {"parse_nginx_log", "error",
     R"(2021/04/01 13:02:31 [warn] 3#4: *2 x, excess: 0.5 by zone "z", client: a, server: s, )"
     R"(request: "GET /", host: "h")"},
    {"parse_apache_log", "combined", access_seed},
    {"parse_apache_log", "error",
     "[Fri Sep 09 10:42:29.9 2011] [a:warn] [pid 3:tid 4] (7)x: [client ::1:50] y"},
    {"parse_url", "", "ws://a:b@[::1%25e]:81/p?q=%C3%A9&q=+#f"},
    {"parse_query_string", "", "?a=%e9&a&b=%4"},
};
constexpr std::string_view address_seeds[] = {"10.1.2.0/24", "0x0a01", "1:0:2::ffff:1.2.3.0/120"};

void check_parser(const parser_case& parser, std::string_view text) {
    connect::data::arena memory;
    const auto& strict =
        *std::ranges::max_element(functions_named(parser.function), {}, &function::count);
    const auto lenient = functions_named("try_" + std::string(parser.function));
    const auto& tries = *std::ranges::find(lenient, strict.count, &function::count);
    const datum columns[] = {text_datum("a"), text_datum("b"), text_datum("c"), text_datum("d")};
    const auto third = strict.arguments[2];
    const datum arguments[] = {
        text_datum(text), parser.option.empty() ? boolean_datum(true) : text_datum(parser.option),
        third.is_array       ? array_datum(columns)
        : third == text_type ? text_datum("UTC")
                             : integer_datum(0)};
    call_context in{.memory = memory, .types = std::span(strict.arguments).first(strict.count)};
    datum result;
    datum tried;
    const bool is_read = strict.run(in, arguments, result);
    require(is_read || in.error.starts_with(parser.function));
    require(tries.run(in, arguments, tried) && tried.is_null != is_read);
    if (!is_read) return;
    json made;
    require(to_json(in, strict.result, result, made));
    std::string written;
    append_json(made, written);
    const auto again = parse_json(written, memory);
    require(base::is_utf8(written) && again && order_of_json(made, *again, memory) == 0);
}

void check_address(type_id id, std::string_view text) {
    connect::data::arena memory;
    call_context in{.memory = memory};
    const auto read = find_cast(type_id::text, id)->run;
    const auto input = text_datum(text);
    datum address;
    if (!read(in, &input, address)) return;
    datum printed;
    datum again;
    require(find_output(id)->run(in, &address, printed) && read(in, &printed, again));
    require(again.text() == address.text());
    for (const auto& each : functions_named("abbrev"))
        require(each.run(in, &address, printed));
}

}  // namespace

std::vector<base::bytes> seeds() {
    std::vector<base::bytes> out;
    const auto add = [&](std::size_t kind, std::string_view text) {
        out.push_back(
            output().put(static_cast<std::uint8_t>(kind)).put_bytes(base::to_bytes(text)).take());
    };
    for (const auto& each : parser_cases)
        add(out.size(), each.seed);
    for (const auto each : address_seeds)
        add(std::size(parser_cases), each);
    return out;
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir;
    fuzz::input in(data, size);
    const auto kind = in.take_uint8() % (std::size(fuzz::parser_cases) + 1);
    // A text of SQL is always UTF-8.
    const auto bytes = base::to_bytes(base::to_valid_utf8(base::as_text(in.take_rest())));
    if (kind < std::size(fuzz::parser_cases)) {
        fuzz::check_parser(fuzz::parser_cases[kind], base::as_text(bytes));
    } else {
        fuzz::check_address(transforms::sql::type_id::inet, base::as_text(bytes));
        fuzz::check_address(transforms::sql::type_id::cidr, base::as_text(bytes));
    }
    return 0;
}
