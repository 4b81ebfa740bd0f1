#include "connect/configs/value_forms.hpp"

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "config/units.hpp"
#include "connect/configs/iceberg_keys.hpp"
#include "connect/configs/object_names.hpp"
#include "connect/pipeline/connect_keys.hpp"

namespace weir::connect::configs {
namespace {

constexpr std::size_t headers_max = 100;

// The ${...} with which the text begins, or else its first character.
std::string_view first_piece(std::string_view text) {
    const auto end = text.starts_with("${") ? text.find_first_of("{}", 2) : text.npos;
    return text.substr(0, end != text.npos && text[end] == '}' ? end + 1 : 1);
}

// The file source expands wildcards, braces, %Y and yyyy-MM.
void append_to_pattern(char letter, std::string& out) {
    const bool ends_year =
        base::lower(letter) == 'y' && (out.ends_with("yyy") || out.ends_with("YYY"));
    if (ends_year || std::string_view("*?[{\\").contains(letter)) out += '\\';
    out.append(letter == '%' ? 2 : 1, letter);
}

std::string rewritten(std::string_view text, value_form form) {
    std::string out;
    while (!text.empty()) {
        auto piece = first_piece(text);
        if (piece.size() > 1 && piece.contains(':')) {
            out += piece;
        } else if (piece.size() > 1 && form == value_form::url_template) {
            out += matches_any("${topic}|${key}", piece) ? "{" : "{value.";
            out += piece.substr(2);
        } else {
            piece = piece.substr(0, 1);
            if (form == value_form::input_file) {
                append_to_pattern(piece[0], out);
            } else {
                out.append(piece == "{" || piece == "}" ? 2 : 1, piece[0]);
            }
        }
        text.remove_prefix(piece.size());
    }
    return out;
}

void set_file(const key_rule& rule, std::string_view name, table_draft& draft) {
    // Connect does not expand ~.
    std::string path = name.starts_with('~') ? "./" : "";
    if (rule.form == value_form::input_file) {
        path += rewritten(name, rule.form);
        return draft.put({rule.key, rule.option}, text_value(rule.key, path));
    }
    const auto resolved = draft.resolve(rule.key, name).value_or("");
    const bool has_date = base::glob_matches("*%[YymdjFHMS]*", resolved, base::glob_syntax::shell);
    if (has_date || resolved.contains('{')) {
        draft.error(rule.key,
                    "must not contain { or a date such as %Y; "
                    "the class weir.FileSink has placeholders");
    }
    draft.set({rule.key, rule.option}, path.append(name));
}

void set_headers(const key_rule& rule, std::string_view text, table_draft& draft) {
    const auto separator = rule.form == value_form::headers ? draft.take("header.separator") : ",";
    if (separator.size() > 10) return draft.error("header.separator", "is too long");
    const auto headers = pipeline::connect_list(text, separator.empty() ? "|" : separator);
    if (headers.size() > headers_max) return draft.error(rule.key, "has more than 100 headers");
    for (const std::string_view header : headers) {
        const auto colon = header.find(':');
        const auto name = base::java_trim(header.substr(0, colon));
        if (colon == header.npos || name.empty() || name.find_first_of("{ =") != name.npos) {
            return draft.error(rule.key,
                               "each header must be NAME:VALUE, "
                               "with references only in VALUE");
        }
        const auto value = base::java_trim(header.substr(colon + 1));
        const auto option = std::string("headers.").append(name);
        if (draft.has(option)) draft.error(rule.key, "repeats the header ", name);
        if (base::equals_ignoring_case(name, "content-type")) {
            draft.set({rule.key, "content_type"}, value);
        } else {
            draft.set({rule.key, option}, rewritten(value, value_form::no_template));
        }
    }
}

void set_duration(const key_rule& rule, std::string_view number, table_draft& draft) {
    if (!config::parse_integer(draft.resolve(rule.key, number).value_or("")))
        return draft.error(rule.key, "must be an integer");
    const auto* unit = rule.form == value_form::seconds ? "s" : "ms";
    draft.set({rule.key, rule.option}, std::string(number).append(unit));
}

bool has_shorter_rotation(const key_rule& rule, table_draft& draft) {
    const auto ms_of = [&](std::string_view key) {
        const auto text = draft.resolve(key, draft.effective(key)).value_or("");
        return config::parse_integer(text).value_or(0);
    };
    return std::ranges::any_of(
        std::array{"rotate.interval.ms", "rotate.schedule.interval.ms"},
        [&](auto key) { return ms_of(key) > 0 && ms_of(key) < ms_of(rule.key); });
}

// Java's escapes are nearly those of JSON.
std::string unescaped(std::string_view text) {
    std::string out;
    base::json::append_unescaped(out, text);
    return out;
}

void set_objects(const key_rule& rule, std::string_view bucket, table_draft& draft) {
    const auto names = rule.form == value_form::aiven_objects ? aiven_object_names(draft)
                                                              : confluent_object_names(draft);
    draft.set({rule.key, rule.option}, std::string("s3://").append(bucket) + '/' + names);
}

}  // namespace

void set_in_form(const key_rule& rule, std::string_view value, table_draft& draft) {
    switch (rule.form) {
        case value_form::trimmed:
        case value_form::verbatim:
            return draft.set({rule.key, rule.option}, value);
        case value_form::milliseconds:
        case value_form::seconds:
            return set_duration(rule, value, draft);
        case value_form::rotation:
            return has_shorter_rotation(rule, draft) ? void() : set_duration(rule, value, draft);
        case value_form::input_file:
        case value_form::output_file:
            return set_file(rule, value, draft);
        case value_form::no_template:
        case value_form::url_template:
            return draft.set({rule.key, rule.option}, rewritten(value, rule.form));
        case value_form::headers:
        case value_form::comma_headers:
            return set_headers(rule, value, draft);
        case value_form::java_text:
            return draft.set({rule.key, rule.option}, unescaped(value));
        case value_form::confluent_objects:
        case value_form::aiven_objects:
            return set_objects(rule, value, draft);
        case value_form::iceberg_table:
            return set_iceberg_table(rule, value, draft);
        case value_form::client_credential:
            return set_client_credential(rule, value, draft);
        case value_form::name_part:
            return;
    }
}

}  // namespace weir::connect::configs
