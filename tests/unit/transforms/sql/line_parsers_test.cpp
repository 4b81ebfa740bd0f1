// Goal: the parsers of CSV, syslog, web logs and URLs read what real programs write, and say why
// they reject a line. Method: tables of lines and their fields; round trips of seeded random
// values.
#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "base/text/ascii.hpp"
#include "base/text/csv.hpp"
#include "base/time/time_text.hpp"
#include "tests/unit/transforms/sql/expected_results.hpp"

namespace weir::transforms::sql {
namespace {

std::string dollar_quoted(std::string_view text) {
    return std::string("$q$").append(text).append("$q$");
}

// The table has an input on one line and its result on the next: JSON without the null members, or
// "! REASON". The input takes the place of the ? in `call`.
void expect_parsed(std::string_view call, const std::string& table) {
    json_columns columns;
    const auto lines = table_lines(table);
    for (std::size_t index = 0; index < lines.size(); index += 2) {
        const auto& line = lines[index];
        const auto& wanted = lines.at(index + 1);
        const auto text = std::string(call).replace(call.find('?'), 1, dollar_quoted(line));
        const auto found = columns.evaluate("jsonb_strip_nulls(to_jsonb(" + text + "))");
        const bool fails = wanted.starts_with("! ");
        EXPECT_EQ(found, fails ? "! " + text.substr(0, text.find('(')) + ":" + wanted.substr(1)
                               : columns.evaluate(dollar_quoted(wanted) + "::jsonb"))
            << line;
        EXPECT_EQ(columns.evaluate("try_" + text), fails ? "null" : columns.evaluate(text)) << line;
    }
}

TEST(parse_csv, reads_one_row) {
    expect_parsed("parse_csv(?)", R"~(
        a,"b,""c""",,"",007, x ,5" disk,
            ["a", "b,\"c\"", null, "", "007", " x ", "5\" disk", null]
        a,"b
            ! expected a closing quote for the field at byte 3
        "a"b,c
            ! expected a delimiter after the closing quote at byte 4
    )~");
    expect_parsed("parse_csv(?, ';', ARRAY['id', 'price'])", R"~(
        7;1,50
            {"id": "7", "price": "1,50"}
        7;1;2
            ! expected 2 fields, but the row has 3
    )~");
    expect_results(R"~(
        parse_csv(E'\uFEFF"a\nb"\tc\r\n', E'\t') => ["a\nb","c"]
        parse_csv('a§b¢', '§') => ["a","b¢"]
        try_parse_csv('1,2', ARRAY['a', 'b']) => {"a":"1","b":"2"}
        parse_csv('') => [null]
        parse_csv(E'a\nb') => ! more than one row
        parse_csv(repeat(',', 100000)) => ! too many fields
        try_parse_csv(line, '\t') => ! must be one character
        try_parse_csv(line, level) => ! must be one character
        parse_csv(line, ',', '{a,a}') => ! named more than once
        try_parse_csv('1,2,3', ',', tags) => ! a column name is null
        (parse_csv('1,2', columns => ARRAY['a', 'b'])).b + 1 => 3
        (parse_csv(line, ',', '{name}')).nane => ! name
    )~");
}

TEST(parse_syslog, reads_rfc_3164_and_log_files) {
    expect_parsed("parse_syslog(?) - 'timestamp'", R"~(
        <34>Oct 11 22:14:15 web su: 'su root' failed
            {"facility":"auth", "severity":"crit", "hostname":"web", "appname":"su",
              | "message":"'su root' failed"}
        Dec  1 06:25:01 web postfix/smtpd[812]: lost: [::1]
            {"hostname":"web", "appname":"postfix/smtpd", "procid":812, "message":"lost: [::1]"}
        2026-03-01T10:00:00.123456+01:00 web kernel: [   1.5] usb 1-1
            {"hostname":"web", "appname":"kernel", "message":"[   1.5] usb 1-1"}
        <133>Jun 13 16:33:35 haproxy[73]: started
            {"facility":"local0", "severity":"notice", "appname":"haproxy", "procid":73,
              | "message":"started"}
        Aug 14 13:10:13 charon: 13[MGR] checkout
            {"appname":"charon", "message":"13[MGR] checkout"}
        Aug 14 13:10:13 fe80::1 last message repeated 2 times
            {"hostname":"fe80::1", "message":"last message repeated 2 times"}
        Aug 14 13:10:13 web (systemd)[a-1]:
            {"hostname":"web", "appname":"(systemd)", "procid":"a-1", "message":""}
        <192>Oct 11 22:14:15 web su: x
            ! the priority must be between <0> and <191>
        Feb 30 10:00:00 web su: x
            ! expected a time such as Mar 1 10:00:00 or 2026-03-01T10:00:00Z at byte 1
    )~");
}

TEST(parse_syslog, reads_rfc_5424) {
    expect_parsed("parse_syslog(?) - '{facility,severity,version}'::text[]", R"~(
        <165>1 2003-10-11T22:14:15.003Z web app 7 ID47 [a@1 k="\"\]\\\n" e=""][origin ip="1"
          | ip="2"] hi
            {"timestamp":"2003-10-11T22:14:15.003Z", "hostname":"web", "appname":"app",
              | "procid":7, "msgid":"ID47", "a@1":{"k":"\"]\\\\n", "e":""}, "origin":{"ip":["1",
              | "2"]}, "message":"hi"}
        <0>1 - - - - - -
            {"message":""}
        <0>1 - - - - - - [not data]
            {"message":"[not data]"}
        <40>1 - host app web.3 - State changed
            {"hostname":"host", "appname":"app", "procid":"web.3", "message":"State changed"}
        <0>1 - web app
            ! expected procid at the end of the text
        <0>1 - - - - - [a@1 k="v] x
            ! expected a quoted value in structured data at byte 23
        <0>1 - - - - - [hostname k="v"]
            ! structured data has the name of the field hostname
    )~");
    expect_results(R"~(
        parse_syslog(E'<191>1 - - - - - - \uFEFFa\nb\n') ->> 'message' => "a\nb"
        (parse_syslog('<191>1 - - - - - -')).version => 1
        (parse_syslog('<191>1 - - - - - [x@1 a="b"]'))."x@1".a => "b"
        (parse_syslog(line)).mesage => ! message
    )~");
}

// The clock shows 2026-12-25.
TEST(parse_syslog, completes_the_time) {
    expect_results(R"~(
        (parse_syslog('Dec 26 01:00:00 h')).timestamp => "2026-12-26T01:00:00Z"
        (parse_syslog('Dec 31 23:59:59 h')).timestamp => "2025-12-31T23:59:59Z"
        (parse_syslog('Feb 29 00:00:00.50 h')).timestamp => "2024-02-29T00:00:00.5Z"
        (parse_syslog('Mar 1 2019 10:00:00: h')).timestamp => "2019-03-01T10:00:00Z"
        (parse_syslog('Mar 1 10:00:00 2019 h')).timestamp => "2019-03-01T10:00:00Z"
        (parse_syslog('Mar 1 10:00:00 h', year => 2020)).timestamp => "2020-03-01T10:00:00Z"
        (parse_syslog('Jul 1 10:00:00 h', 'Europe/Berlin')).timestamp => "2026-07-01T08:00:00Z"
        (parse_syslog('2026-07-01T10:00:00Z h', 'Asia/Tokyo')).timestamp => "2026-07-01T10:00:00Z"
        try_parse_syslog(line, '+02:00') => ! not an offset
        try_parse_syslog(line, 'Berlin') => ! time zone "Berlin" not recognized
    )~");
}

TEST(parse_nginx_log, reads_access_logs) {
    expect_parsed("parse_nginx_log(?, 'combined') - 'timestamp'", R"~(
        ::1 - a [b] c [01/Apr/2021:12:02:31 +0000] "GET /\x22 HTTP/1.1" 404 0 "" "a \"b\" c" "2.75"
            {"client":"::1", "user":"a [b] c", "request":"GET /\\x22 HTTP/1.1", "status":404,
              | "size":0, "referer":"", "agent":"a \\\"b\\\" c", "compression":2.75}
        10.0.0.2, 10.0.0.1 - - [01/Apr/2021:12:02:31 +0000] "" 009 5 "-" "-" "10.1.1.1" rt=0.1
            {"client":"10.0.0.2, 10.0.0.1", "request":"", "status":9, "size":5,
              | "extra":"\"10.1.1.1\" rt=0.1"}
        ::1 - - [01/Apr/2021:12:02:31 +0000] "GET /" OK 0 "-" "-"
            ! expected a number for status at byte 46
        ::1 - - [01/Apr/2021:12:02:31 +0000] "GET /" 200 0 "-" "cut
            ! expected a quoted text for agent at byte 56
        ::1 - - [31/Apr/2021:12:02:31 +0000] "GET /" 200 0 "-" "-"
            ! expected a time in brackets for timestamp at byte 9
    )~");
    expect_parsed("parse_nginx_log(?, 'main')", R"~(
        ::1 - - [31/Dec/2024:23:30:00 -0130] "-" 400 0 "-" "-" "1.2.3.4, ::2"
            {"remote_addr":"::1", "timestamp":"2025-01-01T01:00:00Z", "status":400,
              | "body_bytes_size":0, "http_x_forwarded_for":"1.2.3.4, ::2"}
    )~");
    expect_parsed("parse_nginx_log(?, 'ingress_upstreaminfo') - '{timestamp,status}'::text[]", R"~(
        - - - [01/Apr/2021:12:02:31 +0000] "-" 200 1 "-" "-" 4 0.050 [web] [] a:80, b:80 0, 9 0.1,
          | 0.2 502, 200 f0
            {"body_bytes_size":1, "request_length":4, "request_time":0.050,
              | "proxy_upstream_name":"web", "upstream_addr":"a:80, b:80",
              | "upstream_response_length":9, "upstream_response_time":0.2,
              | "upstream_status":200, "req_id":"f0"}
        - - - [01/Apr/2021:12:02:31 +0000] "-" 400 0 "-" "-" 0 0.000 [] [] - - - - f0
            {"body_bytes_size":0, "request_length":0, "request_time":0.000, "req_id":"f0"}
    )~");
    expect_results(R"~(
        try_parse_nginx_log(line, 'common') => ! format must be one of combined, main,
        (parse_nginx_log(line, 'error')).status => ! status
    )~");
}

TEST(parse_nginx_log, reads_error_logs) {
    expect_parsed("parse_nginx_log(?, 'error') - '{timestamp,severity,pid,tid}'::text[]", R"~(
        2021/04/01 13:02:31 [error] 3#4: *1 open() "/a, client: b" failed, client: ::1, server: ,
          | request: "GET /"x HTTP/1.1", upstream: "u", host: "h:1", referrer: "r"
            {"cid":1, "message":"open() \"/a, client: b\" failed", "client":"::1", "server":"",
              | "request":"GET /\"x HTTP/1.1", "upstream":"u", "host":"h:1", "referer":"r"}
        2021/04/01 13:02:31 [warn] 3#4: *2 delaying request, excess: 0.5, by zone "api", client:
          | ::1, server: s, request: "GET /cut
            {"cid":2, "message":"delaying request", "excess":0.5, "zone":"api", "client":"::1",
              | "server":"s", "request":"GET /cut"}
        2021/04/01 13:02:31 [error] 3#4: *3 failed, client: ::1, server: s, upstream: "u", bytes
          | from/to client:0/0
            {"cid":3, "message":"failed", "client":"::1", "server":"s", "upstream":"u",
              | "extra":"bytes from/to client:0/0"}
        nginx: [emerg] unknown directive
            ! expected a time such as 2026/03/01 10:00:00 at byte 1
    )~");
    expect_parsed("parse_nginx_log(?, 'error', 'Europe/Berlin')", R"~(
        2021/06/17 19:25:59 [notice] 1#2: signal process started
            {"timestamp":"2021-06-17T17:25:59Z", "severity":"notice", "pid":1, "tid":2,
              | "message":"signal process started"}
    )~");
}

TEST(parse_apache_log, reads_access_logs) {
    expect_parsed("parse_apache_log(?, 'common')", R"~(
        web bob frank [10/Oct/2000:13:55:36 -0700] "GET /a b HTTP/1.0" 200 2326 "-" "curl"
            {"host":"web", "identity":"bob", "user":"frank", "timestamp":"2000-10-10T20:55:36Z",
              | "message":"GET /a b HTTP/1.0", "method":"GET", "path":"/a b",
              | "protocol":"HTTP/1.0", "status":200, "size":2326, "extra":"\"-\" \"curl\""}
        - - - - - - -
            {}
        web:80 ::1 - - [10/Oct/2000:13:55:36 -0700] "GET /" 200 1
            ! expected a quoted request at byte 16
    )~");
    expect_parsed("parse_apache_log(?, 'combined') - '{host,timestamp}'::text[]", R"~(
        ::1 - "" [26/Dec/2016:16:16:48 +0200] "-" 408 - "-" "\"a\" \\"
            {"user":"", "status":408, "agent":"\\\"a\\\" \\\\"}
        ::1 - - [26/Dec/2016:16:16:48 +0200] "\x16\x03 \x01" 400 2 "r" -
            {"message":"\\x16\\x03 \\x01", "status":400, "size":2, "referrer":"r"}
        ::1 - - [26/Dec/2016:16:16:48 +0200] "GET /" 200 2 - -
            {"message":"GET /", "method":"GET", "path":"/", "status":200, "size":2}
        ::1 - - [26/Dec/2016:16:16:48 +0200] "GET /" 200 2
            ! expected a quoted text for referrer at the end of the text
    )~");
}

TEST(parse_apache_log, reads_error_logs) {
    expect_parsed("parse_apache_log(?, 'error')", R"~(
        [Mon Dec 26 16:22:08 2016] [error] [client fe80::1:2] File does not exist
            {"timestamp":"2016-12-26T16:22:08Z", "severity":"error", "client":"fe80::1:2",
              | "message":"File does not exist"}
        [Fri Sep 09 10:42:29.902022 2011] [proxy:warn] [pid 3:tid 140234567890] (70007)Timeout:
          | [client ::1:5000] AH01095: x
            {"timestamp":"2011-09-09T10:42:29.902022Z", "module":"proxy", "severity":"warn",
              | "pid":3, "thread":140234567890, "client":"::1", "port":5000,
              | "message":"(70007)Timeout: AH01095: x"}
        [01/Mar/2021:12:00:19 +0000] [:notice] [pid 3] AH00094: a [client b]
            {"timestamp":"2021-03-01T12:00:19Z", "severity":"notice", "pid":3,
              | "message":"AH00094: a [client b]"}
        [2021-06-04 15:40:27] [php:error] [pid 3] [client 10.0.0.1] x
            {"timestamp":"2021-06-04T15:40:27Z", "module":"php", "severity":"error", "pid":3,
              | "client":"10.0.0.1", "message":"x"}
        AH00558: no name
            ! expected a time in brackets for timestamp at byte 1
    )~");
}

TEST(parse_url, splits_any_scheme) {
    expect_parsed("parse_url(?)", R"~(
        HTTPS://a@b:c:d@Sink.Test:8443/x%20y?q=a+b&q=%C3%A9#top?x
            {"scheme":"https", "username":"a@b", "password":"c:d", "host":"sink.test",
              | "port":8443, "path":"/x%20y", "query":{"q":["a b", "é"]}, "fragment":"top?x"}
        ws://[::1]:80?a
            {"scheme":"ws", "username":"", "password":"", "host":"[::1]", "path":"/",
              | "query":{"a":""}}
        ws://sink.test\@other.test/
            {"scheme":"ws", "username":"", "password":"", "host":"sink.test",
              | "path":"\\@other.test/", "query":{}}
        mailto:a@sink.test
            {"scheme":"mailto", "username":"", "password":"", "path":"a@sink.test", "query":{}}
        /index.html?a=b:c
            ! the URL has no scheme; for a path, write 'http://localhost' || path
        ws:///a
            ! the host is missing
        ws://[::g]/
            ! the host is invalid
        ws://a:65536/
            ! the port is not a number between 0 and 65535
    )~");
    expect_results(R"~(
        (parse_url('wss://a', default_known_ports => true)).port => 443
        (parse_url(path)).hots => ! host
    )~");
    expect_parsed("parse_query_string(?)", R"~(
        ?a%5B%5d=1&&b&a[]=%2B2&=x=y
            {"a[]":["1", "+2"], "b":"", "":"x=y"}
        q=caf%E9&r=100%&s=%zz%4
            {"q":"caf\ufffd", "r":"100%", "s":"%zz%4"}
    )~");
}

std::string random_text(base::prng& random) {
    constexpr std::string_view pieces[] = {"a", " ", ",", "\"", "\\", "]",
                                           "&", "=", "%", "+",  "é",  "\n"};
    std::string out;
    for (auto left = random.below(6); left > 0; --left)
        out += pieces[random.below(std::size(pieces))];
    return out;
}

std::string with_backslashes(std::string_view text, std::string_view special) {
    std::string out;
    for (const char each : text)
        out.append(special.contains(each) ? 1 : 0, '\\').append(1, each);
    return out;
}

TEST(line_parsers, read_back_random_values) {
    base::prng random(34);
    json_columns columns;
    const auto expect_read = [&](const std::string& expression, const std::string& value) {
        EXPECT_EQ(columns.evaluate(expression + " = " + dollar_quoted(value)), "true")
            << expression;
    };
    for (int round = 0; round < 100; ++round) {
        const auto value = random_text(random);
        std::string row;
        base::append_csv_cell(row, random_text(random), {});
        base::append_csv_cell(row += ',', value, {});
        expect_read("(parse_csv(" + dollar_quoted(row) + "))[2]", value);

        std::string query = "k=";
        for (const char each : value)
            query.append("%").append(base::to_hex({&each, 1}));
        expect_read("(parse_query_string('" + query + "')).k", value);

        std::string time;
        base::append_iso_timestamp(time, static_cast<std::int64_t>(random.below(1ULL << 42)));
        const auto syslog = "(parse_syslog(" +
                            dollar_quoted("<1>1 " + time + " - - - - [meta k=\"" +
                                          with_backslashes(value, "\"\\]") + "\"] x") +
                            "))";
        expect_read(syslog + ".meta.k", value);
        expect_read(syslog + ".timestamp::timestamptz", time);

        const auto agent = with_backslashes(value, "\"\\");
        const auto access = dollar_quoted(R"(h - - [-] "-" 200 1 "-" ")" + agent + "\" \"x\"");
        expect_read("(parse_apache_log(" + access + ")).agent", agent);
    }
}

}  // namespace
}  // namespace weir::transforms::sql
