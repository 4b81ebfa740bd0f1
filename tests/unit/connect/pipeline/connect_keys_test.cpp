// Goal: keys of Kafka Connect that are written in another way here say how, and hide no other
// error. Method: components as their users paste them; the errors and warnings.
#include <gmock/gmock.h>

#include "tests/unit/connect/pipeline/reading.hpp"

namespace weir::connect::pipeline {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// Knows every transform but Odd and Debezium's.
std::expected<std::unique_ptr<data::record_transform>, std::vector<data::transform_problem>>
transforms(const std::vector<data::transform_step>& steps) {
    if (steps[0].type != "Odd" && !steps[0].type.starts_with("io.")) return nullptr;
    return std::unexpected(std::vector<data::transform_problem>{
        {.step = 0, .option = "type", .reason = "there is no transform \"Odd\""}});
}

reading read(const std::string& lines) {
    return read_texts({"[source.a]\ntype = \"ticks\"\ntopic = \"t\"\n" + lines}, transforms);
}

TEST(connect_keys, transforms_become_steps_of_smt) {
    const auto made = read(
        "transforms = \"route, drop\"\ntransforms.drop.type = \"Filter\"\n"
        "transforms.drop.predicate = \"gone\"\ntransforms.drop.negate = true\n"
        "transforms.route.type = \"org.apache.kafka.connect.transforms.RegexRouter\"\n"
        "transforms.route.regex = '\\d'\ntransforms.route.replacement = \"${env:SECRET}\"\n"
        "predicates = \"gone\"\npredicates.gone.type = \"RecordIsTombstone\"\nrat = 1\n");
    EXPECT_THAT(texts_of(made.errors),
                ElementsAre("p:13:1: source.a.rat: unknown key; did you mean rate?"));
    const auto& steps = made.result.components.at(0).smt;
    ASSERT_EQ(steps.size(), 2U);
    EXPECT_EQ(steps[0].type, "RegexRouter");
    EXPECT_EQ(steps[0].options.at(0).second, "\\d");
    EXPECT_TRUE(
        steps[1] ==
        data::transform_step({.type = "Filter", .predicate = "RecordIsTombstone", .negate = true}));
}

TEST(connect_keys, errors_of_transforms_name_the_keys_of_the_file) {
    const auto errors = [](const char* lines) { return texts_of(read(lines).errors); };
    EXPECT_THAT(
        errors("transforms.o.type = \"Odd\"\n\"transforms.n.field\" = \"x\"\n"),
        ElementsAre(HasSubstr("p:5:1: source.a.transforms.n.type: is required"),
                    HasSubstr("p:4:21: source.a.transforms.o.type: there is no transform")));
    for (const auto& [lines, reason] :
         {std::pair("transforms = ''\ntransforms.a.type = 'A'", "a.type: is not used"),
          std::pair("transforms = 'a'", "a.type: is required"),
          std::pair("transforms.a = 'A'", "must be a table"),
          std::pair("transforms = [{type = 'A'}]", "belongs in smt"),
          std::pair("transforms.a = {type = 'A', predicate = 'p'}", "is not defined"),
          std::pair("transforms.a.type = 'A'\nsmt = []", "cannot be combined")})
        EXPECT_THAT(errors(lines), ElementsAre(HasSubstr(reason)));
}

TEST(connect_keys, a_script_is_refused_with_the_sql_to_use) {
    const auto made = read("smt = [{ type = \"io.debezium.transforms.ContentBasedRouter\" }]\n");
    EXPECT_THAT(texts_of(made.errors), ElementsAre(HasSubstr("AS _topic")));
}

TEST(connect_keys, what_changes_nothing_is_a_warning) {
    const auto made = read(
        "name = \"x\"\nvalue.converter = \"org.apache.kafka.connect.json.JsonConverter\"\n"
        "value.converter.schemas.enable = \"False\"\n"
        "value.converter.schema.registry.url = \"http://127.0.0.1:8081\"\n"
        "value.converter.use.latest.version = true\n");
    EXPECT_THAT(texts_of(made.errors),
                ElementsAre(HasSubstr("a.value.converter.use.latest.version: is not supported: ")));
    EXPECT_THAT(texts_of(made.warnings),
                ElementsAre(HasSubstr("source.a.name: has no effect"),
                            HasSubstr("schema.registry.url: has no effect")));
}

TEST(connect_keys, settings_of_listed_converters_are_not_served) {
    const auto made = read("converters = \"a, isbn\"\nisbn.type = \"x\"\nisbm.type = \"x\"\n");
    EXPECT_THAT(texts_of(made.errors),
                ElementsAre(HasSubstr("source.a.converters: is not supported: "),
                            HasSubstr("source.a.isbn.type: is not supported: "),
                            HasSubstr("source.a.isbm.type: unknown key")));
}

TEST(connect_keys, one_wrong_step_hides_no_other) {
    const auto made = read("smt = [ { negate = 1 }, { type = \"Odd\" } ]\n");
    EXPECT_THAT(texts_of(made.errors), testing::Contains(HasSubstr("smt[1].type: there is no")));
}

}  // namespace
}  // namespace weir::connect::pipeline
