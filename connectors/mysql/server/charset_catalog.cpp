#include "connectors/mysql/server/charset_catalog.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/numbers.hpp"
#include "base/text/utf8.hpp"

namespace weir::connectors::mysql {
namespace {

struct byte_range {
    int first;
    int last;
};

// A query for all sequences whose bytes are in these ranges.
std::string sequences_sql(std::initializer_list<byte_range> ranges) {
    std::string bytes;
    std::string tables;
    int count = 0;
    for (const auto& [first, last] : ranges) {
        const auto name = "b" + std::to_string(count++);
        bytes += (bytes.empty() ? "" : ", ") + name + ".n";
        tables +=
            std::string(tables.empty() ? "" : ", ") + "(SELECT " + std::to_string(first) + " AS n";
        for (int byte = first + 1; byte <= last; ++byte)
            tables += " UNION ALL SELECT " + std::to_string(byte);
        tables += ") " + name;
    }
    return "SELECT CHAR(" + bytes + ") AS bytes FROM " + tables;
}

result<> read_characters(session& server, const std::string& sequences, charset& into) {
    // An invalid sequence becomes null, or has other bytes afterwards.
    const auto text = "CONVERT(bytes USING " + into.name() + ")";
    const auto unicode = "CONVERT(" + text + " USING utf8mb4)";
    const auto query = "SELECT bytes, " + unicode + ", HEX(CONVERT(" + unicode + " USING " +
                       into.name() + ")) = HEX(bytes) FROM (" + sequences +
                       ") s WHERE CHAR_LENGTH(" + text + ") = 1 AND HEX(" + text + ") = HEX(bytes)";
    return server.for_each_row(query, [&](std::span<const std::string_view> row) {
        if (!row[0].empty() && !row[1].empty())
            into.add(row[0], base::code_point(row[1]), row[2] == "1");
        return true;
    });
}

result<> read_table(session& server, charset& into) {
    std::vector queries = {sequences_sql({{0, 255}})};
    if (into.bytes_max() >= 2) queries.push_back(sequences_sql({{0x80, 0xff}, {0x20, 0xff}}));
    // The two EUC sets for Japanese, and GB 18030 up to U+FFFF.
    if (into.bytes_max() == 3)
        queries.push_back(sequences_sql({{0x8f, 0x8f}, {0xa1, 0xfe}, {0xa1, 0xfe}}));
    if (into.bytes_max() == 4)
        queries.push_back(sequences_sql({{0x81, 0x84}, {0x30, 0x39}, {0x81, 0xfe}, {0x30, 0x39}}));
    for (const auto& each : queries) {
        if (auto done = read_characters(server, each, into); !done) return done;
    }
    return {};
}

}  // namespace

result<const charset*> charset_catalog::by_name(session& server, const std::string& name) {
    if (const auto found = charsets_.find(name); found != charsets_.end())
        return found->second.get();
    const auto rows = server.query(
        "SELECT MAXLEN FROM information_schema.CHARACTER_SETS WHERE CHARACTER_SET_NAME = " +
        quoted_text(name));
    if (!rows) return pass(rows);
    if (rows->empty() || !std::ranges::all_of(name, base::is_alphanumeric))
        return fail("the server does not know the character set " + name);
    auto made = std::make_unique<charset>(
        name, base::parse_number<std::uint32_t>(rows->front()[0]).value_or(1));
    if (const auto read = made->needs_table() ? read_table(server, *made) : result<>(); !read)
        return pass(read);
    return (charsets_[name] = std::move(made)).get();
}

result<const charset*> charset_catalog::by_collation(session& server, std::uint32_t collation) {
    if (const auto found = collations_.find(collation); found != collations_.end())
        return found->second;
    const auto find = [&](const std::string& view) {
        return server.query("SELECT CHARACTER_SET_NAME FROM information_schema." + view +
                            " WHERE ID = " + std::to_string(collation));
    };
    auto rows = find("COLLATIONS");
    // MariaDB 10.10 has collations that several character sets share.
    if (rows && rows->empty() && server.is_mariadb())
        rows = find("COLLATION_CHARACTER_SET_APPLICABILITY");
    if (!rows) return pass(rows);
    if (rows->empty())
        return fail("the server does not know the collation " + std::to_string(collation));
    auto found = by_name(server, rows->front()[0]);
    if (found) collations_[collation] = *found;
    return found;
}

result<std::string> charset_catalog::to_utf8(session& server, std::string text,
                                             std::uint32_t collation) {
    if (collation == 0 || base::ascii_size(text) == text.size()) return text;
    const auto letters = by_collation(server, collation);
    if (!letters) return pass(letters);
    arena memory;
    return std::string((*letters)->to_utf8(text, memory));
}

}  // namespace weir::connectors::mysql
