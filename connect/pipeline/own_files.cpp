// Lists patterns of the files that Weir writes, so that sources do not read its own output.
#include <algorithm>

#include "connect/pipeline/reader.hpp"
#include "connect/plugin/option_row.hpp"

namespace weir::connect::pipeline {
namespace {

std::vector<plugin::option_row> rows_of(const component& of, const plugin::catalogue& all) {
    if (of.kind == component_kind::transform) return {};
    const auto kind = of.kind == component_kind::source ? plugin::connector_kind::source
                                                        : plugin::connector_kind::sink;
    const auto* found = all.find(kind, of.type);
    return found == nullptr ? std::vector<plugin::option_row>{} : plugin::rows_of(*found->table);
}

// "[0-9]*" is a number of any length: one for each part of a date.
std::string numbers_of(std::string_view placeholder) {
    constexpr std::string_view number = "[0-9]*";
    const auto colon = placeholder.find(':');
    if (!placeholder.starts_with("ts:")) return std::string(number);
    std::string out;
    const auto format = placeholder.substr(colon + 1);
    for (std::size_t at = 0; at < format.size(); ++at) {
        if (format[at] != '%' || at + 1 == format.size()) {
            out += format[at];
        } else if (format[++at] == 'F') {
            out += "[0-9]*-[0-9]*-[0-9]*";
        } else if (!out.ends_with(number)) {
            out += number;
        }
    }
    return out;
}

// What the placeholders of a path become, with this for {topic}.
std::string pattern_of(std::string_view path, std::string_view topic) {
    std::string out;
    while (!path.empty()) {
        // Dates may stand without braces: %Y-%m-%d.
        const auto begin = path.find_first_of("{%");
        if (begin == path.npos) break;
        out += path.substr(0, begin);
        path.remove_prefix(begin);
        const auto end = path.find('}');
        if (path.starts_with('%') && path.size() > 1) {
            const bool braces = path[1] == '{' && end != path.npos;
            out += braces ? "*" : numbers_of(std::string("ts:").append(path.substr(0, 2)));
            path.remove_prefix(braces ? end + 1 : 2);
            continue;
        }
        if (end == path.npos) break;
        auto name = path.substr(1, end - 1);
        const bool doubled = name.starts_with('{');
        name.remove_prefix(doubled ? std::min(name.find_first_not_of("{ "), name.size()) : 0);
        const bool digits =
            name.starts_with("partition") || name.starts_with("offset") || name.starts_with("ts:%");
        if (!out.empty() && out.back() == '$') out.pop_back();
        out += name.starts_with("topic") ? topic : digits ? numbers_of(name) : "*";
        path.remove_prefix(std::min(end + (doubled ? 2 : 1), path.size()));
    }
    return out.append(path);
}

void add_outputs(const component& of, const reading_options& options,
                 std::vector<std::string>& into) {
    for (const auto& row : rows_of(of, options.connectors)) {
        const auto& settings = of.settings.all();
        const auto found = std::ranges::find(settings, row.name, &plugin::component_setting::name);
        if (!row.writes_files || found == settings.end()) continue;
        const auto topics = of.from.empty() ? std::vector{of.topic} : of.from;
        for (const auto& topic : topics) {
            auto made = pattern_of(found->text, topic);
            if (made.starts_with("~/") && !options.home.empty()) made.replace(0, 1, options.home);
            if (std::ranges::find(into, made) == into.end()) into.push_back(std::move(made));
        }
    }
}

}  // namespace

void set_own_files(const reading_options& options, pipeline& of) {
    auto own = options.own_files;
    own.push_back(of.data_dir + "/**");
    for (const auto& each : of.components)
        add_outputs(each, options, own);
    for (auto& each : of.components) {
        if (std::ranges::any_of(rows_of(each, options.connectors),
                                &plugin::option_row::reads_files))
            each.settings.set_own_files(own);
    }
}

}  // namespace weir::connect::pipeline
