// Goal: jsonb gives Postgres's result or an error, and stays within its limits. Method: a table of
// expressions; a large value that shares its parts.
#include "tests/unit/transforms/sql/expected_results.hpp"

namespace weir::transforms::sql {
namespace {

TEST(jsonb, equals_postgres_or_fails) {
    expect_results(R"~(
        to_jsonb(chr(27))::text => "\"\\u001b\""
        '[01]'::jsonb => ! leading zero
        '[1e99999]'::jsonb => ! overflows
        '"\u0000"'::jsonb => ! unsupported Unicode escape
        '"\ud83dX"'::jsonb => ! surrogate
        '["\\u0000", "\ud83d\ude04", 0.01, -0]'::jsonb::text => "[\"\\\\u0000\", \"😄\", 0.01, 0]"
        parse_json('[01, "\u0000"]') => [1,"\u0000"]
        ('[7, 8]'::jsonb)['-1'] => 8
        ('{"404": 3}'::jsonb)[404] => 3
        ('5'::jsonb)[0] => null
        jsonb_insert('[1, 2]', '{0}', '9', insert_after => true) => [1,9,2]
        jsonb_insert('{"a": 1}', '{a}', '9') => ! cannot replace existing key
        jsonb_build_array((repeat('[', 1000) || repeat(']', 1000))::jsonb) => ! 1000 levels
        jsonb_set('[0]', '{0}', (repeat('[', 1000) || repeat(']', 1000))::jsonb) => ! 1000 levels
    )~");
}

TEST(jsonb, refuses_a_shared_value_beyond_the_limit_without_taking_memory) {
    connect::data::arena memory;
    call_context context{.memory = memory};
    const std::string text(std::size_t{1} << 20, 'a');
    const std::vector<json> copies(256, connect::data::make_string(text));
    EXPECT_TRUE(check_json_size(context, std::span(copies).first(50)));
    datum result;
    EXPECT_FALSE(give_json_text(context, connect::data::make_array(copies), result));
    EXPECT_EQ(context.error, "jsonb exceeds the maximum size of 256 MiB");
    const std::vector<json> numbers(140'000, connect::data::make_text(WEIR_JSON, "1e2000"));
    EXPECT_FALSE(check_json_size(context, numbers));
    EXPECT_EQ(memory.used_bytes(), 0U);
}

}  // namespace
}  // namespace weir::transforms::sql
