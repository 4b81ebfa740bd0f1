// Lists patterns of the files that Weir writes, so that sources do not read its own output.
#include <algorithm>

#include "base/text/lists.hpp"
#include "connect/pipeline/reader.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/plugin/option_row.hpp"

namespace weir::connect::pipeline {
namespace {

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

// With * for each set, date and list of alternatives, so it matches at least the same files.
std::string widened(std::string_view path) {
    std::string out;
    for (std::size_t at = 0; at < path.size(); ++at) {
        const char letter = path[at];
        if (letter == '\\' && at + 1 < path.size()) {
            out += path[++at];
        } else if (letter == '[' || letter == '{' || letter == '%') {
            const auto end = letter == '%' ? at + 1 : path.find(letter == '[' ? ']' : '}', at);
            if (end == path.npos || path.substr(at + 1, end - at).find_first_of("/{") != path.npos)
                return out + "*/**";
            if (!out.ends_with('*')) out += '*';
            at = path.substr(end).starts_with("]*") ? end + 1 : end;
        } else {
            out += letter;
        }
    }
    return out;
}

}  // namespace

void list_files(const reading_options& options, component& of) {
    add_outputs(of, options, of.output_files);
    for (const auto& row : rows_of(of, options.connectors)) {
        const auto* setting = row.reads_files ? of.settings.find(row.name) : nullptr;
        if (setting == nullptr) continue;
        for (auto each : setting->items.empty() ? std::vector{setting->text} : setting->items) {
            if (each.starts_with("~/") && !options.home.empty()) each.replace(0, 1, options.home);
            of.input_files.push_back(widened(each));
        }
    }
    if (options.real_path == nullptr) return;
    for (auto* patterns : {&of.input_files, &of.output_files}) {
        for (auto& each : *patterns)
            each = options.real_path(each);
    }
}

bool files_meet(std::string_view input, std::string_view output) {
    const auto fixed = std::min(input.find_first_of("*?"), output.find_first_of("*?["));
    if (input.substr(0, fixed) != output.substr(0, fixed)) return false;
    const auto wide = widened(output);
    const auto read = base::split(input, '/');
    const auto written = base::split(wide, '/');
    for (std::size_t index = 0; index < read.size() && index < written.size(); ++index) {
        if (read[index] == "**") return patterns_meet(read.back(), written.back());
        if (!patterns_meet(read[index], written[index])) return false;
    }
    return read.size() == written.size();
}

// The * stands for the names of rotated files.
bool may_read_files(const component& reader, std::string_view output) {
    return std::ranges::any_of(reader.input_files, [&](const std::string& input) {
        return files_meet(input.ends_with('*') ? input : input + '*', output);
    });
}

void skip_files_of(const component& writer, component& reader) {
    for (const auto& output : writer.output_files) {
        const bool is_known = std::ranges::count(reader.settings.own_files(), output) > 0;
        if (!is_known && may_read_files(reader, output)) reader.settings.add_own_file(output);
    }
}

void set_own_files(const reading_options& options, pipeline& of) {
    std::vector<std::string> outputs;
    for (const auto& each : of.components) {
        if (outputs.size() <= shared_outputs_max) add_outputs(each, options, outputs);
    }
    const bool is_shared = outputs.size() <= shared_outputs_max;
    auto own = options.own_files;
    own.push_back(of.data_dir + "/**");
    if (is_shared) own.insert(own.end(), outputs.begin(), outputs.end());
    for (auto& each : of.components) {
        if (std::ranges::none_of(rows_of(each, options.connectors),
                                 &plugin::option_row::reads_files))
            continue;
        each.settings.set_own_files(own);
        for (const auto& writer : of.components)
            skip_files_of(writer, each);
    }
}

}  // namespace weir::connect::pipeline
