#include "transforms/sql/parser.hpp"

#include <pg_query.h>

#include <algorithm>

#include "transforms/sql/characters.hpp"
#include "transforms/sql/tree_reader.hpp"

namespace weir::transforms::sql {
namespace {

constexpr std::size_t text_size_max = 1 << 20;

struct parsed_tree {
    PgQueryParseResult of;
    explicit parsed_tree(const std::string& text) : of(pg_query_parse(text.c_str())) {}
    ~parsed_tree() { pg_query_free_parse_result(of); }
    parsed_tree(const parsed_tree&) = delete;
    parsed_tree& operator=(const parsed_tree&) = delete;
};

// Postgres counts characters from 1.
int byte_of(const std::string& text, int character) {
    if (character <= 0) return -1;
    return static_cast<int>(byte_of_character(text, static_cast<std::size_t>(character - 1)));
}

}  // namespace

result<std::vector<select_statement>> parse(const std::string& text) {
    if (text.size() > text_size_max) return refuse(-1, "the statement exceeds 1 MiB");
    if (const auto zero = text.find('\0'); zero != std::string::npos)
        return refuse(static_cast<int>(zero), "the statement contains U+0000");
    const parsed_tree parsed(text);
    if (parsed.of.error != nullptr)
        return refuse(byte_of(text, parsed.of.error->cursorpos), parsed.of.error->message);
    return read_tree(parsed.of.parse_tree, text);
}

result<syntax_node> parse_expression(const std::string& text) {
    static const std::string before = "SELECT ";
    auto parsed = parse(before + text);
    const auto moved = [](int at) {
        return at < 0 ? at : std::max(at - static_cast<int>(before.size()), 0);
    };
    if (!parsed) return refuse(moved(parsed.error().at), parsed.error().text);
    if (parsed->size() != 1 || parsed->front().outputs.size() != 1 || !parsed->front().from.empty())
        return refuse(0, "is one expression");
    auto out = std::move(parsed->front().outputs.front().value);
    const auto move_all = [&](this const auto& self, syntax_node& of) -> void {
        of.at = moved(of.at);
        of.into.at = moved(of.into.at);
        for (auto& each : of.arguments)
            self(each);
    };
    move_all(out);
    return out;
}

}  // namespace weir::transforms::sql
