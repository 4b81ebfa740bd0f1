// Goal: a sample of stored keys reveals another notation, and never a difference where there is
// none. Method: keys as Connect's converters write them under each of Debezium's modes.
#include "connect/worker/source/key_notations.hpp"

#include <gtest/gtest.h>

namespace weir::connect::worker {
namespace {

using data::encoding;
using keys = std::vector<std::string>;

std::string compare(encoding type, const std::string& own, const keys& stored,
                    const std::string& column = "id") {
    key_notations notations(own, {{column, {.is = type}}});
    for (const auto& each : stored)
        notations.add(each);
    return notations.difference();
}

std::string compare_values(encoding type, const std::string& own, keys stored) {
    for (auto& each : stored)
        each.insert(0, R"({"id":)").append("}");
    return compare(type, R"({"id":)" + own + "}", stored);
}

TEST(key_notations, finds_another_mode) {
    const std::tuple<encoding, std::string, keys, std::string> cases[] = {
        {encoding::decimal, R"("BOI=")", {R"("12.50")"}, "id as decimal text"},
        {encoding::decimal, R"("BOI=")", {R"("1250")", R"("-7")"}, "decimal.handling.mode"},
        {encoding::decimal_text, R"("12.50")", {R"("1234")", R"("AOZ4")"}, "as base64"},
        {encoding::base64, R"("YWJj")", {R"("61626364")"}, "binary.handling.mode"},
        {encoding::base64, R"("YWJj")", {R"("YWJk")", R"("_-8A")"}, "as URL-safe base64"},
        {encoding::base64_url, R"("YWJj")", {R"("YWJk")", R"("/+8A")"}, "writes URL-safe"},
        {encoding::hex, R"("616263")", {R"("abcd")", R"("YWJj")"}, "writes hex"},
        {encoding::timestamp_us, "1704070923000000", {"0", "1704070923000"}, "as milliseconds"},
        {encoding::timestamp_ms, "1704070923000", {"5", "1704070923000000"}, "as microseconds"},
        {encoding::timestamp_us, "1704070923000000", {"1704070923000000000"}, "as nanoseconds"},
        {encoding::time_us, "3723000000", {"3723000"}, "time.precision.mode"}};
    for (const auto& [type, own, stored, wanted] : cases)
        EXPECT_TRUE(compare_values(type, own, stored).contains(wanted)) << own << ": " << wanted;
}

TEST(key_notations, finds_the_digits_of_a_negative_scale) {
    const auto stored = "\"1200." + std::string(2046, '0') + '"';
    EXPECT_TRUE(
        compare_values(encoding::decimal, R"("DA==")", {stored}).contains("negative scale"));
    const auto digits = "Struct{id=1200." + std::string(2046, '0') + '}';
    EXPECT_NE(compare(encoding::decimal, "Struct{id=1200}", {digits}), "");
    EXPECT_EQ(compare(encoding::decimal, digits, {digits}), "");
}

TEST(key_notations, finds_the_floats_of_an_older_java) {
    EXPECT_NE(compare_values(encoding::float32, "0.1", {"0.5", "1.10000005E10"}), "");
    EXPECT_NE(compare_values(encoding::float64, "0.1", {"1.9999999999999998E23"}), "");
    EXPECT_NE(compare(encoding::float32, "Struct{id=0.1}", {"Struct{id=1.10000005E10}"}), "");
    EXPECT_NE(compare(encoding::float32, "Struct{id=0.1,own_id=5}",
                      {"Struct{id=1.10000005E10,own_id=5}"}),
              "");
    EXPECT_EQ(compare_values(encoding::float64, "0.5", {"5"}), "");
    EXPECT_EQ(compare_values(encoding::float32, "0.5", {"0.1", "1.1E10", "-2.0", "0.0"}), "");
    EXPECT_EQ(compare_values(encoding::float64, "0.5", {"1.0E-5", "1.0E300", R"("NaN")"}), "");
}

TEST(key_notations, accepts_values_that_only_look_like_another_mode) {
    const std::tuple<encoding, std::string, keys> cases[] = {
        {encoding::decimal, R"("BOI=")", {R"("1234")", R"("AOZ4")"}},
        {encoding::decimal, "12.5", {"13"}},
        {encoding::decimal_text, R"("12.50")", {R"("NAN")", R"("POSITIVE_INFINITY")"}},
        {encoding::base64, R"("abcd")", {R"("1234")", R"("")"}},
        {encoding::text, R"("1234")", {R"("YWJj")"}},
        {encoding::timestamp_ms, "1704070923000", {"253402300799000", "9223372036825200000"}},
        {encoding::timestamp_us, "1704070923000000", {"0", "-100000000000000", "null"}},
        {encoding::timestamp_us, "1000000", {"2000000"}},
        {encoding::timestamp_us, R"("2024-01-01T00:00:00Z")", {R"("-0001-01-01T00:00:00Z")"}},
        {encoding::time_us, "3723000000", {"60000000", "3723000000"}},
        {encoding::time_us, "3723000000", {}}};
    for (const auto& [type, own, stored] : cases)
        EXPECT_EQ(compare_values(type, own, stored), "") << own;
}

TEST(key_notations, finds_the_time_zone_of_a_java_date) {
    const std::string own = "Struct{id=Fri Jan 01 00:00:00 UTC 2027}";
    EXPECT_TRUE(compare(encoding::date, own, {"Struct{id=Fri Jan 01 01:00:00 CET 2027}"})
                    .contains("another zone"));
    EXPECT_NE(compare(encoding::timestamp_ms, own, {"Struct{id=Sat Jan 02 00:00:00 GMT 2027}"}),
              "");
    EXPECT_EQ(compare(encoding::date, own, {"Struct{id=Sat Jan 02 00:00:00 UTC 2027}"}), "");
}

TEST(key_notations, reads_keys_with_schemas_as_text_and_of_one_value) {
    EXPECT_NE(compare(encoding::hex, R"({"schema":{},"payload":{"id":"61"}})",
                      {R"({"schema":{},"payload":{"id":"YQ=="}})"}),
              "");
    EXPECT_TRUE(compare(encoding::date, "Struct{a=1,id=19723}",
                        {"Struct{a=1,id=Mon Jan 01 00:00:00 UTC 2024}"})
                    .contains("Java's text"));
    EXPECT_EQ(compare(encoding::decimal, "Struct{id=1250}", {"Struct{id=12.5}"}), "");
    EXPECT_TRUE(compare(encoding::timestamp_us, "1704070923000000", {"1704070923000"}, "")
                    .contains("the key as milliseconds"));
}

}  // namespace
}  // namespace weir::connect::worker
