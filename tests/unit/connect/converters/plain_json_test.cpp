// Goal: plain_json returns what the general reader returns, or nothing, and it accepts usual
// documents. Method: seeded random documents, whole and damaged, in buffers of their exact size.
#include "connect/converters/plain_json.hpp"

#include <gtest/gtest.h>

#include <vector>

#include "base/prng.hpp"

namespace weir::connect::converters {
namespace {

class document_maker {
  public:
    explicit document_maker(std::uint64_t seed) : random_(seed) {}

    std::string container(int depth = 0) {
        const bool is_object = random_.below(3) > 0;
        std::string out = is_object ? "{" : "[";
        const auto count = random_.below(depth == 0 ? 40 : 4);
        for (std::uint64_t index = 0; index < count; ++index) {
            out.append(index > 0 ? "," : "").append(space());
            if (is_object) out.append(key(index)).append(space()).append(":").append(space());
            out += depth < 3 && random_.below(6) == 0 ? container(depth + 1) : scalar();
            out += space();
        }
        return out + (is_object ? "}" : "]");
    }

    std::string damaged(std::string text) {
        const auto at = random_.below(text.size());
        const auto piece =
            pick({"",  "\"", "\\", ",",  ":",    "{",    "}",     "[",      "]",    "0",
                  "-", ".",  "e",  "\n", "\x01", "\xff", "\\u12", "\"a\":", "null", "\v"});
        text.replace(at, random_.below(3), piece);
        return random_.below(8) == 0 ? text.substr(0, at + 1) + pick({"}", "]"}) : text;
    }

  private:
    std::string pick(std::initializer_list<const char*> texts) {
        return texts.begin()[random_.below(texts.size())];
    }
    std::string space() { return random_.below(4) == 0 ? pick({" ", "\n\t", "\r"}) : ""; }
    std::string key(std::uint64_t index) {
        return "\"" + pick({"", "k", "é", "column_"}) + std::to_string(index) +
               pick({"", "", "_of_a_table_with_long_names"}) + "\"";
    }
    std::string scalar() {
        if (random_.below(2) == 0)
            return pick({"null", "true", "false", "0", "-0", "007", "-12", "1234567890123456789",
                         "123456789012345678901234567890", "1.5", "-2.5e-3", "1E400", "12345678"});
        std::string out = "\"";
        for (auto count = random_.below(6); count > 0; --count)
            out += pick({"a", "some more plain text", "\\\"", "\\\\", "\\n", "漢", "\\u00e9",
                         "\\ud83d\\ude00", "\\ud800", "}", ":"});
        return out + "\"";
    }

    base::prng random_;
};

// Returns whether plain_json has accepted the text.
bool agrees_with_general_reader(plain_json_reader& reader, std::string_view text,
                                json_numbers numbers) {
    const std::vector<char> exact(text.begin(), text.end());
    const std::string_view view(exact.data(), exact.size());
    data::arena memory;
    data::value plain = {};
    if (!reader.read(view, numbers, memory, plain)) return false;
    const auto general = json_reader().read_general(view, memory, numbers);
    EXPECT_TRUE(general && data::equal(plain, *general)) << text;
    return true;
}

TEST(plain_json, random_documents_have_the_value_of_the_general_reader) {
    plain_json_reader used;
    for (std::uint64_t seed = 0; seed < 1500; ++seed) {
        document_maker maker(seed);
        const auto text = maker.container();
        const auto numbers = static_cast<json_numbers>(seed % 3);
        // The later readings use the layouts of the earlier ones.
        plain_json_reader fresh;
        for (auto* reader : {&used, &fresh, &fresh})
            EXPECT_TRUE(agrees_with_general_reader(*reader, text, numbers)) << seed << ": " << text;
        for (int count = 0; count < 10; ++count)
            agrees_with_general_reader(fresh, maker.damaged(text), numbers);
    }
}

TEST(plain_json, repeated_keys_are_left_to_the_general_reader) {
    plain_json_reader reader;
    for (const std::string key : {"", "a", "ab", "abc", "abcd", "a_longer_name"}) {
        std::string text = R"({")";
        text.append(key).append(R"(":1,"other":{"x":2}, ")").append(key).append(R"(" :3})");
        EXPECT_FALSE(agrees_with_general_reader(reader, text, json_numbers::typed)) << text;
    }
    EXPECT_FALSE(agrees_with_general_reader(reader, R"({"a":1,"\u0061":2})", json_numbers::typed));
}

TEST(plain_json, a_value_is_read_once_although_its_objects_differ_from_their_layouts) {
    const auto nest = [](const std::string& inner, const std::string& rest) {
        return R"({"aaaa":{"bbbb":{"cccc":)" + inner + rest + "}" + rest + "}" + rest + "}";
    };
    const auto large = '"' + std::string(100'000, 'x') + R"(\n")";
    for (const auto& text : {nest(large, R"(,"more":1)"), nest(large + ",", "")}) {
        plain_json_reader reader;
        data::arena memory;
        data::value out = {};
        ASSERT_TRUE(reader.read(nest("1", ""), json_numbers::raw, memory, out));
        EXPECT_EQ(reader.read(text, json_numbers::raw, memory, out), text.contains("more"));
        EXPECT_LT(memory.used_bytes(), 2 * large.size());
    }
}

TEST(plain_json, a_key_that_repeats_an_expected_one_is_noticed) {
    plain_json_reader reader;
    EXPECT_TRUE(agrees_with_general_reader(reader, R"({"aaaa":1,"b":2})", json_numbers::raw));
    for (const auto* text : {R"({"aaaa":1,"b":2,"b":3})", R"({"aaaa":1,"aaaa":2})"})
        EXPECT_FALSE(agrees_with_general_reader(reader, text, json_numbers::raw)) << text;
}

TEST(plain_json, deep_and_long_documents_are_still_read) {
    std::string list = "[0";
    for (int count = 1; count < 5000; ++count)
        list += ",0";
    list += "]";
    data::arena memory;
    json_reader reader;
    EXPECT_EQ(reader.read(list, memory).value().count, 5000U);
    const auto deep = std::string(100, '[') + std::string(100, ']');
    EXPECT_TRUE(reader.read(deep, memory).has_value());
}

}  // namespace
}  // namespace weir::connect::converters
