#include "config/jaas.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"

namespace weir::config {
namespace {

constexpr std::size_t jaas_size_max = 1UL << 20;

// Reads the tokens of Java's StreamTokenizer. A method that returns false has consumed no token.
class jaas_scanner {
  public:
    explicit jaas_scanner(std::string_view text) : text_(text), rest_(text) { skip_space(); }

    bool is_done() const { return rest_.empty(); }

    bool take(char symbol) {
        if (!rest_.starts_with(symbol)) return false;
        rest_.remove_prefix(1);
        skip_space();
        return true;
    }

    // A word, or a string in single or double quotes.
    bool take_text(std::string& into) {
        into.clear();
        if (rest_.starts_with('"') || rest_.starts_with('\'')) return take_quoted(into);
        while (!rest_.empty() && is_in_word(rest_.front()))
            into += next();
        skip_space();
        return !into.empty();
    }

    // The value of the option `name`.
    bool take_value(const std::string& name, std::string& into) {
        const bool is_quoted = rest_.starts_with('"') || rest_.starts_with('\'');
        const auto begin = position() + (is_quoted ? 1 : 0);
        if (!take_text(into)) return false;
        values_.all.push_back(
            {name, into, begin, is_quoted ? closing_quote_ - begin : into.size()});
        return true;
    }

    jaas_values release_values() { return std::move(values_); }

    std::unexpected<std::string> expected(std::string_view what) const {
        const auto line = std::ranges::count(text_.substr(0, position()), '\n');
        return std::unexpected(
            fmt::format("line {} of the JAAS text: expected {}", line + 1, what));
    }

  private:
    static bool is_in_word(char letter) {
        return base::is_alphanumeric(letter) || static_cast<unsigned char>(letter) >= 0x80 ||
               std::string_view("._-$*@").contains(letter);
    }

    std::size_t position() const { return text_.size() - rest_.size(); }

    char next() {
        const char letter = rest_.front();
        rest_.remove_prefix(1);
        return letter;
    }

    void skip_space() {
        while (!rest_.empty()) {
            if (static_cast<unsigned char>(rest_.front()) <= ' ') {
                rest_.remove_prefix(1);
            } else if (rest_.starts_with("//")) {
                values_.has_comment = true;
                rest_.remove_prefix(std::min(rest_.find_first_of("\r\n"), rest_.size()));
            } else if (rest_.starts_with("/*")) {
                values_.has_comment = true;
                rest_.remove_prefix(std::min(rest_.find("*/", 2), rest_.size() - 2) + 2);
            } else {
                return;
            }
        }
    }

    bool is_at_octal() const { return !rest_.empty() && rest_[0] >= '0' && rest_[0] <= '7'; }

    void take_escape(std::string& into) {
        if (!is_at_octal()) {
            const char letter = next();
            const auto index = std::string_view("abfnrtv").find(letter);
            into += index == std::string_view::npos ? letter : "\a\b\f\n\r\t\v"[index];
            return;
        }
        std::uint32_t point = 0;
        for (int digits = rest_[0] <= '3' ? 3 : 2; digits > 0 && is_at_octal(); --digits)
            point = point * 8 + static_cast<std::uint32_t>(next() - '0');
        base::append_utf8(into, point);
    }

    bool take_quoted(std::string& into) {
        const auto start = rest_;
        const char quote = next();
        while (!rest_.empty() && rest_.front() != '\n') {
            closing_quote_ = position();
            if (take(quote)) return true;
            const char letter = next();
            if (letter == '\\' && !rest_.empty()) {
                take_escape(into);
            } else {
                into += letter;
            }
        }
        rest_ = start;
        return false;
    }

