// Goal: schemas are accepted, printed and compared as by Apache Avro's Java library, with clear
// messages and bounded work. Method: pairs that the library has judged (avro_schema_tool), and
// written cases for what it cannot judge.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>

#include "connect/avro/compatibility.hpp"

namespace weir::connect::avro {
namespace {

std::string record_of(std::string_view name, std::string_view fields) {
    return fmt::format(R"({{"type":"record","name":"{}","fields":[{}]}})", name, fields);
}

std::string field_of(std::string_view name, std::string_view type) {
    return fmt::format(R"({{"name":"{}","type":{}}})", name, type);
}

// In `pattern`, {0} is a number from 1 and {1} is the number before it.
std::string numbered(const char* pattern, int count) {
    std::string out;
    for (int index = 1; index <= count; ++index)
        out += (index > 1 ? "," : "") + fmt::format(fmt::runtime(pattern), index, index - 1);
    return out;
}

std::string error_of(std::string_view text) {
    const auto parsed = parse(text);
    return parsed ? "" : parsed.error();
}

std::string reasons_of(std::string_view reader, std::string_view writer) {
    std::string out;
    for (const auto& each : find_incompatibilities({parse(reader).value(), parse(writer).value()}))
        out += fmt::format("{} {};", each.type, each.path);
    return out;
}

TEST(avro_schema, texts_and_verdicts_equal_those_of_java) {
    const char* path = std::getenv("WEIR_SCHEMA_PAIRS");
    std::ifstream in(path != nullptr ? path : "tests/golden/data/avro_schema_pairs.jsonl");
    int verdicts = 0;
    for (std::string line; std::getline(in, line);) {
        const auto pair = base::json::value::parse(line).value();
        const auto texts = pair["texts"].items();
        for (const auto side : {0U, 1U}) {
            const auto text = texts[side].string();
            const auto other = texts[1 - side].string();
            const auto parsed = parse(text);
            EXPECT_EQ(parsed ? print(*parsed) : "", pair["printed"].items()[side].string())
                << text << "\n"
                << error_of(text);
            if (pair["reads"].is_null() || !parsed || !parse(other)) continue;
            EXPECT_EQ(reasons_of(text, other).empty(), pair["reads"].items()[side].is_true())
                << text << "\n"
                << other;
            ++verdicts;
        }
    }
    EXPECT_GT(verdicts, 300);
}

TEST(avro_schema, errors_name_the_field) {
    EXPECT_EQ(error_of(record_of("A", field_of("a", record_of("B", field_of("b", R"("C")"))))),
              "the type 'C' is not defined, in field 'a.b'");
    const auto bad_default = record_of("A", R"({"name":"a","type":"int","default":null})");
    EXPECT_EQ(error_of(bad_default), "the default null is not of type int, in field 'a' of A");
    EXPECT_TRUE(parse(bad_default, {.is_strict = false}));
    EXPECT_EQ(error_of(record_of("A", field_of("a", record_of("A", "")))),
              "the type 'A' has two different definitions, in field 'a'");
}

TEST(avro_schema, imported_types_are_printed_by_name_unless_expanded) {
    const auto shared = record_of("S", "");
    const std::vector references = {record_of("A", field_of("s", shared)),
                                    record_of("B", field_of("s", shared))};
    const auto parsed = parse(R"(["A", {"type":"B"}])", {.references = references}).value();
    EXPECT_EQ(print(parsed), R"(["A","B"])");
    EXPECT_EQ(print(parsed, print_form::expanded),
              "[" + references[0] + "," + record_of("B", field_of("s", R"("S")")) + "]");
}

TEST(avro_schema, normalizing_sorts_properties_after_the_logical_type) {
    const auto parsed = parse(R"({"z":{"b":1,"a":2},"scale":2,"c":1,"precision":4,"type":"bytes",
                                  "logicalType":"decimal"})");
    EXPECT_EQ(print(parsed.value(), print_form::normalized),
              R"({"type":"bytes","logicalType":"decimal","precision":4,"scale":2,"c":1,)"
              R"("z":{"a":2,"b":1}})");
}

TEST(avro_schema, reasons_lead_through_unions_to_the_field) {
    const auto envelope = [](const std::string& fields) {
        return record_of("E", field_of("after", R"(["null",)" + record_of("V", fields) + "]"));
    };
    EXPECT_EQ(reasons_of(envelope(field_of("id", R"("int")") + "," + field_of("n", R"("int")")),
                         envelope(field_of("id", R"("long")"))),
              "READER_FIELD_MISSING_DEFAULT_VALUE /after/n;TYPE_MISMATCH /after/id;");
}

// Each type uses the one before it twice, so the last has 2^10000 paths to the first.
TEST(avro_schema, long_chains_of_shared_types_need_neither_stack_nor_exponential_time) {
    const auto links = numbered(R"({{"type":"record","name":"T{0}","fields":[
        {{"name":"a","type":"T{1}"}},{{"name":"b","type":"T{1}"}}]}})",
                                10'000);
    const auto chain = [&](std::string_view leaf) {
        const std::vector references = {record_of("T0", field_of("v", leaf)), "[" + links + "]"};
        return parse(R"("T10000")", {.references = references}).value();
    };
    const auto narrow = chain(R"("int")");
    const auto wide = chain(R"("long")");
    EXPECT_TRUE(find_incompatibilities({wide, narrow}).empty());
    const auto reasons = find_incompatibilities({narrow, wide});
    ASSERT_EQ(reasons.size(), 1U);
    EXPECT_TRUE(reasons[0].path.starts_with(".../a/a/"));
    EXPECT_LT(print(wide, print_form::expanded).size(), links.size());
}

TEST(avro_schema, wide_schemas_are_compared_and_excessive_ones_are_rejected) {
    const auto wide = "[" + numbered(R"({{"type":"fixed","name":"F{0}","size":1}})", 3000) + "]";
    EXPECT_EQ(reasons_of(wide, wide), "");
    const auto alike = "[" + numbered(R"({{"type":"fixed","name":"n{0}.F","size":1}})", 1100) + "]";
    const auto enums =
        "[" + numbered(R"({{"type":"enum","name":"n{0}.F","symbols":[]}})", 1100) + "]";
    EXPECT_EQ(reasons_of(alike, enums), "TOO_COMPLEX /;");
}

TEST(avro_schema, depth_size_and_defaults_are_bounded) {
    std::string nested = R"("int")";
    for (std::size_t depth = 1; depth < schema_depth_max; ++depth)
        nested = record_of(fmt::format("R{}", depth), field_of("f", nested));
    EXPECT_EQ(error_of(nested), "");
    EXPECT_TRUE(error_of("[" + nested + "]").contains("nested too deeply"));
    EXPECT_TRUE(error_of(std::string(100'000, '[')).contains("nested too deeply"));
    EXPECT_TRUE(error_of(std::string(schema_bytes_max + 1, ' ')).contains("4 MiB"));
    EXPECT_TRUE(error_of(record_of(std::string(1025, 'n'), "")).contains("1024 bytes"));
    EXPECT_TRUE(error_of(record_of("A", R"({"name":"a","type":"A","default":{}})"))
                    .contains("contains itself"));
}

}  // namespace
}  // namespace weir::connect::avro
