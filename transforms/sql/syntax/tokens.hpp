// tokens: checks and changes of a statement that must come before Postgres's grammar. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "transforms/sql/syntax/problem.hpp"

namespace weir::transforms::sql {

enum class token_kind : std::uint8_t { keyword, name, constant, sign };

struct token {
    token_kind kind = token_kind::sign;
    int at = 0;
    std::string_view text;  // of a constant or a quoted name, only the start is reliable

    // `word` is in lower case.
    bool is(std::string_view word) const;
};

// libpg_query writes its tree recursively and without a limit. This refuses a statement whose tree
// may be too deep for the stack. Flat lists (AND, OR, commas, WHEN) can have any length.
result<void> check_nesting(std::span<const token> tokens);

// Overwrites each TRY_CAST in `text` with CAST and blanks, and returns their positions in order.
std::vector<int> replace_try_casts(std::span<const token> tokens, std::string& text);

// For a statement that was refused at the position `at`: what to write instead of the syntax of
// Flink, ksqlDB or CREATE VIEW there. Empty if there is no such syntax.
std::string_view dialect_hint(std::span<const token> tokens, int at);

}  // namespace weir::transforms::sql
