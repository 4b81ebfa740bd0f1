// plain_json: reads the JSON that most records have in one pass, without an index. It remembers the
// keys of recent objects, because the next one usually has the same. Pure; one thread at a time.
//
// It returns the same value as json_reader's general path, or nothing. It leaves these to that
// path: errors, repeated or escaped keys, and documents that are deep or have very many items.
#pragma once

#include "connect/converters/json_reader.hpp"

namespace weir::connect::converters {

struct object_layouts;

class plain_json_reader {
  public:
    plain_json_reader();
    ~plain_json_reader();

    // Reads an object or array without white space around it. After false, `out` is unspecified.
    bool read(std::string_view text, json_numbers numbers, data::arena& memory, data::value& out);

  private:
    std::unique_ptr<object_layouts> layouts_;  // null before the first document
};

}  // namespace weir::connect::converters
