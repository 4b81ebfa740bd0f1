// Goal: stored values keep their order, equality and text, and a running sum depends only on the
// numbers that it holds. Method: all pairs of edge values and seeded random values of every type,
// against sql::order_of() and the plain accumulators; golden bytes; damaged bytes.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <bit>
#include <cmath>
#include <ranges>

#include "base/prng.hpp"
#include "tests/unit/transforms/sql/selected.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/views/state/running_sum.hpp"

namespace weir::transforms::views {
namespace {

class stored_values : public testing::Test {
  protected:
    using id = sql::type_id;
    using datums = std::vector<sql::datum>;
    struct sample {
        value_type type;
        datums values;
    };

    // `texts` are separated by |.
    datums parsed(id is, std::string_view texts) {
        datums out;
        for (const auto each : std::views::split(memory_.copy(texts), '|')) {
            const auto text = sql::text_datum(std::string_view(each));
            auto& value = out.emplace_back(is == id::text ? text : sql::integer_datum(0));
            sql::call_context in{.memory = memory_, .types = {&sql::text_type, 1}, .result = {is}};
            EXPECT_TRUE(is == id::text || sql::find_cast(id::text, is)->run(in, &text, value))
                << in.error;
            if (is == id::label) value.labels = &labels_;
        }
        return out;
    }

    sql::datum random_number(id is) {
        const auto bits = static_cast<std::int64_t>(random_.next());
        const auto integer = bits >> random_.below(64);
        const auto few = [&] { return static_cast<std::int32_t>(random_.below(80)) - 40; };
        if (is == id::int8) return sql::integer_datum(integer);
        if (is == id::int4) return sql::integer_datum(integer >> 32);
        if (is == id::float8) return sql::real_datum(std::bit_cast<double>(bits));
        if (is == id::interval) return sql::interval_datum(few(), few(), integer >> 8);
        return parsed(is, fmt::format("{}e{}", integer, few())).front();
    }

    std::vector<sample> samples() {
        const std::pair<id, std::string_view> edges[] = {
            {id::boolean, "t|f"},
            {id::int8, "0|-1|1|255|256|-256|-257|9223372036854775807|-9223372036854775808"},
            {id::float8, "0|-0|NaN|Infinity|-Infinity|5e-324|-5e-324|1.5"},
            {id::numeric,
             "0|0.00|1|1.0|10|1.01|1.1|0.1|-1|-1.00|-1.01|NaN|inf|-inf|1e30|-1e60|"
             "1.00000000000000000000000000000000000000000|-9223372036854775808"},
            {id::interval, "0|1 mon|30 days|720:00|-1 day 1:00|-23:00|2147483647 mons 90 days"},
            {id::text, "|a|ab|b|ä|a |\1"},
            {id::bytea, R"(\x|\x00|\x0000|\x0001|\x01|\x0101|\x02|\xff|\x00ff)"},
            {id::uuid, "00000000000000000000000000000001|ff000000000000000000000000000001"},
            {id::timestamptz, "infinity|-infinity|1969-12-31|2026-01-01"},
            {id::date, "infinity|1969-12-31|2026-01-01"},
            {id::inet, "10.0.0.9|10.0.0.10|10.0.0.9/8|::1"},
            {id::character, "a|a  | |b"},
            {id::citext, "Ann|ann|B|Ä|ä"},
            {id::label, "low|high|other|absent"},
            {id::jsonb, R"(null|true|false|""|"a"|1|1.0|1e2|100|-0|0|[]|[[]]|[null]|[2]|[1,1]|{}|)"
                        R"({"b":1,"aa":[1.0]}|{"aa":[1],"b":1}|{"b":1}|{"aa":1})"}};
        std::vector<sample> out;
        for (const auto& [is, texts] : edges) {
            auto values = parsed(is, texts);
            values.emplace_back();
            datums arrays(1);
            for (int round = 0; round < 30; ++round) {
                const auto items = memory_.take_array<sql::datum>(random_.below(3));
                for (auto& each : items)
                    each = values[random_.below(values.size())];
                arrays.push_back(sql::array_datum(items));
                if (is == id::int8 || is == id::float8 || is == id::numeric || is == id::interval)
                    values.push_back(random_number(is));
            }
            out.push_back({{{is}, &labels_}, values});
            out.push_back({{{is, true}, &labels_}, arrays});
            if (is == id::jsonb) out.push_back({{{id::dynamic}}, values});
        }
        return out;
    }

