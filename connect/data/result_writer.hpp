// result_writer: serializes the typed keys and values of a transform. The worker implements it with
// the component's converters. One thread at a time.
#pragma once

#include "connect/data/stream_transform.hpp"
#include "connect/data/value.hpp"

namespace weir::connect::data {

class result_writer {
  public:
    virtual ~result_writer() = default;
    // `typed` is not null, and its schema lives as long as the transform. The bytes view `memory`.
    virtual std::expected<std::string_view, stream_error> write(std::string_view topic, bool is_key,
                                                                const value& typed,
                                                                arena& memory) = 0;
};

}  // namespace weir::connect::data
