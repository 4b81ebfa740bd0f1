// masking: finds the literal secrets in a value as the user wrote it, masks them, and puts them
// back. A reference such as ${env:NAME} is no secret, but its default may be one. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/secrets.hpp"

namespace weir::connect::configs {

inline constexpr std::string_view secret_mask = "****";

struct written_value {
    std::string_view key;
    std::string_view text;
    bool has_secret_type = false;
};

// Whether the text is small enough to search for secrets. A larger one is a secret as a whole.
bool is_searchable(std::string_view text);

// Each ${PROVIDER:...} that config::substitute() would resolve.
std::vector<config::text_span> find_references(std::string_view text);

// In order, and not adjacent.
std::vector<config::text_span> literal_secrets(const written_value& value);

// Adds a value to hide, and its items, because an error about a list quotes only one of them.
void add_with_items(std::string_view value, std::vector<std::string>& into);

std::string mask_secrets(const written_value& value);

// Replaces each mask in `given` with the secret that follows the same name in `stored`, so the
// rest of a URL may change. Nothing if a mask stands for no stored secret.
std::optional<std::string> restore_secrets(const written_value& given, const written_value& stored);

}  // namespace weir::connect::configs
