#include "config/toml_repair.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text/ascii.hpp"
#include "config/units.hpp"

namespace weir::config {
namespace {

constexpr std::size_t faults_max = 50;
constexpr std::size_t bytes_max = std::size_t{1} << 20;
constexpr std::string_view unread_value = "1970-01-01";

bool is_bare(char each) {
    return base::is_alphanumeric(each) || each == '_' || each == '-' || each == '.';
}

// What a line begins with: a key with its dots and quotes, and where the rest is.
struct statement {
    std::string_view key;    // of `key = value`, also of `key: value`
    bool is_header = false;  // [table]
    std::string_view rest;   // behind the key
};

std::optional<statement> statement_of(std::string_view line) {
    auto at = std::min(line.find_first_not_of(" \t"), line.size());
    const auto begin = at;
    if (at == line.size()) return std::nullopt;
    if (line[at] == '[') {
        const bool is_list = line.substr(at).find_first_of(",{=") != line.npos;
        return is_list ? std::nullopt : std::optional(statement{.is_header = true});
    }
    while (at < line.size()) {
        if (line[at] == '"' || line[at] == '\'') {
            const auto end = line.find(line[at], at + 1);
            if (end == line.npos) return std::nullopt;
            at = end + 1;
        } else if (is_bare(line[at])) {
            ++at;
        } else {
            break;
        }
    }
    const auto rest = line.substr(at);
    const auto next = rest.find_first_not_of(" \t");
    const bool assigns = next != rest.npos && (rest[next] == '=' || rest[next] == ':');
    if (at == begin || !assigns) return std::nullopt;
    return statement{.key = line.substr(begin, at - begin), .rest = rest};
}

// Suggests a fix for a line that is not valid TOML; empty if none is known.
std::string_view hint_of(std::string_view line, std::string_view reason) {
    for (const std::string_view quote : {"\u201c", "\u201d", "\u201e", "\u2018", "\u2019"}) {
        if (line.contains(quote)) return "replace the typographic quotes with \" or '";
    }
    if (line.contains("\u00a0")) return "replace the no-break space with an ordinary space";
    if (line.starts_with("```")) return "remove the Markdown code fence";
    if (reason.contains("after '\\r'")) return "save the file with LF or CRLF line endings";
    if (reason.contains("utf-8")) return "save the file as UTF-8";
    if (reason.contains("unescaped control")) return "the closing quote is missing";
    if (reason.contains("escape"))
        return "put strings with backslashes in single quotes, for example '^\\d+'";
    const auto found = statement_of(line);
    if (!found || found->is_header) return {};
    const auto behind = base::java_trim(found->rest);
    if (behind.starts_with(':')) return "write key = value";
    const auto value = base::java_trim(behind.substr(1));
    if (value == "{") return "an inline table must be on one line, or be written as [table]";
    if (parse_boolean(value)) return "write true or false in lowercase";
    const bool letter = !value.empty() && is_bare(value[0]) && !base::is_digit(value[0]);
    return letter || value.starts_with('/') ? "put the string in quotes" : "";
}

class repairer {
  public:
    repairer(std::string_view text, const syntax_parser& parse) : parse_(parse) {
        while (true) {
            const auto end = text.find('\n');
            lines_.emplace_back(text.substr(0, end));
            if (end == text.npos) break;
            text.remove_prefix(end + 1);
        }
    }

    repaired_text repair() {
        auto fault = parse_(joined(lines_.size()));
        while (fault && out_.faults.size() < faults_max) {
            const auto at = std::clamp<std::size_t>(fault->line, 1, lines_.size()) - 1;
            const bool doubled = fault->reason.contains("cannot redefine existing");
            if (!(doubled && quote_keys(at)) && !pass_over(at, std::move(*fault))) break;
            fault = parse_(joined(lines_.size()));
        }
        if (!fault) out_.text = joined(lines_.size());
        return std::move(out_);
    }

  private:
    std::string joined(std::size_t count) const {
        std::string out;
        for (std::size_t index = 0; index < count; ++index)
            out.append(index == 0 ? "" : "\n").append(lines_[index]);
        return out;
    }