    std::string ordered(const sql::datum& value, const value_type& type, sort_order order = {}) {
        std::string out;
        append_ordered(value, type, order, memory_, out);
        return out;
    }
    static std::string exact(const sql::datum& value, const value_type& type) {
        std::string out;
        append_value(value, type, out);
        return out;
    }
    std::string shown(const sql::datum& value, sql::type is) {
        return sql::cell_text(value, is.is_dynamic() ? sql::type{id::jsonb} : is, memory_);
    }

    // `noise` is added first and removed last, and the sum is stored in between.
    std::string summed(std::string_view name, id is, const datums& held, const datums& noise = {}) {
        running_sum noisy;
        running_sum plain;
        for (const auto& each : noise)
            noisy.add(each, {is}, 3, memory_);
        for (std::size_t index = 0; index < held.size(); ++index) {
            noisy.add(held[index], {is}, 1, memory_);
            plain.add(held[held.size() - 1 - index], {is}, 1, memory_);
        }
        const auto bytes_of = [&](const running_sum& sum) {
            std::string out;
            sum.write({is}, out);
            return out;
        };
        bool is_damaged = false;
        value_reader reader(memory_.copy(bytes_of(noisy)), is_damaged);
        running_sum restored;
        restored.read({is}, reader, memory_);
        EXPECT_TRUE(!is_damaged && reader.rest().empty());
        for (const auto& each : noise)
            restored.add(each, {is}, -3, memory_);
        EXPECT_EQ(bytes_of(restored), bytes_of(plain));
        const auto call = *sql::resolve_aggregate(name, {is});
        sql::call_context in{.memory = memory_};
        sql::datum out;
        return restored.finish(call, std::ssize(held), in, out) ? shown(out, call.result)
                                                                : in.error;
    }

