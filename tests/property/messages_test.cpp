// Goal: for every message and version, decoding gives back what was encoded, and nothing else.
// Method: random values from the table that makes the codec; encode, decode, compare; then each
// prefix of some encodings, which must be refused.
#include <gtest/gtest.h>

#include "broker/protocol/messages/all.hpp"
#include "tests/property/random_values.hpp"
#include "tests/support/tier.hpp"
#include "tests/support/whole_frame.hpp"

namespace weir::broker::protocol {

// NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is a type
#define X(type) void fill(type& value, int version, random_values& random);
#include "broker/protocol/messages/all.tbl"
#undef X

namespace {

// What the test needs of a message's type; all else is compiled once for all of them.
struct message_case {
    std::string_view name;
    std::int16_t min_version;
    std::int16_t max_version;
    // A message of random values, encoded.
    void (*encode_random)(random_values& random, std::int16_t version, writer& out);
    // Decodes, encodes again and says whether it is what the same random values make.
    std::expected<bool, decode_errc> (*repeat)(reader& in, random_values& random,
                                               std::int16_t version, writer& again);
};

template <class Message>
[[gnu::noinline]] void encode_random(random_values& random, std::int16_t version, writer& out) {
    Message message;
    fill(message, version, random);
    message.encode(out, version);
}

template <class Message>
[[gnu::noinline]] std::expected<bool, decode_errc> repeat(reader& in, random_values& random,
                                                          std::int16_t version, writer& again) {
    Message message;
    fill(message, version, random);
    const auto decoded = Message::decode(in, version);
    if (!decoded) return std::unexpected(decoded.error());
    decoded->encode(again, version);
    return *decoded == message;
}

constexpr message_case cases[] = {
#define X(type) \
    {type::message_name, type::min_version, type::max_version, &encode_random<type>, &repeat<type>},
#include "broker/protocol/messages/all.tbl"
#undef X
};

// A field that a version does not have keeps its default; tagged structures hold only what was set.
void round_trip(const message_case& of, std::int16_t version, std::uint64_t seed) {
    random_values random(seed);
    writer out;
    of.encode_random(random, version, out);
    auto bytes = test::whole_of(out);
    ASSERT_EQ(bytes.size(), out.size());
    constexpr std::size_t no_limit = SIZE_MAX / 2;
    reader in(bytes, no_limit);
    random_values once_more(seed);
    writer again;
    const auto equal = of.repeat(in, once_more, version, again);
    ASSERT_TRUE(equal.has_value()) << to_text(equal.error());
    EXPECT_EQ(in.left(), 0U);
    EXPECT_TRUE(*equal);
    EXPECT_EQ(test::whole_of(again), bytes);
}

// Cut anywhere, a message is refused or, where only tagged fields or an array are gone, different.
void refuse_prefixes(const message_case& of, std::int16_t version, std::uint64_t seed) {
    random_values random(seed);
    writer out;
    of.encode_random(random, version, out);
    const auto bytes = test::whole_of(out);
    if (bytes.size() > 400) return;
    for (std::size_t size = 0; size < bytes.size(); ++size) {
        base::bytes part(bytes.begin(), bytes.begin() + static_cast<std::ptrdiff_t>(size));
        reader in(part);
        random_values once_more(seed);
        writer again;
        ASSERT_FALSE(of.repeat(in, once_more, version, again).has_value())
            << size << " of " << bytes.size() << " bytes are taken for the whole";
    }
}

TEST(message_properties, every_message_of_every_version_comes_back_as_it_was) {
    const int rounds = test::by_tier(20, 200);
    for (const auto& each : cases) {
        for (auto version = each.min_version; version <= each.max_version; ++version) {
            for (int round = 0; round < rounds; ++round) {
                SCOPED_TRACE(testing::Message()
                             << each.name << " version " << version << " seed " << round);
                const auto seed = static_cast<std::uint64_t>(round);
                round_trip(each, version, seed);
                if (round % 10 == 0) refuse_prefixes(each, version, seed);
                if (HasFailure()) return;
            }
        }
    }
}

// The budget for decoding does not refuse what is honest: messages of many small elements.
TEST(message_properties, large_honest_messages_are_within_the_budget) {
    metadata_request topics;
    topics.topics.emplace();
    for (int index = 0; index < 20'000; ++index)
        topics.topics->emplace_back().name = "topic-" + std::to_string(index);
    writer out;
    topics.encode(out, metadata_request::max_version);
    auto bytes = test::whole_of(out);
    reader in(bytes);
    EXPECT_TRUE(metadata_request::decode(in, metadata_request::max_version).has_value());
}

}  // namespace
}  // namespace weir::broker::protocol
