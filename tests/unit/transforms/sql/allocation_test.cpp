// Goal: typical expressions and their JSON output do not allocate per record. Method: count heap
// allocations after a warm-up, with the sanitizer's hook or else with a replaced operator new.
#include <gtest/gtest.h>

#include <cstdlib>

#include "tests/unit/transforms/sql/json_columns.hpp"
#include "transforms/sql/functions/to_json.hpp"

namespace {
thread_local std::size_t allocations = 0;
}

#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
extern "C" void __sanitizer_malloc_hook(const volatile void*, std::size_t) {
    ++allocations;
}
#else
void* operator new(std::size_t size) {
    ++allocations;
    auto* out = std::malloc(size == 0 ? 1 : size);
    if (out == nullptr) std::abort();
    return out;
}
void operator delete(void* memory) noexcept {
    std::free(memory);
}
void operator delete(void* memory, std::size_t) noexcept {
    std::free(memory);
}
#endif

namespace weir::transforms::sql {
namespace {

constexpr const char* typical[] = {
    "level = 'error' AND status >= 500",
    "level IN ('a', 'b') OR odd BETWEEN 1 AND 2 OR 'x' = ANY (tags)",
    "obj",
    "obj::text || padded",
    "(obj -> 'long' ->> 'a')::float8 / 1000",
    "round(price * amount / 7, 2) + floor(ms / 1000) + ms % 7 + n::int",
    "COALESCE(gone, lower(split_part(email, '@', 2)))",
    "concat(path, email, 1) || format('%s %s', path, ms) || replace(path, '/', '--')",
    "email ILIKE '%example%' AND path ~ 'users'",
    "date_trunc('hour', ts) + interval '1 day'",
    "extract(epoch FROM ts)",
    "to_char(ts AT TIME ZONE 'Europe/Berlin', 'YYYY-MM-DD HH24:MI:SS')",
    "to_timestamp(ms / 1000)",
    "to_timestamp(day, 'YYYY-MM-DD')",
    "jsonb_build_object('a', obj - 'k', 'b', string_to_array(path, '/'))",
    "jsonb_set(parse_json(message), '{a,0}', n)",
    "parse_logfmt(line)",
    "parse_csv(path, '/')",
    "parse_url('ws://host' || path)",
    "parse_syslog('<1>1 ' || ts || ' - - - - [meta a=\"b\"] x')",
    "parse_apache_log(user || ' - - [01/Apr/2021:12:02:31 +0100] \"GET /\" 200 1 - -')",
    "host(network(('10.0.0.' || n)::inet))",
    "parse_regex(path, '^/(?<area>[a-z]+)/v(?<version>[0-9])')",
};

TEST(expressions, do_not_allocate_per_record) {
    json_columns columns;
    connect::data::arena memory;
    std::string out;
    for (const auto* text : typical) {
        allocations = 0;
        const auto bound = columns.bind(text);
        ASSERT_TRUE(bound) << text;
        ASSERT_GT(allocations, 0U) << "allocations are not counted";
        program compiled(*bound);
        for (int round = 0; round < 20; ++round) {
            if (round == 10) allocations = 0;
            memory.clear();
            out.clear();
            const auto value = compiled.run(columns.row(), {.memory = memory});
            call_context context{.memory = memory};
            json made;
            ASSERT_TRUE(value && to_json(context, bound->type, *value, made)) << text;
            append_json(made, out, json_blanks::none);
        }
        EXPECT_EQ(std::size_t{allocations}, 0U) << text;
    }
}

}  // namespace
}  // namespace weir::transforms::sql
