// secret_variables: replaces the literal secrets in the tables of a pipeline file with references
// to environment variables, so that the file can be printed. Pure.
#pragma once

#include <set>

#include "connect/configs/translation.hpp"

namespace weir::connect::configs {

class secret_variables {
  public:
    explicit secret_variables(const plugin::catalogue& connectors) : connectors_(connectors) {}

    // `header` is that of the table, without brackets: "kafka", "sink.hook".
    void replace(const std::string& header, config::document_value& table);

    // What the user must do, one line for each secret.
    const std::vector<std::string>& notes() const { return notes_; }
    // Each variable and its secret.
    const flat_config& values() const { return values_; }

  private:
    void replace_secrets(config::document_value& value, const std::string& key);
    config::value_type type_of(const std::string& key) const;
    std::string unused_variable(const std::string& key);

    const plugin::catalogue& connectors_;
    std::vector<std::string> notes_;
    flat_config values_;
    std::set<std::string> variables_;
    // Of the current table.
    std::string header_;
    std::vector<plugin::option_row> rows_;
};

// "WEIR_SHOP_DATABASE_PASSWORD" for "shop_database.password".
std::string variable_for(std::string_view words);

}  // namespace weir::connect::configs
