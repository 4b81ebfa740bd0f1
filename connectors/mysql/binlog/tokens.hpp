// tokens: splits MySQL's SQL into words, names and symbols. It skips comments, but reads the text
// of those that the server executes. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "connectors/mysql/model/table.hpp"

namespace weir::connectors::mysql {

inline constexpr std::uint64_t no_backslash_escapes_mode = 1U << 20U;  // in sql_mode

class token_reader {
  public:
    enum class kind : std::uint8_t { end, word, quoted_name, string, symbol };
    struct token {
        kind is = kind::end;
        std::string text = {};  // without quotes
    };

    struct dialect {
        bool is_mariadb = true;     // only it executes /*M! ... */
        bool is_converted = false;  // from a character set like latin1, where U+00A0 is a blank
    };

    // `sql_mode` has the server's bits. `database` is that of names without one.
    token_reader(std::string_view text, std::uint64_t sql_mode, std::string_view database)
        : token_reader(text, sql_mode, database, dialect()) {}
    token_reader(std::string_view text, std::uint64_t sql_mode, std::string_view database,
                 dialect syntax);
    void use_database(std::string_view name) { database_ = name; }

    // Inverts NO_BACKSLASH_ESCAPES if only the other mode closes all quotes of the rest and leaves
    // no backslash outside them.
    void choose_escapes();

    bool is_mariadb() const { return syntax_.is_mariadb; }
    const token& peek() const { return next_; }
    token take();
    bool at_end() const { return next_.is == kind::end; }
    // The parentheses that are open before the next token.
    int depth() const { return depth_; }
    // Whether the text has ended within quotes.
    bool has_open_quote() const { return has_open_quote_; }

    // Whether the next token is one of these words or symbols, which have blanks between them.
    bool is(std::string_view words) const;
    bool accept(std::string_view words);
    void skip(std::string_view words);
    // A number such as +1.5e-3 is several tokens.
    void skip_number();
    // Takes tokens until such a word is next, outside further parentheses. False at the end.
    bool find(std::string_view words);
    std::optional<table_name> take_table();
    // Without the table's name, which MariaDB allows before it.
    std::string take_column();

  private:
    void skip_comments();
    token read();
    token read_quoted(char quote);

    std::string_view rest_;
    std::uint64_t sql_mode_;
    std::string_view database_;
    dialect syntax_;
    bool is_in_comment_ = false;  // inside /*! ... */, whose text the server executes
    bool has_open_quote_ = false;
    int depth_ = 0;
    token next_;
};

}  // namespace weir::connectors::mysql
