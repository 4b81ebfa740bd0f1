// codec: converts between values and Avro's binary encoding (FORMAT.md). Pure.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "connect/avro/program.hpp"

namespace weir::connect::avro {

// Contains none of the record's data.
struct codec_error {
    std::string_view reason;
    std::string_view field;  // the innermost one; empty at the root
};

std::string error_text(const codec_error& error);

// The value must use all of `bytes`. It views them, `memory` and the program's schemas. Time and
// memory are linear in the size of the bytes and of the program. Invalid UTF-8 becomes U+FFFD.
std::expected<data::value, codec_error> decode(const program& code, std::string_view bytes,
                                               data::arena& memory);

// The result views `buffer`, which is overwritten and can be reused. Enums and fixed types are
// rejected, because from_connect() never produces them.
std::expected<std::string_view, codec_error> encode(const program& code, const data::value& value,
                                                    std::string& buffer);

}  // namespace weir::connect::avro
