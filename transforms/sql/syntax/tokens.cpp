#include "transforms/sql/syntax/tokens.hpp"

#include <algorithm>
#include <utility>

#include "base/text/ascii.hpp"
#include "transforms/sql/syntax/stack_room.hpp"

namespace weir::transforms::sql {
namespace {

// The estimate counts up to five tokens for a level, and tree_reader allows 500 levels.
constexpr std::size_t estimated_depth_max = 2500;
// Of stack, for a level in libpg_query. This is about twice what it needs.
constexpr std::size_t level_bytes = 256;

// After a dot or AS, every keyword is a name.
bool is_label(std::span<const token> tokens, std::size_t index) {
    return index > 0 && (tokens[index - 1].is(".") || tokens[index - 1].is("as"));
}

// An upper bound of the depth of one statement's tree. Each sign or keyword may add a level to its
// list item; brackets and CASE contain lists of their own.
class depth_estimate {
  public:
    void add(const token& next, const token& previous, bool is_name) {
        if (is_name) return;
        // Parentheses that only repeat add no node.
        const bool repeats = (next.is("(") || next.is(")")) && previous.is(next.text);
        if (next.is(")") || next.is("]")) {
            while (open_.back().is_case)
                close();
            if (open_.size() > 1) close();
        } else if (next.is("end") && open_.back().is_case) {
            close();
        } else if (next.is("and") && open_.back().betweens > 0) {
            --open_.back().betweens;
        } else if (next.is(",") || next.is("and") || next.is("or") || next.is("when")) {
            open_.back() = {.deepest_item = open_.back().depth(1), .is_case = open_.back().is_case};
            return;
        }
        if (!repeats) ++open_.back().operators;
        if (next.is("between")) ++open_.back().betweens;
        if (next.is("(") || next.is("[") || next.is("case"))
            open_.push_back({.is_case = next.is("case")});
        // These form chains across the lists between them.
        if (next.is("union") || next.is("intersect") || next.is("except") || next.is("join"))
            ++joins_;
    }

    int finish() {
        while (open_.size() > 1)
            close();
        return open_.front().depth(0) + joins_;
    }

  private:
    struct bracket {
        int deepest_item = 0;  // of those that have ended, with a level for the list
        int operators = 0;     // of the current item
        int deepest_inner = 0;
        int betweens = 0;  // that still lack their AND
        bool is_case = false;

        int depth(int list) const {
            return std::max(deepest_item, operators + deepest_inner + list);
        }
    };

    void close() {
        const int inner = open_.back().depth(open_.back().deepest_item > 0 ? 1 : 0);
        open_.pop_back();
        open_.back().deepest_inner = std::max(open_.back().deepest_inner, inner);
    }

    std::vector<bracket> open_ = std::vector<bracket>(1);
    int joins_ = 0;
};

struct foreign_syntax {
    const char* words;  // a blank follows each token
    const char* hint;
};

constexpr auto tumble_hint = "write a window as FROM clicks, tumble(ts, '1 minute')";
constexpr auto hop_hint = "write a window as FROM clicks, hop(ts, '5 minutes', '1 minute')";
constexpr auto session_hint = "write a window as FROM clicks, session(ts, '5 minutes', user_id)";
constexpr auto view_hint = "a view is a [transform] with the SELECT in `sql` and its topic in `to`";
constexpr foreign_syntax foreign_syntaxes[] = {
    {"table ( tumble ", tumble_hint},
    {"tumble ( table ", tumble_hint},
    {"window tumbling ", tumble_hint},
    {"table ( hop ", hop_hint},
    {"hop ( table ", hop_hint},
    {"window hopping ", hop_hint},
    {"table ( session ", session_hint},
    {"session ( table ", session_hint},
    {"window session ", session_hint},
    {"emit changes ", "omit EMIT CHANGES: a transform writes changes by default"},
    {"emit final ", "omit EMIT FINAL, and set emit = \"final\" in the transform"},
    {"for system_time ",
     "omit FOR SYSTEM_TIME AS OF: a join looks each event up in the current table"},
    {"within group ", ""},
    {"within ",
     "instead of WITHIN, write ON ... AND b.ts BETWEEN a.ts AND a.ts + interval '1 hour'"},
    {"create materialized view ", view_hint},
    {"create view ", view_hint},
    {"create or replace view ", view_hint},
    {"create stream ", view_hint}};

// The number of words if the tokens begin with them, otherwise 0.
std::size_t match_words(std::span<const token> tokens, std::string_view words) {
    std::size_t count = 0;
    for (; !words.empty(); ++count) {
        const auto size = words.find(' ');
        if (count == tokens.size() || !tokens[count].is(words.substr(0, size))) return 0;
        words.remove_prefix(size + 1);
    }
    return count;
}

}  // namespace

bool token::is(std::string_view word) const {
    return kind != token_kind::constant &&
           std::ranges::equal(text, word, {}, [](char each) { return base::lower(each); });
}

result<void> check_nesting(std::span<const token> tokens) {
    const auto depth_max = std::min(estimated_depth_max, stack_room_bytes() / level_bytes);
    for (std::size_t index = 0; index < tokens.size(); ++index) {
        const auto& first = tokens[index];
        depth_estimate estimate;
        for (const token* previous = &first; index < tokens.size(); previous = &tokens[index++]) {
            const auto& each = tokens[index];
            if (each.is(";")) break;
            const bool is_name = each.kind == token_kind::keyword ? is_label(tokens, index)
                                                                  : each.kind != token_kind::sign;
            estimate.add(each, *previous, is_name);
        }
        if (std::cmp_greater(estimate.finish(), depth_max)) return refuse(first.at, too_deep);
    }
    return {};
}

std::vector<int> replace_try_casts(std::span<const token> tokens, std::string& text) {
    constexpr std::string_view written = "try_cast";
    std::vector<int> out;
    for (std::size_t index = 0; index + 1 < tokens.size(); ++index) {
        const auto& each = tokens[index];
        if (!each.is(written) || !tokens[index + 1].is("(") || is_label(tokens, index)) continue;
        text.replace(static_cast<std::size_t>(each.at), written.size(), "CAST    ");
        out.push_back(each.at);
    }
    return out;
}

// The grammar stops at one of the words, or at the token after them.
std::string_view dialect_hint(std::span<const token> tokens, int at) {
    constexpr std::size_t words_max = 4;
    const auto refused = static_cast<std::size_t>(
        std::ranges::lower_bound(tokens, at, {}, &token::at) - tokens.begin());
    for (auto first = refused - std::min(refused, words_max); first <= refused; ++first) {
        for (const auto& each : foreign_syntaxes) {
            const auto count = match_words(tokens.subspan(first), each.words);
            if (count > 0 && first + count >= refused) return each.hint;
        }
    }
    return {};
}

}  // namespace weir::transforms::sql
