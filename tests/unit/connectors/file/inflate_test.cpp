// Goal: compressed files are decoded member by member, in whatever pieces; damage is an outcome.
// Method: what the libraries make, fed in random pieces.
#include "connectors/file/source/content.hpp"

#include <gtest/gtest.h>

#include "base/prng.hpp"
#include "connectors/file/source/format.hpp"
#include "tests/unit/connectors/file/source_rig.hpp"

namespace weir::connectors::file {
namespace {

struct decoded {
    std::string text;
    bool damaged = false;
    bool between = false;
};

decoded decode(encoding as, const std::string& bytes, base::prng& random) {
    const auto decoder = make_inflater(as);
    decoded out;
    char room[100];
    std::size_t at = 0;
    while (!out.damaged) {
        const auto piece = bytes.substr(at, 1 + random.below(50));
        const auto step = decoder->run(piece, room, 1 + random.below(sizeof room));
        out.text.append(room, step.made);
        out.damaged = step.damaged;
        out.between = step.between;
        at += step.taken;
        if (at >= bytes.size() && step.made == 0) break;
    }
    return out;
}

TEST(file_inflater, reads_several_members_in_pieces) {
    base::prng random(5);
    const std::string text(10'000, 'a');
    for (int round = 0; round < 50; ++round) {
        const auto gzip = test::gzipped(text) + test::gzipped("b") + std::string(20, '\0');
        const auto one = decode(encoding::gzip, gzip, random);
        EXPECT_EQ(one.text, text + "b");
        EXPECT_TRUE(one.between);
        const auto zstd = test::zstd_made(text) + test::zstd_made("b");
        const auto two = decode(encoding::zstd, zstd, random);
        EXPECT_EQ(two.text, text + "b");
        EXPECT_TRUE(two.between);
        EXPECT_FALSE(decode(encoding::gzip, gzip.substr(0, 20), random).between);
    }
}

TEST(file_inflater, says_when_bytes_are_damaged) {
    base::prng random(6);
    EXPECT_TRUE(decode(encoding::gzip, "this is no gzip", random).damaged);
    EXPECT_TRUE(decode(encoding::zstd, "this is no zstd", random).damaged);
    EXPECT_TRUE(decode(encoding::gzip, test::gzipped("a") + "text", random).damaged);
}

TEST(file_inflater, reads_xz_and_bzip2_as_their_programs_make_them) {
    base::prng random(7);
    for (const auto& [as, bytes] : {std::pair(encoding::xz, test::xz_made("some text\n")),
                                    std::pair(encoding::bzip2, test::bzip2_made("some text\n"))}) {
        EXPECT_EQ(format_of(bytes, {}).as, as);
        const auto two = decode(as, std::string(bytes).append(8, '\0').append(bytes), random);
        EXPECT_EQ(two.text, "some text\nsome text\n");
        EXPECT_TRUE(two.between);
        EXPECT_FALSE(decode(as, bytes.substr(0, 30), random).between);
        EXPECT_TRUE(decode(as, bytes + "this is no stream", random).damaged);
    }
}

TEST(file_format, is_known_by_the_first_bytes) {
    const auto as = [](const std::string& begin, const char* path) {
        return format_of(begin, path).as;
    };
    EXPECT_EQ(as(test::gzipped(""), "a"), encoding::gzip);
    EXPECT_EQ(as(test::zstd_made(""), "a"), encoding::zstd);
    EXPECT_EQ(as("plain", "a"), encoding::plain);
    EXPECT_EQ(as("BZh is a word", "a"), encoding::plain);
    // Names lie, unless there is nothing yet.
    EXPECT_EQ(as("plain text", "a.gz"), encoding::plain);
    EXPECT_EQ(as("", "a.gz"), encoding::gzip);
    EXPECT_EQ(as("\xfd\x37", "a.xz"), encoding::xz);
    EXPECT_EQ(as("", "a"), encoding::plain);
}

TEST(file_format, knows_what_is_no_log) {
    using namespace std::string_literals;
    EXPECT_EQ(format_of("PK\3\4....", "a.log").foreign, "a zip archive");
    EXPECT_EQ(format_of("\x04\x22\x4d\x18....", "a").foreign, "compressed by lz4");
    EXPECT_EQ(format_of(std::string(257, '\0') + "ustar", "a").foreign, "a tar archive");
    EXPECT_EQ(format_of(std::string(257, 'a') + "ustar", "a").foreign, "");
    EXPECT_EQ(format_of("\x8b\x02\x80 a"s, "a.log.br").foreign, "compressed by brotli");
    EXPECT_EQ(format_of("text\n", "a.log.br").foreign, "");
    EXPECT_EQ(format_of("text\n", "a.zip").foreign, "");
    EXPECT_EQ(without_compression("d/app.log.1.xz"), "d/app.log.1");
    EXPECT_EQ(without_compression("d/app.log.swp"), "d/app.log.swp");
}

}  // namespace
}  // namespace weir::connectors::file
