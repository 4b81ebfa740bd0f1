#include "connect/configs/migration/section.hpp"

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/utf8.hpp"
#include "config/toml_text.hpp"
#include "connect/configs/table_draft.hpp"

namespace weir::connect::migration {
namespace {

constexpr std::string_view disabled_mark = "#> ";

std::string line_of(const config::problem& comment, std::string_view header) {
    auto out = comment.place;
    for (const std::string_view each : {header, {comment.key}, {comment.reason}}) {
        if (!each.empty()) out.append(": ").append(each);
    }
    return comment_line(out);
}

class section_printer {
  public:
    explicit section_printer(const section& of)
        : of_(of), printed_(of.comments.size() + of.translated.table.entries.size(), ' ') {}

    std::string print() {
        add_lines("[" + of_.header + "]");
        add_key("");
        add_key(configs::class_key);
        for (const auto& each : of_.given)
            add_key(each.first);
        add_key(std::nullopt);
        return std::move(out_);
    }

  private:
    void add_lines(std::string_view text) {
        for (const auto line : base::split(base::trim(text, "\n"), '\n'))
            out_.append(of_.is_disabled ? disabled_mark : "").append(line) += '\n';
    }

    // Without a key, adds all that is left: the defaults of the class.
    void add_key(std::optional<std::string_view> key) {
        auto next = printed_.begin();
        const auto is_due = [&](std::string_view place) {
            auto& mark = *next++;
            return key.value_or(place) == place && std::exchange(mark, 'x') != 'x';
        };
        for (const auto& each : of_.comments) {
            if (is_due(each.key)) out_ += line_of(each, "");
        }
        for (const auto& each : of_.translated.table.entries) {
            if (!is_due(each.place)) continue;
            config::document_value alone;
            alone.entries.push_back(each);
            add_lines(config::toml_lines(alone));
        }
    }

    const section& of_;
    std::string printed_;  // a mark for each comment and each option
    std::string out_ = "\n";
};

}  // namespace

std::string_view section::value(std::string_view key) const {
    return configs::trimmed_value(given, key);
}

void section::give_default(std::string_view key, std::string_view text) {
    if (!value(key).empty()) return;
    for (auto& each : given) {
        if (each.first == key) return void(each.second = text);
    }
    given.emplace_back(key, text);
}

void section::set(std::string_view option, std::string_view text) {
    if (config::find_entry(translated.table, option) != nullptr) return;
    auto& entry = translated.table.entries.emplace_back();
    entry.key = entry.place = option;
    entry.value = configs::text_value(option, text);
}

void section::comment(std::string_view label, std::string_view key, std::string_view text) {
    for (const auto& each : comments) {
        const bool has_failed = each.place == error_label && !key.empty();
        if (each.key == key && (has_failed || each.reason == text)) return;
    }
    auto& added = comments.emplace_back();
    added.place = label;
    added.key = key;
    added.reason = text;
    if (label == error_label) is_disabled = true;
}

std::string section::text() const {
    return section_printer(*this).print();
}

std::string section::report() const {
    std::string out;
    for (const auto& each : comments) {
        if (each.place != dropped_label) out += line_of(each, header).substr(2);
    }
    return out;
}

std::string comment_line(std::string_view text) {
    auto out = "# " + base::to_valid_utf8(text);
    for (auto& each : out) {
        if (base::is_control(each)) each = ' ';
    }
    return out + '\n';
}

}  // namespace weir::connect::migration
