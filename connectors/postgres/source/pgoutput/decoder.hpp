// decoder: one message of pgoutput, decoded. Whatever the bytes are, nothing is read beyond them,
// and no more is allocated than they could hold; memory of one message is used for the next. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "connectors/postgres/database/wire.hpp"
#include "connectors/postgres/source/pgoutput/message.hpp"

namespace weir::connectors::postgres::pgoutput {

// The kind of a message, its first byte; zero of an empty one.
inline char kind_of(std::string_view bytes) {
    return bytes.empty() ? '\0' : bytes.front();
}

// Between Stream Start and Stream Stop the messages of a transaction have the id of the
// subtransaction (or of itself) behind their first byte.
bool has_part(char kind);
// That id; 0 when it is not there.
std::uint32_t part_of(std::string_view bytes);

class decoder {
  public:
    // `in_stream`: the message is between Stream Start and Stream Stop. The error is a sentence.
    std::expected<any, std::string> decode(std::string_view bytes, bool in_stream);

  private:
    std::expected<any, std::string> decode_rest(char kind, wire_reader& from);

    std::vector<cell> before_;
    std::vector<cell> after_;
    std::vector<relation_column> columns_;
    std::vector<oid> relations_;
};

}  // namespace weir::connectors::postgres::pgoutput