    // Puts quotes around the keys of the table at `at` that are below another one: `topics.regex`
    // beside `topics`. Whether there are any.
    bool quote_keys(std::size_t at) {
        const auto is_header = [this](std::size_t line) {
            const auto found = statement_of(lines_[line]);
            return found && found->is_header;
        };
        auto begin = at;
        while (begin > 0 && !is_header(begin))
            --begin;
        auto end = at + 1;
        while (end < lines_.size() && !is_header(end))
            ++end;
        std::set<std::string, std::less<>> keys;
        for (auto line = begin; line < end; ++line) {
            if (const auto found = statement_of(lines_[line])) keys.emplace(found->key);
        }
        bool changed = false;
        for (auto line = begin; line < end; ++line) {
            const auto found = statement_of(lines_[line]);
            if (!found || !std::ranges::all_of(found->key, is_bare)) continue;
            bool below = false;
            for (auto dot = found->key.find('.'); dot != found->key.npos;
                 dot = found->key.find('.', dot + 1))
                below |= keys.contains(found->key.substr(0, dot));
            if (!below) continue;
            // Two blanks make room for the quotes: the value stays in its column.
            const auto value = std::string_view(found->rest).substr(found->rest.find('=') + 1);
            const auto indent = lines_[line].find(found->key);
            lines_[line] = fmt::format("{}\"{}\"={}", lines_[line].substr(0, indent), found->key,
                                       value.starts_with(' ') ? value.substr(1) : value);
            changed = true;
        }
        return changed;
    }

    // The line where the statement begins that the parser did not get through: all before it
    // parses.
    std::size_t begin_of(std::size_t at) const {
        std::vector<std::size_t> starts = {0};
        for (std::size_t line = 1; line <= at; ++line) {
            if (statement_of(lines_[line])) starts.push_back(line);
        }
        const auto parses = [this](std::size_t line) { return !parse_(joined(line)); };
        const auto last = std::ranges::partition_point(starts, parses);
        return last == starts.begin() ? at : *std::prev(last);
    }

    // Adds the fault, and takes its statement out; false when that was done before.
    bool pass_over(std::size_t at, syntax_fault&& fault) {
        const auto begin = begin_of(at);
        if (std::ranges::find(out_.unread_lines, begin + 1) != out_.unread_lines.end())
            return false;
        const auto found = statement_of(lines_[begin]);
        if (begin < at && statement_of(lines_[at])) {
            fault = {.line = begin + 1,
                     .column = lines_[begin].find_first_not_of(" \t") + 1,
                     .reason = "unterminated value: a closing quote or bracket is missing"};
        } else if (const auto hint = hint_of(lines_[at], fault.reason); !hint.empty()) {
            fault.reason += fmt::format("; {}", hint);
        }
        out_.faults.push_back(std::move(fault));
        out_.unread_lines.push_back(begin + 1);
        const bool braces = base::java_trim(lines_[begin]).ends_with('{');
        auto& line = lines_[begin];
        if (found && found->is_header) {
            line = fmt::format("[unread_table_{}]", begin);
        } else if (found) {
            line = fmt::format("{} = {}", found->key, unread_value);
            if (parse_(line)) line.clear();
        } else {
            line.clear();
        }
        for (auto next = begin + 1; next < lines_.size(); ++next) {
            const bool closes = braces && base::java_trim(lines_[next]).starts_with('}');
            if (!braces && statement_of(lines_[next])) break;
            lines_[next].clear();
            if (closes) break;
        }
        return true;
    }

    const syntax_parser& parse_;
    std::vector<std::string> lines_;
    repaired_text out_;
};

}  // namespace

repaired_text repair_toml(std::string_view text, const syntax_parser& parse) {
    if (text.size() <= bytes_max) return repairer(text, parse).repair();
    repaired_text out;
    if (auto fault = parse(text)) out.faults.push_back(std::move(*fault));
    return out;
}

}  // namespace weir::config
