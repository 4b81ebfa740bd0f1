#include "connectors/mysql/binlog/constraints.hpp"

#include <algorithm>

#include "base/text/unicode_case.hpp"

namespace weir::connectors::mysql {
namespace {

// Takes the next parentheses. The names in nested ones are part of an expression.
void take_names(token_reader& tokens, std::set<std::string>& direct,
                std::set<std::string>& nested) {
    if (!tokens.find("(")) return;
    const int level = tokens.depth();
    for (tokens.take(); !tokens.at_end() && tokens.depth() > level; tokens.take()) {
        if (tokens.peek().is == token_reader::kind::quoted_name)
            (tokens.depth() == level + 1 ? direct : nested).insert(tokens.peek().text);
    }
}

}  // namespace

constrained_columns read_constrained_columns(token_reader tokens) {
    constrained_columns out;
    std::set<std::string> generated;
    std::set<std::string> inputs;  // of all generated columns
    std::string column;
    if (!tokens.find("(")) return out;
    while (!tokens.at_end()) {
        if (tokens.is(tokens.depth() == 0 ? "(" : ",") && tokens.depth() <= 1) {
            tokens.take();
            column = tokens.peek().text;
        } else if (tokens.depth() == 0) {
            break;
        } else if (tokens.depth() == 1 && tokens.is("primary unique foreign")) {
            take_names(tokens, out.keyed, out.checked);
        } else if (tokens.depth() == 1 && tokens.is("check period")) {
            take_names(tokens, out.checked, out.checked);
        } else if (tokens.depth() == 1 && tokens.accept("as") && tokens.is("(")) {
            generated.insert(column);
            take_names(tokens, inputs, inputs);
        } else {
            tokens.take();
        }
    }
    const auto is_generated = [&](const std::string& name) {
        return std::ranges::any_of(
            generated, [&](const auto& each) { return base::equals_in_any_case(each, name); });
    };
    if (std::ranges::any_of(out.keyed, is_generated) ||
        std::ranges::any_of(out.checked, is_generated))
        out.checked.merge(inputs);
    return out;
}

}  // namespace weir::connectors::mysql
