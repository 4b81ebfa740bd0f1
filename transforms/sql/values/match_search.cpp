#include "transforms/sql/values/match_search.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "base/text/utf8.hpp"
#include "transforms/sql/values/characters.hpp"

namespace weir::transforms::sql {
namespace {

// One character or one anchor of a pattern. RE2 decides what it matches.
struct regex_atom {
    base::regex made;
    bool is_anchor = false;
    std::array<bool, 128> matches_ascii = {};
};

// An atom, or else a choice between sequences. Either can be repeated.
struct regex_node {
    const regex_atom* atom = nullptr;
    std::vector<std::vector<regex_node>> choices;
    repetition count = {1, 1};
};

// The automaton of the reversed pattern, simulated with one thread for each state (Thompson, 1968).
// A thread remembers where it started, which is the end of its match.
class backward_matcher {
  public:
    // RE2 has compiled the pattern, so it is valid and its depth and size are bounded.
    explicit backward_matcher(std::string_view pattern) {
        states_.emplace_back();
        start_ = compile(parse_group(pattern, ""), accepting);
        visited_.resize(states_.size(), SIZE_MAX);
    }

    std::vector<std::uint32_t> match_ends(std::string_view text) {
        text_ = text;
        ends_.assign(text.size() + 1, no_match_end);
        std::vector<thread> current;
        for (at_ = text.size();;) {
            // Threads that started earlier come first and win, so that a match is the longest.
            add({start_, static_cast<std::uint32_t>(at_)});
            if (at_ == 0) return std::move(ends_);
            const auto character = last_character(text.substr(0, at_));
            at_ -= character.size();
            current.swap(waiting_);
            waiting_.clear();
            const auto first = static_cast<unsigned char>(character[0]);
            for (const auto each : current) {
                const auto& [atom, next, other] = states_[each.state];
                if (first < 128 ? atom->matches_ascii[first] : atom->made.matches_whole(character))
                    add({next, each.end});
            }
        }
    }

  private:
    // Without an atom, it leads to both `next` and `other`.
    struct state {
        const regex_atom* atom = nullptr;
        std::uint32_t next = 0;
        std::uint32_t other = 0;
    };
    struct thread {
        std::uint32_t state = 0;
        std::uint32_t end = 0;
    };
    static constexpr std::uint32_t accepting = 0;

    // A byte that is not UTF-8 counts as one character.
    static std::string_view last_character(std::string_view text) {
        auto begin = text.size() - 1;
        while (begin > 0 && text.size() - begin < 4 && !begins_character(text[begin]))
            --begin;
        const bool is_whole = base::front_sequence(text.substr(begin)).size == text.size() - begin;
        return text.substr(is_whole ? begin : text.size() - 1);
    }

    const regex_atom* atom_of(const std::string& flags, std::string_view token) {
        const auto [found, is_added] = atoms_.try_emplace(flags + std::string(token));
        auto& out = found->second;
        if (!is_added) return &out;
        out.made = base::regex::compile(found->first).value();
        out.is_anchor = token == "^" || token == "$" || token == "\\A" || token == "\\z" ||
                        token == "\\b" || token == "\\B";
        for (std::size_t code = 0; code < out.matches_ascii.size(); ++code)
            out.matches_ascii[code] =
                out.made.matches_whole(std::string(1, static_cast<char>(code)));
        return &out;
    }

    // Reads to the closing parenthesis. `flags` are those that apply so far, as in "(?i)(?s)".
    regex_node parse_group(std::string_view& rest, std::string flags) {
        regex_node out;
        out.choices.emplace_back();
        while (!rest.empty()) {
            const auto token = first_regex_token(rest);
            rest.remove_prefix(token.size());
            auto& sequence = out.choices.back();
            if (token == ")") break;
            if (token == "|") {
                out.choices.emplace_back();
            } else if (const auto count = repetition_of(token)) {
                // In a*(?i)+ the atom has two quantifiers.
                regex_node repeated{.atom = nullptr, .choices = {{}}, .count = *count};
                repeated.choices[0].push_back(std::move(sequence.back()));
                sequence.back() = std::move(repeated);
            } else if (token[0] != '(') {
                sequence.emplace_back().atom = atom_of(flags, token);
            } else if (token.ends_with(')')) {
                flags += token;
            } else {
                const bool has_flags = token.ends_with(':') && token != "(?:";
                const auto own = std::string(token.substr(0, token.size() - 1)) + ")";
                sequence.push_back(parse_group(rest, has_flags ? flags + own : flags));
            }
        }
        return out;
    }

