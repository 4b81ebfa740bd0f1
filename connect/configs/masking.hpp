// masking: finds the literal secrets in a value as the user wrote it, masks them, and puts them
// back. A reference such as ${env:NAME} is no secret, but its default may be one. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/value_types.hpp"

namespace weir::connect::configs {

using config::find_references;
using config::secret_mask;
// Its type is `other` if no table has the key.
using written_value = config::typed_value;

// In order, and not adjacent. Where the type says nothing, the name of the key decides.
std::vector<config::text_span> secret_spans(const written_value& value);
// The error for a ${ that would become a part of a secret.
std::optional<std::string> reference_error(const written_value& value);

// Adds a value to hide, and its items, because an error about a list quotes only one of them.
void add_with_items(std::string_view value, std::vector<std::string>& into);

std::string mask_secrets(const written_value& value);

// Replaces each mask in `given` with the secret that follows the same name in `stored`, so the
// rest of a URL may change. Nothing if a mask stands for no stored secret.
std::optional<std::string> restore_secrets(const written_value& given, const written_value& stored);

}  // namespace weir::connect::configs
