// Goal: dates, times, intervals and numbers are read and written as in PostgreSQL 15, or refused.
// Method: tables of expressions with the results of a PostgreSQL server.
#include "tests/unit/transforms/sql/expected_texts.hpp"

namespace weir::transforms::sql {
namespace {

TEST(intervals, are_read_with_the_units_of_postgres) {
    expect_texts(R"~(
        interval '5m' => 00:05:00
        interval '1h30m' => 01:30:00
        interval '2 mil 1 c 1 dec' => 2110 years
        interval '3 mseconds 4us' => 00:00:00.003004
        interval '1 mo' => ! invalid input syntax
        interval '1 day, 2:03:04' => 1 day 02:03:04
        interval '3 12:00:00' => 3 days 12:00:00
        interval '-1-2 +3 -4:05' => -1 years -2 mons +3 days -04:05:00
        interval '@ 1.5 weeks ago' => -10 days -12:00:00
        interval '2 hours 3 hours' => ! invalid input syntax
        interval '1:00 30 s' => ! invalid input syntax
        interval '9007199254740993 us' => 2501999:47:34.740993
        interval '2147483647 days 1 week' => ! invalid input syntax
        interval 'P1Y2M3DT4H5M6.5S' => 1 year 2 mons 3 days 04:05:06.5
        interval 'P0001-02-03T04:05' => 1 year 2 mons 3 days 04:05:00
        interval 'P1H' => ! invalid input syntax
        interval '2' year to month => 2 mons
        interval '7:08' minute to second => 00:07:08
        interval '1 day 2:03:04' day to hour => 1 day 02:00:00
        interval(1) '1.26 s' => 00:00:01.3
        make_interval(1, 2, 3, 4, 5, 6, 7.5) => 1 year 2 mons 25 days 05:06:07.5
        make_interval(mins => 90) => 01:30:00
        make_interval(years => 200000000) => ! interval out of range
        date_bin('200000000 days', timestamp '2026-03-01', '2026-01-01') => ! out of range
    )~");
}

TEST(moments, are_read_in_the_forms_of_postgres) {
    expect_texts(R"~(
        date '260301' => 2026-03-01
        date 'Mar-21-2026' => 2026-03-21
        date '2026 03 21' => 2026-03-21
        date 'Sept 3, 26' => 2026-09-03
        date 'March 15, 44 BC' => 0044-03-15 BC
        date 'J2440588' => 1970-01-01
        date '2026-02-29' => ! out of range
        date '2026-03-21 2026-03-22' => ! 2026-03-22
        time '101112' => 10:11:12
        time '0:30 PM' => 12:30:00
        time '2026-03-21' => ! 2026-03-21
        time '10:11 Europe/Berlin' => ! invalid input syntax
        timestamptz 'Sat Mar 21 10:11:12 MET 2026' => 2026-03-21 09:11:12+00
        timestamptz '2026-07-01 12:00 MET' => 2026-07-01 11:00:00+00
        timestamptz '2026-03-21 +02' => 2026-03-20 22:00:00+00
        timestamptz '2000-07-01 12:00 MSK' => 2000-07-01 09:00:00+00
        timestamptz '2012-07-01 12:00 MSK' => 2012-07-01 08:00:00+00
        timestamptz '30000-07-01 12:00 Europe/Berlin' => 30000-07-01 10:00:00+00
        timestamptz '2026-03-21 10:11 local' => ! not recognized
        make_timestamptz(2026, 3, 21, 10, 0, 0, '+02') => 2026-03-21 08:00:00+00
    )~");
}

TEST(moments, are_also_read_in_some_forms_that_postgres_refuses) {
    expect_texts(R"~(
        timestamptz '2026-03-21 10:11:12,5-05:30' => 2026-03-21 15:41:12.5+00
        timestamptz 'Saturday, 21-Mar-26 10:11:12 GMT' => 2026-03-21 10:11:12+00
        time '2026-03-21T10:11:12Z' => 10:11:12
    )~");
}

TEST(date_templates, refuse_conflicts_and_overflows) {
    expect_texts(R"~(
        to_timestamp('2026-03-01 10:11:12', 'yyyy-MM-dd HH:mm:ss') => ! conflicting values for "mm"
        to_date('2026-03-Apr', 'YYYY-MM-Mon') => ! conflicting values
        to_date('2026-03-Mar', 'YYYY-MM-Mon') => 2026-03-01
        to_date('2026-10-03', 'IYYY-IW-DD') => ! invalid combination
        to_date('20261', 'YYYYMMDD') => ! too short
        to_date('2026 366', 'YYYY DDD') => ! out of range
        to_date('4294969322-01-01', 'YYYY-MM-DD') => ! out of range
        to_timestamp('2026 86400', 'YYYY SSSS') => ! out of range
        to_timestamp('2026 1234', 'YYYY MS') => ! out of range
        to_timestamp('2026 +16', 'YYYY TZH') => ! out of range
        to_timestamp('13 PM', 'HH24 AM') => ! 12-hour clock
    )~");
}

TEST(date_templates, read_and_write_as_postgres_does) {
    expect_texts(R"~(
        to_date('21-Mar-2026', 'DD Mon YYYY') => 2026-03-21
        to_date('March 21st 2026', 'Month DDth YYYY') => 2026-03-21
        to_date('2026-03-21 23 -05', 'YYYY-MM-DD HH24 TZH') => 2026-03-21
        to_date('2026-01-1', 'IYYY-IW-ID') => 2025-12-29
        to_date('-7', 'YYYY') => 0007-01-01 BC
        to_timestamp('2026 1.256', 'YYYY SS.FF2') => 2026-01-01 00:00:01.26+00
        to_char(timestamp '2026-03-21', 'Mm|TZ|TMDay|Monthth|') => Mm||Saturday|March    |
        to_char(interval '2 days 27:05:06', 'DD HH24:MI:SS') => 02 27:05:06
        to_char(interval '1 month', 'Mon') => ! for an interval
    )~");
}

TEST(number_templates, read_and_write_as_postgres_does) {
    expect_texts(R"~(
        to_number('$1,234.50', 'L9,999.99') => 1234.50
        to_number('12.5-', '99.9S') => -12.5
        to_number('<7>', '9PR') => -7
        to_number('none', '9999') => ! invalid input syntax
        to_number('1234', '99.9') => ! numeric field overflow
        to_number('1', '') => null
        to_char(22, 'FM99th') => 22nd
        to_char(2026, 'FMRN') => MMXXVI
        to_char(-1.5, '"EUR "FM990.00MI') => EUR 1.50-
        to_char(1.1::real, 'FM9.999999999') => 1.1
        to_char(1, '9.9.9') => ! conflicts
    )~");
}

TEST(reals, are_computed_in_double_precision_with_other_numbers) {
    expect_texts(R"~(
        16777216::real + 1 => 16777217
        100 * 1.1::real => 110.00000238418579
        0.1::real > 0.1 => true
        16777216::real = 16777217::bigint => false
        1.1::real * 100::real => 110
        1e-60::real => ! out of range
        (1 + 1e-30) ^ 1e300 => ! overflows
    )~");
}

TEST(gen_random_uuid, gives_a_new_id_of_version_4_for_every_call) {
    expect_texts(R"~(
        gen_random_uuid() = gen_random_uuid() => false
        gen_random_uuid()::text ~ '^.{8}-.{4}-4.{3}-[89ab].{3}-.{12}$' => true
    )~");
    connect::data::arena memory;
    record_row row("t", {});
    program compiled(
        binder(row, memory).bind(parse_expression("gen_random_uuid()").value()).value());
    const auto first = compiled.run({}, {.memory = memory}).value();
    EXPECT_NE(first.text(), compiled.run({}, {.memory = memory}).value().text());
}

}  // namespace
}  // namespace weir::transforms::sql
