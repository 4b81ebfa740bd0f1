// What a user asks in SQL, over any record. Whatever the two texts, there is a reason with a place
// in the query, or rows, or an error of the record. Input: the query up to a zero byte, then the
// record's value.
#include "tests/fuzz/target.hpp"
#include "transforms/sql/query.hpp"
#include "transforms/sql/syntax/parser.hpp"

namespace weir::fuzz {

using namespace transforms::sql;

std::vector<base::bytes> seeds() {
    const std::pair<std::string_view, std::string_view> texts[] = {
        {"SELECT a.b, upper(c) || 'x' FROM t WHERE d > 1.5 ORDER BY 1 LIMIT 3",
         R"({"a": {"b": [1, null]}, "c": "text", "d": 2e3})"},
        {"SELECT x, count(*), max(y::numeric(5, 2)) FROM t GROUP BY x HAVING count(*) > 0",
         R"({"x": true, "y": "12.345"})"},
        {"SELECT CASE WHEN m ~ '^[a-z]+' THEN split_part(m, ' ', 2) END FROM t", "a line of a log"},
        {"SELECT to_char(x::timestamp, 'YYYY-MM-DD'), x::date - '1 month'::interval FROM t",
         R"({"x": "2024-02-29 12:00:00"})"},
        {"WITH w AS (SELECT *, try_cast(a AS int) AS n FROM t) SELECT to_jsonb(w) - 'a', s.* "
         "FROM w LEFT JOIN LATERAL (SELECT key FROM jsonb_each(b) LIMIT 1) s ON n > 0",
         R"({"a": "1", "b": {"c": 2}})"},
        {"SELECT ARRAY(SELECT r.x FROM jsonb_to_recordset(a) r(x int) ORDER BY 1), "
         "(jsonb_each_text(a[1])).*, make_interval(days => 1) FROM t WHERE EXISTS (VALUES (1))",
         R"({"a": [{"x": 2}, {"x": null}]})"},
        {"SELECT i::interval, t::timestamptz, to_date(d, f), to_number(n, p), to_char(1.5, p) FROM "
         "t",
         R"({"i": "1-2 3 4:05 ago", "t": "Mar 21 2026 10:11 PST", "d": "2026-12 3rd",)"
         R"( "f": "IYYY-IW IDth", "n": "1,234.5-", "p": "FM9G990D9S"})"},
        {"SELECT regexp_replace(m, p, '<\\1>', 'gn'), m LIKE l, m SIMILAR TO l FROM t",
         R"({"m": "a1 b22", "p": "(?i)[^ ](\\d{1,2})|\\x61$", "l": "%a_%"})"},
        {"SELECT ARRAY[1, 2] @> ARRAY[a::int], sqrt(a::numeric), a::jsonb->'b' FROM t",
         R"({"a": 7})"}};
    std::vector<base::bytes> out;
    for (const auto& [asked, value] : texts)
        out.push_back(
            output().put_piece(base::as_bytes(asked)).put_piece(base::as_bytes(value)).take());
    return out;
}

namespace {

void ask(const std::string& asked, const std::string& value) {
    const auto parsed = parse(asked);
    const auto is_reason = [&](const problem& of) {
        require(!of.text.empty() && of.at <= static_cast<int>(asked.size()));
    };
    if (!parsed) return is_reason(parsed.error());
    for (const auto& each : *parsed) {
        const auto made = query::prepare(each, 0);
        if (!made) {
            is_reason(made.error());
            continue;
        }
        connect::data::arena memory;
        const auto columns = (*made)->columns().size();
        const auto give = [&](std::span<const datum> row) {
            require(row.size() == columns);
            return true;
        };
        for (int count = 0; count < 2; ++count) {
            const auto taken = (*made)->take({.topic = "t", .value = value}, memory, give);
            require(taken || !taken.error().empty());
            memory.clear();
        }
        const auto done = (*made)->finish(memory, give);
        require(done || !done.error().empty());
    }
}

}  // namespace
}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir;
    fuzz::input in(data, size);
    const std::string asked(base::as_text(in.take_piece()));
    fuzz::ask(asked, std::string(base::as_text(in.take_piece())));
    return 0;
}
