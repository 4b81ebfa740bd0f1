#include "cli/client/option_table.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <concepts>

#include "base/text/ascii.hpp"
#include "cli/help.hpp"

namespace weir::cli {
namespace {

template <class Target>
CLI::Option* add_target(CLI::App& command, const verb_option& row, Target& target) {
    const std::string names(row.names);
    const std::string text(row.text);
    if constexpr (std::same_as<Target, bool>) {
        return command.add_flag(names, target, text);
    } else {
        auto* option = command.add_option(names, target, text)
                           ->type_name(std::string(row.value))
                           ->default_str(std::string(row.default_text));
        if (std::assignable_from<Target&, int> && !std::same_as<Target, std::string>)
            option->check(CLI::NonNegativeNumber);
        return option;
    }
}

void add_option(CLI::App& command, const verb_option& row) {
    auto* option =
        std::visit([&](auto* target) { return add_target(command, row, *target); }, row.target);
    if (option->get_positional() && row.default_text.empty()) option->required();
    if (!row.value.empty() && base::is_lower(row.value.front()))
        option->check(CLI::IsMember(CLI::detail::split(std::string(row.value), '|')));
    for (const auto other : row.excludes) {
        if (!other.empty()) option->excludes(command.get_option(std::string(other)));
    }
}

help_row row_of(const CLI::Option& option) {
    // CLI11 appends the names of validators: "N:NONNEGATIVE".
    auto value = option.get_type_name();
    value = value.substr(0, value.find(':'));
    std::string term;
    for (const auto& name : option.get_snames())
        term += fmt::format("{}-{}", term.empty() ? "" : ", ", name);
    for (const auto& name : option.get_lnames())
        term += fmt::format("{}--{}", term.empty() ? "" : ", ", name);
    auto text = option.get_description();
    if (option.get_expected_min() == 0) return {term, text};
    if (!option.get_default_str().empty())
        text += fmt::format(" (default: {})", option.get_default_str());
    return {term.empty() ? value : term + " " + value, text};
}

help_page page_of(const CLI::App& command) {
    help_page page{.usage = command.get_name() + " [OPTIONS]", .text = command.get_description()};
    for (const auto* option : command.get_options()) {
        if (option == command.get_help_ptr()) continue;
        auto row = row_of(*option);
        if (option->get_positional()) {
            page.usage += option->get_required() ? " " + row.term : " [" + row.term + "]";
            page.arguments.push_back(std::move(row));
        } else {
            page.options.push_back(std::move(row));
        }
    }
    return page;
}

}  // namespace

std::optional<int> parse_options(const arguments& given, verb_title title,
                                 std::initializer_list<verb_option> options) {
    CLI::App command{std::string(title.text), std::string(title.name)};
    for (const auto& row : options)
        add_option(command, row);
    try {
        command.parse(arguments(given.rbegin(), given.rend()));
        return std::nullopt;
    } catch (const CLI::CallForHelp&) {
        fmt::print("{}", help_text(page_of(command)));
        return exit_ok;
    } catch (const CLI::ParseError& error) {
        return command.exit(error) == 0 ? exit_ok : exit_usage;
    }
}

}  // namespace weir::cli
