// Goal: paths as other tools write them mean what they mean there.
// Method: what is written, and the path that comes of it.
#include "connect/files/written_path.hpp"

#include <gtest/gtest.h>

namespace weir::connect::files {
namespace {

std::string read(std::string_view written) {
    const auto made = path_of(written, "/ann");
    return made ? *made : "error: " + made.error();
}

TEST(written_path, dates_are_read_as_vector_connect_and_beats_write_them) {
    EXPECT_EQ(read("a/%Y-%m-%d/%H.log"), "a/{ts:%Y}-{ts:%m}-{ts:%d}/{ts:%H}.log");
    EXPECT_EQ(read("{ts:yyyy-MM-dd'T'HH}"), "{ts:%Y-%m-%dT%H}");
    EXPECT_EQ(read("{ts:'year'=YYYY/'month'=MM/'day'=dd}/x"), "{ts:year=%Y/month=%m/day=%d}/x");
    EXPECT_EQ(read("logs-%{+yyyy.MM.dd}"), "logs-{ts:%Y.%m.%d}");
    EXPECT_EQ(read("{ts:%Y-%m-%d}"), "{ts:%Y-%m-%d}");
    EXPECT_TRUE(
        read("{ts:EEE}").starts_with("error: {ts:EEE} contains the unsupported pattern EEE"));
    EXPECT_TRUE(read("{ts:'a}").starts_with("error: "));
}

TEST(written_path, placeholders_are_read_as_connect_and_vector_write_them) {
    EXPECT_EQ(read("${topic}/{{ partition }}-{{offset:20}}"), "{topic}/{partition}-{offset:20}");
    EXPECT_EQ(read("a$b%/100%/{key}"), "a$b%/100%/{key}");
    for (const auto* odd : {"{", "{{", "${", "%", "%{+", "{{a}", "}"})
        EXPECT_EQ(read(odd).find("error"), std::string::npos) << odd;
}

TEST(written_path, a_tilde_in_front_is_the_home_directory) {
    EXPECT_EQ(read("~/lake/x"), "/ann/lake/x");
    EXPECT_EQ(read("a/~/x"), "a/~/x");
    EXPECT_EQ(path_of("~/x", ""), "~/x");
}

TEST(written_path, what_may_be_meant_as_a_date_is_doubted) {
    EXPECT_NE(doubt_of("a/yyyy-MM-dd/x"), "");
    EXPECT_NE(doubt_of("s3:/bucket/x"), "");
    EXPECT_NE(doubt_of("a/'year'=YYYY/'month'=MM/x"), "");
    EXPECT_NE(doubt_of("~ann/x"), "");
    EXPECT_EQ(doubt_of("a/{ts:yyyy-MM-dd}/x"), "");
    EXPECT_EQ(doubt_of("~/MMM/{topic}"), "");
}

}  // namespace
}  // namespace weir::connect::files
