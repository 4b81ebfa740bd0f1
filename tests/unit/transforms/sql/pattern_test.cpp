// Goal: patterns match as in PostgreSQL 15, and no search takes quadratic time. Method: tables of
// expressions; the backward pass is compared with RE2 on random patterns. With quadratic searches,
// the long texts would take many minutes.
#include "base/prng.hpp"
#include "tests/unit/transforms/sql/expected_texts.hpp"
#include "transforms/sql/values/match_search.hpp"

namespace weir::transforms::sql {
namespace {

TEST(regular_expressions, match_as_in_postgres) {
    expect_texts(R"~(
        regexp_substr('10ms', '\d+(m|ms)') => 10ms
        regexp_substr('<a><b>', '<.*?>') => <a>
        parse_regex('10ms', '\d+(?<unit>m|ms)') ->> 'unit' => m
        'é' ~ '^\u00e9\Z' => true
        'a' ~ '\x61fffffff' => ! invalid regular expression
        regexp_like('ab', 'a b # comment', 'x') => true
        regexp_like(E'a\nb', 'a[^x]b', 'n') => false
        E'a\nb' ~ '(?n)^b' => true
        regexp_replace('a1b2c3', '\d', '<\&>', 3, 2) => a1b2c<3>
        regexp_count('a1b2c3', '\d', 3) => 2
        regexp_instr('ü1b22', '(\d)(\d)', 1, 1, 1, '', 1) => 5
        regexp_substr('a1', '\d', 0) => ! invalid value for parameter "start"
        '5%' SIMILAR TO '[0-9]#%' ESCAPE '#' => true
        'aab_' LIKE '%a_\_' => true
        'ab' LIKE '%a%b_' => false
    )~");
}

TEST(searches, are_linear_in_long_texts) {
    expect_texts(R"~(
        right(regexp_replace(repeat('1,', 150000) || ' a@b', '\S+@\S+|\d+', '#', 'g'), 6) => #,#, #
        regexp_count(repeat('é', 20000), '(?i)É.*x|É') => 20000
        repeat('a', 400000) LIKE '%' || repeat('a', 200000) || 'b%' => false
        strpos(repeat('a', 2000000), repeat('a', 1000000) || 'b') => 0
        translate(repeat('a', 100000), repeat('b', 100000) || 'a', '') = '' => true
        btrim(repeat('a', 100000), repeat('b', 100000) || 'a') = '' => true
    )~");
}

std::string random_pattern(base::prng& random, int depth) {
    constexpr std::string_view atoms[] = {"a",   "b",   "É", ".", "[^a]",
                                          "\\s", "\\b", "^", "$", "\\x{61}"};
    constexpr std::string_view counts[] = {"", "", "", "*", "+", "?", "{2}", "{0,2}", "{2,}"};
    constexpr std::string_view groups[] = {"(", "(?:", "(?i:", "((?m)"};
    std::string out;
    for (auto left = 1 + random.next() % 3; left > 0; --left) {
        if (depth > 0 && random.next() % 3 == 0) {
            out.append(groups[random.next() % std::size(groups)]);
            out.append(random_pattern(random, depth - 1)).append(")");
        } else {
            out += atoms[random.next() % std::size(atoms)];
        }
        out += counts[random.next() % std::size(counts)];
        if (random.next() % 4 == 0) out += '|';
    }
    return out;
}

TEST(the_backward_pass, finds_the_matches_that_re2_finds) {
    base::prng random(1);
    for (int round = 0; round < 500; ++round) {
        const auto pattern = compile_regex(random_pattern(random, 2), "", regex_dialect::postgres);
        ASSERT_TRUE(pattern) << pattern.error();
        for (const std::string_view text : {"", "aab abb", "é\nAbÉa\n"}) {
            const auto ends = longest_match_ends(pattern->text, text);
            for (std::size_t at = 0; at <= text.size(); ++at) {
                if (at < text.size() && (text[at] & 0xC0) == 0x80) continue;
                match_search match(*pattern, text, false, at);
                const auto end = match.next() && match.begin() == at ? match.end() : no_match_end;
                ASSERT_EQ(ends[at], end) << pattern->text << " in " << text << " at " << at;
            }
        }
    }
}

}  // namespace
}  // namespace weir::transforms::sql
