// bodies: parses the JSON bodies of requests. Pure; the text comes from outside.
//
// An error is a sentence for the client. It quotes no value, because a value may be a secret.
#pragma once

#include <expected>
#include <string>
#include <string_view>

#include "connect/herder/herder.hpp"

namespace weir::connect::rest {

inline constexpr std::size_t body_depth_max = 16;
inline constexpr std::size_t config_keys_max = 1000;

template <class T>
using parsed = std::expected<T, std::string>;

// Checks that the body is a JSON object. Builds no tree, so any body takes little memory.
parsed<void> check_object(std::string_view body);

// {"KEY": VALUE, ...}. Numbers and booleans become their text. A key with null goes to
// `removed_keys`. Of a repeated key, the last value counts.
parsed<herder::put_request> parse_config(std::string_view body);

// The body of PUT or PATCH /connectors/NAME/config. As in Connect, the key `name` is added.
parsed<herder::put_request> parse_change(std::string_view body, herder::put_mode mode,
                                         const std::string& name);
// The body of POST /connectors.
parsed<herder::put_request> parse_creation(std::string_view body);

// Null if the key is missing.
const std::string* value_of(const herder::text_pairs& pairs, std::string_view key);

}  // namespace weir::connect::rest
