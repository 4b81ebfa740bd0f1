// name_pattern: names of tables and columns by pattern: globs (ours) and regular expressions
// (Debezium's, which match the whole name whatever the case). Pure.
#pragma once

#include <expected>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::cdc {

// "public.orders", "sales.*", "orders" (of public), "*"; for columns "public.users.email",
// "*.*.password". Each part is matched by itself: * and ? do not go over a dot between them.
bool glob_matches(std::string_view pattern, std::span<const std::string_view> parts);

class name_pattern {
  public:
    // With `dotted_glob`, the name of a table's schema may contain dots.
    enum class language { glob, dotted_glob, glob_ignoring_case, regular_expression };
    // The error is a sentence.
    static std::expected<name_pattern, std::string> compile(std::string_view text, language of,
                                                            std::string_view option = {});
    // parts: schema, table (and column).
    bool matches(std::span<const std::string_view> parts) const;
    const std::string& text() const;
    bool is_expression() const;
    // The option in which the user wrote it.
    const std::string& option() const;

  private:
    struct compiled;
    std::shared_ptr<const compiled> compiled_;
};

// Splits Debezium's lists: at commas; "\," is a comma.
std::vector<std::string> split_list(std::string_view text);

// Removes SQL's double quotes from a name; within quotes, two of them stand for one.
std::string without_quotes(std::string_view name);

// Which tables are captured. Without an include everything is, but for the schemas of the system.
class table_filter {
  public:
    struct entry {
        name_pattern pattern;
        bool of_schema = false;  // matched against the schema alone
        bool exclude = false;

        bool matches(std::string_view schema, std::string_view table) const;
    };
    void add(entry each) { entries_.push_back(std::move(each)); }
    bool captures(std::string_view schema, std::string_view table) const;
    // The same without the exception for Postgres's system schemas.
    bool selects(std::string_view schema, std::string_view table) const;
    // Whether all tables that there may ever be are captured.
    bool captures_all() const { return entries_.empty(); }
    const std::vector<entry>& entries() const { return entries_; }
    // The same text for the same entries.
    std::string text() const;

  private:
    std::vector<entry> entries_;
};

}  // namespace weir::connect::cdc
