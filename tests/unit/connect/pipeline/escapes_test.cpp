// Goal: an escape in double quotes that was meant as a backslash is reported, with what to write.
// Method: pipelines as texts; their errors and warnings.
#include <gmock/gmock.h>

#include "tests/unit/connect/pipeline/reading.hpp"

namespace weir::connect::pipeline {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

reading read_source(const std::string& lines) {
    return read_texts({"[source.a]\ntype = \"ticks\"\ntopic = \"t\"\n" + lines + "\n"});
}

TEST(escapes, a_backspace_is_an_error_wherever_it_is) {
    const auto fix = HasSubstr(R"(contains a backspace, because \b is an escape in double quotes;)"
                               R"( use single quotes to keep the backslash: '\bE\t\b')");
    EXPECT_THAT(texts_of(read_source(R"(word = "\bE\t\b")").errors), ElementsAre(fix));
    EXPECT_THAT(
        texts_of(read_source(R"(smt = [ { type = "RegexRouter", regex = "\bE\t\b" } ])").errors),
        ElementsAre(testing::AllOf(HasSubstr("source.a.smt[0].regex: "), fix)));
    EXPECT_THAT(texts_of(read_source(R"(word = '\bE\t\b')").errors), IsEmpty());
}

TEST(escapes, a_tab_is_no_part_of_a_name_but_one_of_a_text) {
    EXPECT_THAT(texts_of(read_source(R"(word = "a\tb")").warnings), IsEmpty());
    const auto listed = read_source(R"(smt = [ { type = "DropHeaders", headers = ["a\tb"] } ])");
    EXPECT_THAT(texts_of(listed.warnings), ElementsAre(HasSubstr(R"('a\tb')")));
}

TEST(escapes, an_unknown_one_is_reported_with_the_fix) {
    EXPECT_THAT(texts_of(read_source(R"(word = "^\d+")").errors),
                ElementsAre(HasSubstr("in single quotes")));
}

}  // namespace
}  // namespace weir::connect::pipeline
