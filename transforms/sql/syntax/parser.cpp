#include "transforms/sql/syntax/parser.hpp"
#include "base/varint.hpp"

#include <pg_query.h>

#include <algorithm>
#include <array>

#include "transforms/sql/syntax/added_aliases.hpp"
#include "transforms/sql/syntax/tree_reader.hpp"
#include "transforms/sql/values/characters.hpp"

namespace weir::transforms::sql {
namespace {

constexpr std::size_t text_size_max = 1 << 20;

template <auto Call, auto Free>
struct library_result {
    decltype(Call("")) of;
    explicit library_result(const std::string& text) : of(Call(text.c_str())) {}
    ~library_result() { Free(of); }
    library_result(const library_result&) = delete;
    library_result& operator=(const library_result&) = delete;
};

// Postgres counts characters from 1.
int byte_of(const std::string& text, int character) {
    if (character <= 0) return -1;
    return static_cast<int>(byte_of_character(text, static_cast<std::size_t>(character - 1)));
}

std::unexpected<problem> refuse_text(const std::string& text, const PgQueryError& error) {
    // The grammar's own stack has a fixed limit.
    const bool is_deep = std::string_view(error.message).starts_with("memory exhausted");
    return refuse(byte_of(text, error.cursorpos), is_deep ? too_deep : error.message);
}

std::uint32_t take_varint(std::string_view& rest) {
    return static_cast<std::uint32_t>(base::take_varint(rest).value_or(0));
}

// `message` is a ScanToken of pg_query.proto, whose fields are all numbers.
void add_token(std::string_view message, std::string_view text, std::vector<token>& into) {
    enum field : std::uint8_t { start = 1, end = 2, code = 4, keyword = 5, count = 6 };
    enum token_code : std::uint16_t {
        name = 258,
        unicode_name = 259,
        first_constant = 260,
        other_operator = 265,
        last_constant = 267,
        line_comment = 275,
        block_comment = 276
    };
    std::array<std::uint32_t, count> fields = {};
    while (!message.empty()) {
        const auto number = take_varint(message) >> 3;
        fields[number < count ? number : 0] = take_varint(message);
    }
    const auto is = fields[code];
    if (is == line_comment || is == block_comment || fields[start] > text.size()) return;
    token out{.at = static_cast<int>(fields[start]),
              .text = text.substr(fields[start], fields[end] - fields[start])};
    if (is >= first_constant && is <= last_constant && is != other_operator)
        out.kind = token_kind::constant;
    if (is == name || is == unicode_name) out.kind = token_kind::name;
    if (fields[keyword] != 0) out.kind = token_kind::keyword;
    into.push_back(out);
}

// Without comments.
result<std::vector<token>> tokens_of(const std::string& text) {
    constexpr std::uint32_t token_field = 2;
    const library_result<pg_query_scan, pg_query_free_scan_result> scanned(text);
    if (scanned.of.error != nullptr) return refuse_text(text, *scanned.of.error);
    std::vector<token> out;
    for (std::string_view rest(scanned.of.pbuf.data, scanned.of.pbuf.len); !rest.empty();) {
        const auto field = take_varint(rest) >> 3;
        const auto size = take_varint(rest);
        if (field != token_field) continue;
        const auto message = rest.substr(0, size);
        add_token(message, text, out);
        rest.remove_prefix(message.size());
    }
    return out;
}

std::unexpected<problem> with_hint(problem refusal, std::span<const token> tokens) {
    if (const auto hint = dialect_hint(tokens, refusal.at); !hint.empty())
        refusal.text.append("; ").append(hint);
    return std::unexpected(std::move(refusal));
}

result<std::vector<select_statement>> read_statements(const parsed_text& text) {
    if (text.parts.empty()) return refuse(-1, "the statement is not valid UTF-8");
    std::vector<select_statement> out;
    for (const auto& each : text.parts.back()["stmts"].items()) {
        const auto begin = static_cast<int>(each["stmt_location"].integer().value_or(0));
        auto made = tree_reader(text, begin).statement(each["stmt"]);
        if (!made) return with_hint(made.error(), text.tokens);
        out.push_back(std::move(*made));
    }
    return out;
}

// The tree's locations are those of the tokens, also if aliases had to be added.
result<std::string> parse_tree_of(std::span<const token> tokens, std::string rewritten) {
    for (added_aliases aliases;;) {
        const library_result<pg_query_parse, pg_query_free_parse_result> parsed(rewritten);
        if (parsed.of.error == nullptr) return aliases.with_former_locations(parsed.of.parse_tree);
        auto refusal = refuse_text(rewritten, *parsed.of.error).error();
        refusal.at = aliases.former_place(refusal.at);
        if (!refusal.text.ends_with("in FROM must have an alias") ||
            !aliases.add(tokens, refusal.at, rewritten))
            return with_hint(std::move(refusal), tokens);
    }
}

}  // namespace

result<std::vector<select_statement>> parse(const std::string& text) {
    if (text.size() > text_size_max) return refuse(-1, "the statement exceeds 1 MiB");
    if (const auto zero = text.find('\0'); zero != std::string::npos)
        return refuse(static_cast<int>(zero), "the statement contains U+0000");
    const auto tokens = tokens_of(text);
    if (!tokens) return std::unexpected(tokens.error());
    if (const auto fits = check_nesting(*tokens); !fits) return std::unexpected(fits.error());
    auto rewritten = text;
    const auto try_casts = replace_try_casts(*tokens, rewritten);
    const auto tree = parse_tree_of(*tokens, std::move(rewritten));
    if (!tree) return std::unexpected(tree.error());
    const auto parts = parse_in_parts(*tree);
    return read_statements({text, *tokens, try_casts, parts});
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
