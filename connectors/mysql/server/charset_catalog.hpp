// charset_catalog: the server's character sets, each read once. Blocks.
#pragma once

#include <map>
#include <memory>

#include "connectors/mysql/server/session.hpp"
#include "connectors/mysql/values/charset.hpp"

namespace weir::connectors::mysql {

class charset_catalog {
  public:
    // The results live as long as the catalog.
    result<const charset*> by_collation(session& server, std::uint32_t collation);
    result<const charset*> by_name(session& server, const std::string& name);
    // Converts the text of a logged statement. The collation 0 stands for UTF-8.
    result<std::string> to_utf8(session& server, std::string text, std::uint32_t collation);

  private:
    std::map<std::uint32_t, const charset*> collations_;
    std::map<std::string, std::unique_ptr<charset>> charsets_;
};

}  // namespace weir::connectors::mysql
