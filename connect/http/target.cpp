#include "connect/http/target.hpp"

#include "base/text/percent.hpp"

namespace weir::connect::http {
namespace {

// Cuts `text` up to `mark` off its front; all of it when there is none.
std::string_view take_until(std::string_view& text, char mark) {
    const auto at = text.find(mark);
    const auto front = text.substr(0, at);
    text.remove_prefix(at == std::string_view::npos ? text.size() : at + 1);
    return front;
}

std::optional<std::string> percent_decoded(std::string_view text, base::url_part part) {
    std::string out;
    if (!base::append_percent_decoded(out, text, part)) return std::nullopt;
    return out;
}

bool parse_query(std::string_view text, text_pairs& into) {
    while (!text.empty()) {
        auto value = take_until(text, '&');
        if (value.empty()) continue;
        const auto name = take_until(value, '=');
        auto decoded_name = percent_decoded(name, base::url_part::query);
        auto decoded_value = percent_decoded(value, base::url_part::query);
        if (!decoded_name || !decoded_value || into.size() == query_pairs_max) return false;
        into.emplace_back(std::move(*decoded_name), std::move(*decoded_value));
    }
    return true;
}

bool parse_path(std::string_view text, std::vector<std::string>& into) {
    if (!text.starts_with('/')) return false;
    text.remove_prefix(1);
    while (!text.empty()) {
        auto decoded = percent_decoded(take_until(text, '/'), base::url_part::path);
        if (!decoded || into.size() == segments_max) return false;
        into.push_back(std::move(*decoded));
    }
    return true;
}

}  // namespace

std::optional<target> parse_target(std::string_view text) {
    if (text.size() > target_size_max) return std::nullopt;
    if (text.starts_with("http://")) {
        const auto slash = text.find('/', std::string_view("http://").size());
        text = slash == std::string_view::npos ? std::string_view("/") : text.substr(slash);
    }
    text = text.substr(0, text.find('#'));
    const auto path = take_until(text, '?');
    target out{.path = std::string(path), .segments = {}, .query = {}};
    if (!parse_path(path, out.segments) || !parse_query(text, out.query)) return std::nullopt;
    return out;
}

}  // namespace weir::connect::http