    std::uint32_t add_state(state made) {
        states_.push_back(made);
        return static_cast<std::uint32_t>(states_.size() - 1);
    }
    // Both return the state that matches the node backwards and then continues with `next`.
    std::uint32_t compile_once(const regex_node& node, std::uint32_t next) {
        if (node.atom != nullptr) return add_state({node.atom, next, 0});
        std::optional<std::uint32_t> out;
        for (const auto& sequence : node.choices) {
            auto entry = next;
            for (const auto& each : sequence)
                entry = compile(each, entry);
            out = out ? add_state({nullptr, entry, *out}) : entry;
        }
        return *out;
    }
    std::uint32_t compile(const regex_node& node, std::uint32_t next) {
        auto entry = next;
        auto required = node.count.least;
        if (node.count.most < 0) {
            const auto loop = add_state({nullptr, next, 0});
            const auto body = compile_once(node, loop);
            states_[loop].other = body;
            entry = required-- > 0 ? body : loop;
        }
        for (auto left = node.count.most - node.count.least; left > 0; --left)
            entry = add_state({nullptr, compile_once(node, entry), next});
        for (; required > 0; --required)
            entry = compile_once(node, entry);
        return entry;
    }

    // Follows the thread to all states that wait for a character.
    void add(thread from) {
        for (pending_.push_back(from.state); !pending_.empty();) {
            const auto index = pending_.back();
            pending_.pop_back();
            if (std::exchange(visited_[index], at_) == at_) continue;
            const auto& [atom, next, other] = states_[index];
            if (index == accepting) {
                ends_[at_] = from.end;
            } else if (atom == nullptr) {
                pending_.push_back(next);
                pending_.push_back(other);
            } else if (!atom->is_anchor) {
                waiting_.push_back({index, from.end});
            } else if (atom->made.find(text_, at_, {}, at_)) {
                pending_.push_back(next);
            }
        }
    }

    std::map<std::string, regex_atom> atoms_;
    std::vector<state> states_;
    std::uint32_t start_ = 0;
    std::string_view text_;
    std::size_t at_ = 0;
    std::vector<std::size_t> visited_;  // by state: the last position at which a thread reached it
    std::vector<std::uint32_t> pending_;
    std::vector<thread> waiting_;
    std::vector<std::uint32_t> ends_;
};

}  // namespace

std::vector<std::uint32_t> longest_match_ends(std::string_view pattern, std::string_view text) {
    return backward_matcher(pattern).match_ends(text);
}

match_search::match_search(const translated_regex& pattern, std::string_view text,
                           bool wants_groups, std::size_t from)
    : pattern_(pattern), text_(text), at_(from) {
    groups_.resize(wants_groups ? pattern.made.group_count() + 1 : 1);
}

bool match_search::next() {
    if (at_ > text_.size()) return false;
    // About what the backward pass costs, in bytes that RE2 reads in the same time.
    const auto pass_bytes = (std::size_t{16} << 20) + 8 * text_.size() * pattern_.text.size();
    if (ends_.empty() && searched_bytes_ > pass_bytes)
        ends_ = longest_match_ends(pattern_.text, text_);
    auto until = text_.size();
    if (!ends_.empty()) {
        while (at_ < text_.size() && ends_[at_] == no_match_end)
            ++at_;
        until = ends_[at_];
    }
    if (!pattern_.made.find(text_, at_, groups_, until)) return false;
    searched_bytes_ += text_.size() - end();
    // Behind an empty match, the search continues one character further.
    at_ = end();
    if (groups_[0].empty())
        at_ += std::max<std::size_t>(first_character(text_.substr(at_)).size(), 1);
    return true;
}

}  // namespace weir::transforms::sql
