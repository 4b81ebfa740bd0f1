// secrets: recognizes secrets by their names and forms, in the text of any option. It adds to what
// value_types.hpp hides because of an option's type. Pure. The rules:
//
// - the password of a URL and of a DSN, and what stands behind token=, secret= and the like;
// - all of an option, header or setting whose name says that it is a secret;
// - what comes out of ${...} when the name of the variable or file says so, or when it looks like a
//   token; the rest of what comes out of ${...} is shown: hosts, topics, directories.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace weir::config {

// "auth.password", "X-Api-Key", "sasl.jaas.config"; but not "token_url".
bool names_secret(std::string_view name);
// Header names are short, so "X-Key" and "X-Auth" count too.
bool names_secret_header(std::string_view name);

struct text_span {
    std::size_t begin = 0;
    std::size_t size = 0;
};
// Where a URL, a DSN, a JAAS entry or JSON has passwords and tokens. The spans may overlap.
std::vector<text_span> secrets_within(std::string_view text);
// The words of a text that look like tokens, except those of a URL's host.
std::vector<std::string_view> tokens_in(std::string_view text);

// A part of a text that came out of ${from}, as "env:PASSWORD".
struct resolved_part {
    std::size_t begin = 0;
    std::size_t size = 0;
    std::string from;
};

// Of the text of `option`, whose name has neither its table's nor its component's in it.
std::vector<std::string> secrets_of(std::string_view text, std::string_view option,
                                    std::span<const resolved_part> parts);

// What to do when the password of a URL has a character that ends it, as postgresql://me:pa/ss@host
// does: such a URL names another host. Nothing when it is right, or no URL.
std::optional<std::string> unencoded_password(std::string_view text);

}  // namespace weir::config
