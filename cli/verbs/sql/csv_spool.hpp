// csv_spool: holds rows of CSV in a temporary file until their columns are known.
#pragma once

#include <cstdio>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace weir::cli::verbs {

class csv_spool {
  public:
    std::expected<void, std::string> add(std::string_view rows);
    // Passes the rows to `write`, each filled up with empty cells to `columns` cells.
    std::expected<void, std::string> replay(std::size_t columns,
                                            const std::function<void(std::string_view)>& write);

  private:
    std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_{nullptr, std::fclose};
};

}  // namespace weir::cli::verbs
