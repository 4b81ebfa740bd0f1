// Goal: the expressions that people write over logs and change events work on columns without a
// schema, and mistakes are reported early. Method: tables of "expression => result as JSON" over
// sample_record.
#include <gtest/gtest.h>

#include <sstream>

#include "tests/unit/transforms/sql/json_columns.hpp"

namespace weir::transforms::sql {
namespace {

void expect_all(const std::string& table, std::string_view record = sample_record) {
    json_columns columns(record);
    std::istringstream lines(table);
    for (std::string line; std::getline(lines >> std::ws, line);) {
        const auto arrow = line.find(" => ");
        ASSERT_NE(arrow, line.npos) << line;
        EXPECT_EQ(columns.evaluate(line.substr(0, arrow)), line.substr(arrow + 4)) << line;
    }
}

TEST(dynamic_columns, work_in_conditions) {
    expect_all(R"~(
        level IN ('warn', 'error') => true
        level NOT IN ('a', NULL) => null
        level IN (key, 'error') => true
        n IN (status, n) => true
        'error' IN (key, level) => true
        odd IN (200, 201) => false
        status IN ('503') => true
        digits IN (42, 43) => true
        odd BETWEEN 200 AND 200.6 => true
        n BETWEEN zero AND status => true
        level != 'x' AND status >= 500 => true
        ok = true AND ok IS TRUE => true
        NOT ok => false
        ok::int => 1
        ARRAY[n < 3, n <= 3, n = 3, n <> 3, n >= 3, n > 3] => [false,true,true,false,true,false]
        ARRAY[n < 4, n > 2, n <> 2, key < 'l', key > '', n < 3.1] => [true,true,true,true,true,true]
        ARRAY[price < 0, padded = 700, digits = 42, n = '3', gone = 1] => [true,true,true,true,null]
        gone IS DISTINCT FROM 'a' => true
        n IS NOT DISTINCT FROM 3.0 => true
        path LIKE '%v_/u%=17' => true
        path NOT LIKE '%\%' => true
        email ILIKE '%@example.COM' => true
        status LIKE '5%' => true
        path ~ '\yusers\y' => true
        level SIMILAR TO '(warn|err)%' => true
        level LIKE ANY (ARRAY['w%', 'e%']) => true
        level = ANY ('{error,fatal}') => true
        odd = ANY (ARRAY[200, 201]) => false
    )~");
}

TEST(dynamic_columns, work_in_choices) {
    expect_all(R"~(
        COALESCE(user, 'nobody') => "Ann"
        COALESCE(gone, 'nobody') => "nobody"
        COALESCE(status, 'none') => 503
        COALESCE(amount, 0) => 1.5
        COALESCE(gone, 0) + 1 => 1
        COALESCE(gone, false) => false
        COALESCE(gone, '[]') => []
        COALESCE(gone, '[none]') => "[none]"
        COALESCE(gone, 'a') = 'a' => true
        COALESCE(gone, obj ->> 'k') => "v"
        COALESCE(ts, now()) => "2026-12-23T06:30:15.25+00:00"
        COALESCE(codes, ARRAY[1]) => [200,404.5]
        CASE WHEN ok THEN level ELSE 'x' END => "error"
        CASE WHEN NOT ok THEN level ELSE 'x' END => "x"
        CASE WHEN ok THEN amount ELSE 0 END => 1.5
        CASE WHEN ok THEN codes END => [200,404.5]
        CASE level WHEN 'warn' THEN 1 WHEN 'error' THEN 2 END => 2
        CASE odd WHEN 201 THEN 'a' ELSE 'b' END => "b"
        NULLIF(empty, '') => null
        NULLIF(amount, 2) => 1.5
        n / NULLIF(zero, 0) => null
        GREATEST(amount, 1) => 1.5
        GREATEST(ms, status, gone) => 1700000000123
        LEAST(level, 'a') => "a"
        num_nulls(gone, n, 'a') => 1
    )~");
}

TEST(dynamic_columns, are_exact_numbers_in_arithmetic) {
    expect_all(R"~(
        round(price, 2) => -12.35
        round(odd) => 201
        round(price, n) => -12.345
        round(amount * 100)::int => 150
        round(abs(price), 1) => 12.3
        round(sqrt(n), 2) => 1.73
        floor(status / 100) => 5
        div(status, 100) => 5
        ceil(amount) => 2
        trunc(price, 1) => -12.3
        mod(odd, 2) => 0.5
        status % 100 => 3
        -amount => -1.5
        amount * -2 => -3.0
        amount * n - zero => 4.5
        digits + 1 => 43
        n + '1' => 4
        power(n, 2)::int => 9
        status & 7 => 7
        ms >> 40 => 1
        amount::float8 / 1000 => 0.0015
        price::numeric(10, 2) => -12.35
        padded + 0 => 700
        round(ln(2e-120) + ln(round(5e119, 120)), 118) = 0 => true
        to_char(price * 100, 'FM9,990.00') => "-1,234.50"
        to_hex(status) => "1f7"
        n / zero => ! division by zero
    )~");
}

TEST(dynamic_columns, work_as_text) {
    expect_all(R"~(
        level || key => "errork"
        n || 1 => "31"
        1 || n => "13"
        level || ':' || status => "error:503"
        'is ' || ok => "is true"
        level || gone => null
        length(status) => 3
        lower(split_part(email, '@', 2)) => "example.com"
        left(level, n) => "err"
        left(level, n + 1) => "erro"
        substr(level, COALESCE(gone, 2)) => "rror"
        substring(level FROM n) => "ror"
        substring(level FROM 2 FOR n) => "rro"
        substring(path FROM 'id=(\d+)') => "17"
        position('r' IN level) => 2
        trim(BOTH 'er' FROM level) => "o"
        lpad(n, 3, '0') => "003"
        overlay(level PLACING '**' FROM 2) => "e**or"
        regexp_replace(email, '^[^@]+', '***') => "***@Example.com"
        regexp_substr(path, 'v\d') => "v1"
        (regexp_match(path, 'v(\d)'))[1] => "1"
        (string_to_array(path, '/'))[n] => "v1"
        concat('a', 1, now(), gone, amount, true) => "a12026-12-25 00:00:00+001.5t"
        concat_ws('-', level, 1, ARRAY[2]) => "error-1-{2}"
        format('%s: %5s|%-3s|%L %I', level, amount, 1, key, user) => "error:   1.5|1  |'k' \"Ann\""
        format('%s %s', level) => ! too few arguments for format()
        md5(empty) => "d41d8cd98f00b204e9800998ecf8427e"
        left(encode(sha256(empty), 'hex'), 8) => "e3b0c442"
        convert_from(decode('aGk=', 'base64'), 'UTF8') => "hi"
        level::varchar(3) => "err"
    )~");
}

TEST(dynamic_columns, are_timestamps_with_time_zone) {
    expect_all(R"~(
        date_trunc('day', ts) => "2026-12-23T00:00:00+00:00"
        extract(hour FROM ts) => 6
        date_part('dow', ts) => 3
        to_char(ts, 'YYYY-MM-DD HH24:MI') => "2026-12-23 06:30"
        ts + interval '1 day' => "2026-12-24T06:30:15.25+00:00"
        ts - interval '1 day' => "2026-12-22T06:30:15.25+00:00"
        interval '1 day' + ts = later => true
        now() - ts => "1 day 17:29:44.75"
        later::timestamptz - ts => "1 day"
        age(later, ts) => "1 day"
        age(day) => "5 days"
        ts > now() - interval '2 days' => true
        ts > date '2026-12-23' => true
        current_date - day => 5
        current_date + n => "2026-12-28"
        ts AT TIME ZONE 'Europe/Berlin' => "2026-12-23T07:30:15.25"
        to_timestamp(ms / 1000) => "2023-11-14T22:13:20.123+00:00"
        to_timestamp(n) => "1970-01-01T00:00:03+00:00"
        to_date(day, 'YYYY-MM-DD') => "2026-12-20"
        to_timestamp('2000 -0700', 'YYYY TZHTZM') => "2000-01-01T07:00:00+00:00"
        date_bin('20 minutes', ts, '2000-01-01') => "2026-12-23T06:20:00+00:00"
        n * interval '1 second' => "00:00:03"
        (n || ' days')::interval => "3 days"
        ts::date => "2026-12-23"
        timestamptz '10/Oct/2000:13:55:36 -0700' => "2000-10-10T20:55:36+00:00"
        timestamptz '2026-01-02 03:04:05,123' => "2026-01-02T03:04:05.123+00:00"
        timestamptz '20260102T030405Z' => "2026-01-02T03:04:05+00:00"
        date(ts) => "2026-12-23"
        ts::timestamptz(0) => "2026-12-23T06:30:15+00:00"
        'yesterday'::date => "2026-12-24"
        interval '5' minute => "00:05:00"
        ms::timestamptz => ! cannot read a number as a timestamp; use to_timestamp(seconds)
    )~");
}

TEST(dynamic_columns, work_as_arrays) {
    expect_all(R"~(
        tags[1] => "x"
        tags[0] => null
        tags[3] IS NULL => true
        tags[n - 1] => "y"
        tags[1:2] => ["x","y"]
        codes[cardinality(codes)] => 404.5
        codes[items[1].qty] => 404.5
        items[1].qty * 2 => 4
        items[1]['sku'] = 'a' => true
        level[1] => null
        'x' = ANY (tags) => true
        405 = ANY (codes) => false
        n < ALL (codes) => true
        cardinality(tags) => 3
        array_length(items, 1) => 1
        array_to_string(tags, ',') => "x,y"
        array_position(tags, 'y') => 2
        array_append(codes, 1) => [200,404.5,1]
        array_remove(tags, NULL) => ["x","y"]
        array_cat(codes, codes) => [200,404.5,200,404.5]
        tags || ARRAY['z'] => ["x","y",null,"z"]
        tags @> ARRAY['x'] => true
        tags && ARRAY['z'] => false
        tags::text[] => ["x","y",null]
        ARRAY[level, n, 'a'] => ["error",3,"a"]
        cardinality(level) => ! the value of the record is no array
    )~");
}

TEST(dynamic_columns, work_as_jsonb) {
    expect_all(R"~(
        obj['k'] => "v"
        obj[key] => "v"
        obj['long']['a'] + 1 => 3
        obj.long.a => 2
        obj -> 'long' => {"a":2,"zz":1}
        obj ->> 'long' => "{\"a\": 2, \"zz\": 1}"
        obj -> 'long' ->> 'a' => "2"
        obj -> 'long' = '{"a": 2, "zz": 1}' => true
        obj #>> '{long,zz}' => "1"
        tags ->> 0 => "x"
        jsonb_typeof(tags -> 2) => "null"
        (tags::jsonb)[0] => "x"
        obj - 'long' => {"k":"v"}
        obj - 'long' - 'k' => {}
        obj - ARRAY['long', 'x'] => {"k":"v"}
        obj #- '{long,zz}' => {"k":"v","long":{"a":2}}
        obj ? 'k' => true
        tags ?| ARRAY['y', 'z'] => true
        obj @> '{"long": {"a": 2}}' => true
        tags @> '["y"]' => true
        obj || '{"long": 1}'::jsonb => {"k":"v","long":1}
        obj || jsonb_build_object('long', n) => {"k":"v","long":3}
        to_jsonb(amount) => 1.5
        to_json(level) => "error"
        message::jsonb => {"a":[2],"b":1}
        message::json ->> 'b' => "1"
        level::jsonb => ! invalid input syntax for type json
        jsonb_build_object('a', 1, 'b', codes, 'c', true) => {"a":1,"b":[200,404.5],"c":true}
        json_build_object(key, gone, 'a', 1, 'a', 'x') => {"a":"x","k":null}
        jsonb_build_object(1e10::real, 1e10::real) => {"1e+10":10000000000}
        json_build_array(1, 'a', amount, NULL) => [1,"a",1.5,null]
        json_array_length(tags) => 3
        json_typeof(message) => "string"
        json_extract_path_text(obj, 'long', 'a') => "2"
        jsonb_set(obj, '{long}', level) => {"k":"v","long":"error"}
        jsonb_set(codes, '{9}', '1') => [200,404.5,1]
    )~");
}

TEST(log_lines, are_parsed_as_json) {
    expect_all(R"~(
        parse_json(message) => {"a":[2],"b":1}
        (parse_json(message)).a[1] + 1 => 3
        parse_json(empty) => ! parse_json: the text is not valid JSON: it is empty
        parse_json(gone) => null
        try_parse_json(level) IS NULL => true
    )~");
}

TEST(log_lines, are_parsed_as_logfmt) {
    expect_all(R"~(
        parse_logfmt(line) => {"msg":"disk is full","took":"12","level":"warn","retry":true}
        (parse_logfmt(line)).took > 9 => true
        parse_logfmt(' a= b="" c=x=y d=1 d=2') => {"a":"","b":"","c":"x=y","d":"2"}
        parse_logfmt('a="\"x\"\n\u00e4" b="C:\data"') => {"a":"\"x\"\nä","b":"C:\\data"}
        parse_logfmt('just words') => ! parse_logfmt: the text contains no key=value pair
        parse_logfmt('a="x\') => ! parse_logfmt: unterminated quoted value at byte 3
        parse_logfmt('a=1 =2') => ! parse_logfmt: expected a key at byte 5
        try_parse_logfmt(level) IS NULL => true
    )~");
}

TEST(log_lines, are_parsed_by_named_groups) {
    expect_all(R"~(
        parse_regex(path, '/v(?P<v>\d)/(\w+).id=(?<id>\d+)(?<x>&)?') => {"v":"1","x":null,"id":"17"}
        parse_regex('P<', '(?<a>[[:digit:](?<]+)') => {"a":"<"}
        parse_regex('ab', '(?<x>a)') => {"x":"a"}
        parse_regex(level, '(?<a>\d)') => ! parse_regex: the text does not match the pattern
        try_parse_regex(level, '(?<a>\d)') IS NULL => true
    )~");
}

TEST(binding, reports_mistakes_at_their_position) {
    expect_all(R"~(
        uper(1) => 0! function does not exist: uper(integer); did you mean upper?
        nvl(1) => 0! function does not exist: nvl(integer); did you mean coalesce?
        n::intger => 3! type "intger" does not exist; did you mean integer?
        1 + sum(n) => 4! sum is an aggregate, which is not allowed here
        cont(*) => 0! cont is not an aggregate function; did you mean count?
        level ~ '(a' => 8! invalid regular expression: missing ): (a
        regexp_replace(level, '(', key) => 22! invalid regular expression: missing ): (
        regexp_replace(level, '(', key, 'q') => "error"
        parse_regex(n, '(a)') => 15! parse_regex: the pattern has no named group; write (?<name>...)
    )~");
}

TEST(binding, reports_whether_column_types_could_remove_an_error) {
    json_columns columns;
    const auto expect = [&](const char* text, bool depends) {
        const auto bound = columns.bind(text);
        ASSERT_FALSE(bound) << text;
        EXPECT_EQ(bound.error().depends_on_columns, depends) << text;
    };
    for (const auto* each :
         {"a - b > interval '1 day'", "a - b > '1 day'", "a + '1 day'", "extract(epoch FROM a - b)",
          "COALESCE(a - b, interval '0')", "(a + 1)::date", "a + 1 IN (current_date)",
          "cardinality(a || b)", "(a || b)[1]", "a - '1 day' > now()"})
        expect(each, true);
    for (const auto* each : {"uper(x)", "upper(x, y)", "upper(x) + 1", "x::int = true",
                             "x::nothing", "x ~ '('", "(a - b)::numeric > interval '1 day'",
                             "length(x) = 'a'", "COALESCE(x, 1, true)", "a + 1 AND b"})
        expect(each, false);
}

TEST(binding, rejects_expressions_that_grow_exponentially) {
    for (const auto& [before, after] :
         {std::pair("(", " BETWEEN ok AND ok)"), std::pair("NULLIF(", ", n)"),
          std::pair("CASE ", " WHEN n THEN n WHEN ok THEN n END")}) {
        std::string text = "n";
        for (int depth = 0; depth < 60; ++depth)
            text.insert(0, before).append(after);
        EXPECT_TRUE(json_columns().evaluate(text).contains("too complex")) << before;
    }
}

TEST(numbers, are_written_as_valid_json) {
    expect_all(R"(
        a => [7,-0.50,0,1e999999,0e1]
        a::text => "[7, -0.50, 0, 1e999999, 0]"
        a[4] > a[1] => true
        a[4] + 1 => ! invalid input syntax for type numeric: "1e999999"
        'NaN'::float8 => "NaN"
    )",
               R"({"a": [007, -00.50, 000, 1e999999, 00e1]})");
}

// With quadratic algorithms, this takes many minutes.
TEST(large_records, do_not_take_quadratic_time) {
    std::string array = "0";
    std::string object = R"("k0": 0)";
    std::string line;
    for (int index = 1; index < 100'000; ++index) {
        const auto number = std::to_string(index);
        array += "," + number;
        object += ",\"k" + number + "\": 0";
        line += " k" + number + "=1";
    }
    expect_all(R"(
        a @> a AND o @> o AND a::int[] <@ a::int[] => true
        (o || o::jsonb) - a::text[] ? 'k7' => true
        parse_logfmt(reverse(reverse(line))) ->> 'k7' => "1"
        pg_input_is_valid(array_to_string(a, ' us ') || ' us', 'interval') => false
    )",
               "{\"a\": [" + array + "], \"o\": {" + object + "}, \"line\": \"" + line + "\"}");
}

}  // namespace
}  // namespace weir::transforms::sql
