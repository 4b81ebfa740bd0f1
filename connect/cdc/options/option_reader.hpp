// option_reader: reads the options that all sources of change events have. A source derives its
// own reader from it. Pure.
#pragma once

#include <array>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "connect/cdc/events/event_options.hpp"
#include "connect/sdk/settings.hpp"

namespace weir::connect::cdc {

enum class gap_action : std::uint8_t { refuse, resnapshot, accept };

// Receives each error: the option and the reason.
using settings_problem = std::function<void(std::string_view, const std::string&)>;

template <class Value, std::size_t size>
Value word_of(const std::string& word,
              const std::array<std::pair<std::string_view, Value>, size>& all, Value initial) {
    for (const auto& [name, value] : all) {
        if (name == word) return value;
    }
    return initial;
}

class option_reader {
  public:
    option_reader(const sdk::settings& from, const settings_problem& problem)
        : from_(from), problem_(problem) {}

  protected:
    using language = name_pattern::language;
    struct list_kind {
        bool of_schema = false;
        bool exclude = false;
    };

    void wrong(std::string_view option, const std::string& reason) const {
        problem_(option, reason);
    }
    // Reports an option that is set under both of its names, unless ours has its default.
    bool both(std::string_view ours, std::string_view theirs, bool ours_is_default) const;
    std::optional<name_pattern> pattern(std::string_view option, std::string_view text,
                                        language of) const;
    // Debezium's lists are one text with commas; a list of texts works too.
    std::vector<std::string> expressions(std::string_view option) const;
    void add_tables(std::string_view option, list_kind kind, table_filter& into) const;

    // The option `tables`.
    void read_table_globs(table_filter& into, language of = language::glob) const;
    // table.include.list and table.exclude.list.
    void read_table_lists(table_filter& into) const;
    gap_action read_gap_action() const;
    // Names, operations and the converter. The format becomes debezium or flat.
    void read_events(event_options& to) const;
    void read_value_modes(value_options& to) const;
    // Also reads message.key.columns. Returns columns.distinct_keys, if it is set.
    std::optional<bool> read_column_rules(event_options& to) const;

    const sdk::settings& from_;
    const settings_problem& problem_;
    // For globs that name a table without its schema; empty: public.
    std::string default_schema_;
    language column_globs_ = language::glob;
    // A rule that hides TABLE.COLUMN applies in all schemas, not only in the default one.
    bool hides_in_all_schemas_ = false;

  private:
    std::string qualified(std::string_view glob, std::ptrdiff_t dots_without_schema) const;
    std::string column_glob(std::string_view option, std::string_view glob) const;
    void add_columns(std::string_view option, language of, std::vector<name_pattern>& into) const;
    void add_change(std::string_view option, const name_pattern& of, column_change change,
                    column_rules& to) const;
    void read_named_rules(column_rules& to) const;
    void read_keys(std::vector<key_rule>& to) const;
};

}  // namespace weir::connect::cdc