    connect::data::arena memory_;
    base::prng random_{1};
    std::string labels_ = "low,high";
};

TEST_F(stored_values, ordered_bytes_compare_like_the_values) {
    for (const auto& [type, values] : samples()) {
        for (const auto& left : values) {
            for (const auto& right : values) {
                const sort_order order{random_.below(2) == 0, random_.below(2) == 0};
                int wanted = sql::order_of(left, right, type.is, memory_);
                if (left.is_null || right.is_null ? order.nulls_first : order.is_descending)
                    wanted = -wanted;
                const auto first = ordered(left, type, order);
                const auto second = ordered(right, type, order);
                SCOPED_TRACE(shown(left, type.is) + " and " + shown(right, type.is));
                ASSERT_EQ(first < second, wanted < 0);
                ASSERT_EQ(first.starts_with(second), wanted == 0);
                ASSERT_EQ(exact(canonical_value(left, type.is, memory_), type) ==
                              exact(canonical_value(right, type.is, memory_), type),
                          wanted == 0);
            }
        }
    }
}

TEST_F(stored_values, are_read_back_unchanged) {
    for (const auto& [type, values] : samples()) {
        for (const auto& each : values) {
            const auto bytes = exact(each, type) + "rest";
            bool is_damaged = false;
            value_reader reader(bytes, is_damaged);
            const auto read = reader.value(type, memory_);
            ASSERT_EQ(shown(read, type.is), shown(each, type.is));
            ASSERT_EQ(reader.rest(), "rest");
            ASSERT_EQ(exact(read, type), exact(each, type));
            ASSERT_EQ(ordered(canonical_value(read, type.is, memory_), type), ordered(each, type));
        }
    }
}

TEST_F(stored_values, damaged_bytes_give_null_or_a_usable_value) {
    for (const auto& [type, values] : samples()) {
        for (const auto& each : values) {
            auto bytes = exact(each, type);
            const auto at = random_.below(bytes.size());
            bool is_damaged = false;
            ASSERT_TRUE(value_reader(bytes.substr(0, at), is_damaged).value(type, memory_).is_null);
            ASSERT_TRUE(std::exchange(is_damaged, false));
            bytes[at] = static_cast<char>(random_.next());
            ASSERT_NE(ordered(value_reader(bytes, is_damaged).value(type, memory_), type), "");
        }
    }
}

TEST_F(stored_values, have_the_specified_bytes) {
    const auto both = [&](id is, std::string_view text) {
        const auto value = parsed(is, text).front();
        const auto hex = [](const std::string& bytes) {
            return fmt::format("{:02x}", fmt::join(base::as_bytes(bytes), ""));
        };
        return hex(ordered(value, {{is}})) + " " + hex(exact(value, {{is}}));
    };
    EXPECT_EQ(both(id::int2, "300"), "82012c da04");
    EXPECT_EQ(both(id::int8, "300"), "82012c da04");
    EXPECT_EQ(both(id::int4, "-2"), "7efe 05");
    EXPECT_EQ(both(id::float4, "1"), "01bff0000000000000 013ff0000000000000");
    EXPECT_EQ(both(id::numeric, "1.50"), "0481011000 16ac02");
    EXPECT_EQ(both(id::interval, "1 mon"), "811e80 01020000");
    EXPECT_EQ(both(id::bytea, "\\x6100"), "0161010100 036100");
    EXPECT_EQ(both(id::jsonb, R"({"a":null})"), "07810103610002 0d0a6101");
}

TEST_F(stored_values, exact_sums_equal_those_of_the_accumulators) {
    for (int round = 0; round < 800; ++round) {
        const auto is = std::array{id::int4, id::int8, id::numeric, id::interval}[round % 4];
        const auto call = *sql::resolve_aggregate(random_.below(2) == 0 ? "sum" : "avg", {is});
        const auto plain = sql::make_accumulator(call);
        sql::call_context in{.memory = memory_};
        datums held;
        datums noise;
        for (auto left = 1 + random_.below(8); left > 0; --left) {
            ASSERT_TRUE(plain->add(in, held.emplace_back(random_number(is)), {}));
            noise.push_back(random_number(is));
        }
        sql::datum wanted;
        ASSERT_TRUE(plain->finish(in, wanted));
        ASSERT_EQ(summed(call.name, is, held, noise), shown(wanted, call.result));
    }
}

TEST_F(stored_values, float_sums_are_rounded_once) {
    for (int round = 0; round < 2000; ++round) {
        // Multiples of one power of two have an exact sum in 128 bits.
        const int unit = static_cast<int>(random_.below(1970)) - 1074;
        __int128 units = 0;
        datums held;
        for (auto left = 1 + random_.below(8); left > 0; --left) {
            const auto each = __int128{random_number(id::int8).integer >> 11} << random_.below(70);
            held.push_back(sql::real_datum(std::ldexp(static_cast<double>(each), unit)));
            units += each;
        }
        const auto wanted = sql::real_datum(std::ldexp(static_cast<double>(units), unit));
        ASSERT_EQ(summed("sum", id::float8, held, {random_number(id::float8)}),
                  shown(wanted, {id::float8}));
    }
}

TEST_F(stored_values, sums_count_special_values_and_report_overflow_at_the_end) {
    const auto sum = [&](id is, std::string_view held, std::string_view noise = "") {
        return summed("sum", is, parsed(is, held), parsed(is, noise));
    };
    for (const auto is : {id::float8, id::numeric}) {
        EXPECT_EQ(sum(is, "0.1", "1e300|NaN|Infinity|-Infinity|0.001"), "0.1");
        EXPECT_EQ(sum(is, "1|-Infinity", "Infinity"), "-Infinity");
        EXPECT_EQ(sum(is, "Infinity|-Infinity"), "NaN");
        EXPECT_EQ(sum(is, "Infinity|NaN"), "NaN");
    }
    EXPECT_EQ(sum(id::numeric, "1.00|-1.00|2"), "2.00");
    EXPECT_EQ(sum(id::float8, "-0|-0", "0"), "-0");
    EXPECT_EQ(sum(id::float8, "5e-324|5e-324"), "1e-323");
    EXPECT_EQ(sum(id::float8, "9007199254740992|1|1e-300"), "9.007199254740994e+15");
    EXPECT_EQ(sum(id::float4, "16777216|1|1e-30"), "1.6777218e+07");
    EXPECT_EQ(sum(id::float8, "1e308|1e308|-1e308"), "1e+308");
    EXPECT_EQ(sum(id::float8, "1e308|1e308"), "value out of range: overflow");
    EXPECT_EQ(sum(id::float4, "3e38|3e38"), "value out of range: overflow");
    EXPECT_EQ(sum(id::interval, "2147483647 days|1 day"), "interval out of range");
    EXPECT_EQ(sum(id::interval, "1 day", "2147483647 days"), "1 day");
}

}  // namespace
}  // namespace weir::transforms::views