    std::string_view text_;
    std::string_view rest_;
    std::size_t closing_quote_ = 0;  // of the last string
    jaas_values values_;
};

std::expected<jaas_entry, std::string> parse_jaas_entry(jaas_scanner& from) {
    jaas_entry entry;
    if (!from.take_text(entry.module)) return from.expected("the class of a login module");
    std::string word;
    from.take_text(word);
    word = base::lower(word);
    if (word != "required" && word != "requisite" && word != "sufficient" && word != "optional")
        return from.expected("'required' after the login module");
    while (!from.take(';')) {
        if (!from.take_text(word)) return from.expected("name=\"value\" or the closing ';'");
        if (!from.take('=')) return from.expected("'=' after the name of an option");
        if (!from.take_value(word, entry.options[word])) return from.expected("a value in quotes");
    }
    return entry;
}

std::expected<std::vector<jaas_entry>, std::string> parse_jaas_sections(jaas_scanner& from) {
    constexpr std::size_t section_size_max = 255;  // each entry has a copy
    std::vector<jaas_entry> entries;
    for (std::string section; !from.is_done();) {
        if (!from.take_text(section) || section.size() > section_size_max || !from.take('{'))
            return from.expected("a section, such as KafkaServer {");
        while (!from.take('}')) {
            auto entry = parse_jaas_entry(from);
            if (!entry) return std::unexpected(entry.error());
            entry->section = section;
            entries.push_back(std::move(*entry));
        }
        if (!from.take(';')) return from.expected("';' after '}'");
    }
    return entries;
}

}  // namespace

std::string jaas_entry::option(const std::string& name) const {
    const auto found = options.find(name);
    return found == options.end() ? std::string() : found->second;
}

std::expected<jaas_entry, std::string> parse_jaas(std::string_view text) {
    jaas_scanner from(text);
    if (text.size() > jaas_size_max) return from.expected("at most 1 MiB of text");
    auto entry = parse_jaas_entry(from);
    if (entry && !from.is_done()) return from.expected("one login module, and nothing after ';'");
    return entry;
}

std::expected<std::vector<jaas_entry>, std::string> parse_jaas_file(std::string_view text) {
    if (text.starts_with(base::byte_order_mark)) text.remove_prefix(base::byte_order_mark.size());
    jaas_scanner from(text);
    if (text.size() > jaas_size_max) return from.expected("at most 1 MiB of text");
    return parse_jaas_sections(from);
}

std::optional<jaas_values> find_jaas_values(std::string_view text) {
    if (text.size() > jaas_size_max) return std::nullopt;
    if (jaas_scanner file(text); parse_jaas_sections(file)) return file.release_values();
    const auto closed = std::string(text) + "\n;";
    jaas_scanner line(closed);
    if (!parse_jaas_entry(line)) return std::nullopt;
    line.take(';');
    return line.is_done() ? std::optional(line.release_values()) : std::nullopt;
}

std::string expand_jaas_properties(
    std::string_view file,
    const std::function<std::optional<std::string>(std::string_view)>& property) {
    if (file.starts_with(base::byte_order_mark)) file.remove_prefix(base::byte_order_mark.size());
    std::string out;
    std::size_t done = 0;
    auto values = find_jaas_values(file).value_or(jaas_values());
    for (auto& [name, value, begin, size] : values.all) {
        if (!value.contains("${")) continue;
        for (auto at = value.find("${"); at != value.npos; at = value.find("${", at)) {
            const auto end = value.find('}', at);
            if (end == value.npos) break;
            const auto key = value.substr(at + 2, end - at - 2);
            const auto found = key == "/" ? std::optional(key) : property(key);
            if (found) value.replace(at, end + 1 - at, *found);
            at = found ? at + found->size() : end;
        }
        // Only a string in quotes can contain a brace.
        out.append(file.substr(done, begin - 1 - done)).append(jaas_quoted(value));
        done = begin + size + 1;
    }
    return out.append(file.substr(done));
}

std::string jaas_quoted(std::string_view value) {
    std::string out = "\"";
    for (const char each : value) {
        if (each == '"' || each == '\\' || each == '\n') out += '\\';
        out += each == '\n' ? 'n' : each;
    }
    return out + '"';
}

}  // namespace weir::config
