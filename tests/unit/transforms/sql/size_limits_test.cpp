// Goal: no function returns a text or array beyond the limits. Method: the functions are called
// with large arguments that are never written, so that the test needs little memory.
#include "transforms/sql/values/size_limits.hpp"

#include <gtest/gtest.h>
#include <sys/mman.h>

#include "tests/unit/transforms/sql/evaluated.hpp"

namespace weir::transforms::sql {
namespace {

// Columns of zero bytes: `t` and `b` have the largest size, `a` has the most items.
struct largest_values : scope {
    void* zeros = mmap(nullptr, text_bytes_max, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    datum text = text_datum({static_cast<const char*>(zeros), text_bytes_max});
    std::array<datum, 3> row = {text, text,
                                array_datum({static_cast<const datum*>(zeros), array_items_max})};

    ~largest_values() override { munmap(zeros, text_bytes_max); }
    result<found_column> find(std::span<const std::string> names, int) override {
        if (names[0] == "t") return found_column{.index = 0, .type = text_type};
        if (names[0] == "b") return found_column{.index = 1, .type = {type_id::bytea}};
        return found_column{.index = 2, .type = {type_id::int4, true}};
    }
};

TEST(results, beyond_the_limits_are_errors_that_take_no_memory) {
    largest_values columns;
    for (const auto* text : {"t || 'x'",
                             "b || b",
                             "b::text",
                             "concat('x', t)",
                             "concat_ws(t, 'x', 'y')",
                             "format('x%s', t)",
                             "format('%300000000s', 'x')",
                             "repeat(t, 2)",
                             "lpad('x', 300000000)",
                             "rpad('x', 200000000, 'é')",
                             "replace('ax', 'x', t)",
                             "overlay('ab' PLACING t FROM 2 FOR 1)",
                             "encode(b, 'hex')",
                             "encode(b, 'base64')",
                             "array_to_string(ARRAY[1, 2], t)",
                             "array_to_string(ARRAY['x', t], '')",
                             "regexp_replace('ax', 'x', t)",
                             "a || a",
                             "'x' LIKE t ESCAPE '#'",
                             "'x' SIMILAR TO t",
                             "'x' ~ t",
                             "to_char(now(), t)",
                             "to_char(1, t)"}) {
        connect::data::arena memory;
        const auto bound = binder(columns, memory).bind(parse_expression(text).value());
        ASSERT_TRUE(bound) << text;
        const auto value = program(*bound).run(columns.row, {.memory = memory});
        ASSERT_FALSE(value) << text;
        EXPECT_TRUE(value.error().contains("MiB") || value.error().contains("array size")) << text;
        EXPECT_LT(memory.used_bytes(), 1U << 20) << text;
    }
}

}  // namespace
}  // namespace weir::transforms::sql
