// http_port: how a verb finds the HTTP port of a running node, and logs in.
#pragma once

#include "cli/client/option_table.hpp"
#include "connect/http/client/get.hpp"

namespace weir::cli {

inline constexpr const char* default_http_address = "127.0.0.1:8083";

class http_port {
  public:
    // Rows for the verb's table, in this order.
    verb_option address_option();
    verb_option file_option();
    verb_option user_option();
    verb_option ca_option();

    // As if --file had been given, but an address from --http wins. Call it before prepare().
    void use_file(std::string path, const arguments& given);
    // Call it after parsing. Returns false after printing a usage error.
    bool prepare();
    // Sends `json` with POST unless it is empty. A refusal by the port is an error.
    std::expected<connect::http::client::got, std::string> call(
        std::string path, std::string json = {},
        std::chrono::seconds timeout = std::chrono::seconds(5)) const;
    const std::string& address() const { return options_.address; }
    const std::string& file() const { return file_; }

  private:
    bool read_file();

    connect::http::client::get_options options_ = {.address = default_http_address};
    std::string file_;
    bool keeps_address_ = false;
    std::string user_;
    std::string password_;
};

// "/connectors/NAME"
std::string connector_path(std::string_view name);

}  // namespace weir::cli
