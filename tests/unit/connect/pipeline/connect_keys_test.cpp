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

TEST(connect_keys, transforms_are_shown_as_steps_of_smt) {
    const auto made = read(
        "transforms = \"route, drop\"\ntransforms.drop.type = \"Filter\"\n"
        "transforms.drop.predicate = \"gone\"\ntransforms.drop.negate = true\n"
        "transforms.route.type = \"org.apache.kafka.connect.transforms.RegexRouter\"\n"
        "transforms.route.regex = '\\d'\ntransforms.route.replacement = \"${env:SECRET}\"\n"
        "predicates = \"gone\"\npredicates.gone.type = \"RecordIsTombstone\"\nrat = 1\n");
    EXPECT_THAT(
        texts_of(made.errors),
        ElementsAre("p:13:1: source.a.rat: unknown key; did you mean rate?",
                    "p:4:1: source.a.transforms: is not supported: write smt = [{type = "
                    "\"RegexRouter\", regex = \"\\\\d\", replacement = \"${env:SECRET}\"}, {type = "
                    "\"Filter\", predicate = {type = \"RecordIsTombstone\"}, negate = true}]"));
}

TEST(connect_keys, a_transform_that_is_none_says_so) {
    const auto made = read(
        "transforms.u.type = \"io.debezium.transforms.ExtractNewRecordState\"\n"
        "transforms.o.type = \"Odd\"\ntransforms.n.field = \"x\"\n");
    EXPECT_THAT(
        texts_of(made.errors),
        ElementsAre(
            HasSubstr(
                "p:4:14: source.a.transforms.u.type: is not supported: set format = \"flat\""),
            "p:5:14: source.a.transforms.o.type: is not supported: there is no transform \"Odd\"",
            "p:6:14: source.a.transforms.n.field: is not supported: each transform requires a "
            "type"));
}

TEST(connect_keys, a_step_of_debezium_names_its_replacement) {
    const auto made = read("smt = [{ type = \"io.debezium.transforms.ExtractNewRecordState\" }]\n");
    EXPECT_THAT(texts_of(made.errors), ElementsAre(HasSubstr("; set format = \"flat\"")));
}

TEST(connect_keys, what_changes_nothing_is_a_warning) {
    const auto made = read(
        "name = \"x\"\nvalue.converter = \"org.apache.kafka.connect.json.JsonConverter\"\n"
        "value.converter.schemas.enable = \"False\"\n"
        "value.converter.schema.registry.url = \"http://127.0.0.1:8081\"\n");
    EXPECT_THAT(
        texts_of(made.errors),
        ElementsAre(HasSubstr("a.value.converter.schema.registry.url: is not supported: ")));
    EXPECT_THAT(texts_of(made.warnings), ElementsAre(HasSubstr("source.a.name: has no effect")));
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
