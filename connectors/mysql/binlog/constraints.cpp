#include "connectors/mysql/binlog/constraints.hpp"

#include <algorithm>

#include "base/text/unicode_case.hpp"

namespace weir::connectors::mysql {
namespace {

// Takes the next parentheses. Returns whether an item in them is an expression.
bool take_key_parts(token_reader& tokens, std::set<std::string>& into) {
    bool has_expression = false;
    for (tokens.find("("); tokens.accept("( ,"); tokens.find(", )")) {
        has_expression |= tokens.is("(");
        if (!tokens.is("(")) into.insert(tokens.take().text);
    }
    tokens.accept(")");
    return has_expression;
}

// Takes the next parentheses. MySQL may have stored the names in them without quotes.
void take_words(token_reader& tokens, std::set<std::string>& into) {
    using enum token_reader::kind;
    if (!tokens.find("(")) return;
    const int level = tokens.depth();
    for (tokens.take(); !tokens.at_end() && tokens.depth() > level; tokens.take()) {
        const auto& next = tokens.peek();
        if (next.is == quoted_name || next.is == word) into.insert(next.text);
    }
}

}  // namespace

constrained_columns read_constrained_columns(token_reader tokens) {
    constrained_columns out;
    std::set<std::string> generated;
    std::string column;
    if (!tokens.find("(")) return out;
    while (!tokens.at_end()) {
        if (tokens.is(tokens.depth() == 0 ? "(" : ",") && tokens.depth() <= 1) {
            tokens.take();
            column = tokens.peek().text;
        } else if (tokens.depth() == 0) {
            break;
        } else if (tokens.depth() == 1 && tokens.is("primary unique foreign")) {
            out.has_computed |= take_key_parts(tokens, out.keyed);
        } else if (tokens.depth() == 1 && tokens.is("check period")) {
            take_words(tokens, out.checked);
        } else if (tokens.depth() == 1 && tokens.accept("as") && tokens.is("(")) {
            generated.insert(column);
        } else {
            tokens.take();
        }
    }
    const auto is_generated = [&](const std::string& name) {
        return base::contains_in_any_case(generated, name);
    };
    out.has_computed |= std::ranges::any_of(out.keyed, is_generated) ||
                        std::ranges::any_of(out.checked, is_generated);
    return out;
}

}  // namespace weir::connectors::mysql
