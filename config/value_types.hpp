// value_types: what the value of an option can hold, according to the option's table, and which
// parts of such a value are secret. A value that does not parse as its type is secret as a whole.
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/secrets.hpp"

namespace weir::config {

enum class value_type : std::uint8_t {
    other,  // searched only for the forms that secrets.hpp knows
    password,
    address,  // see addresses.hpp
    jaas,
    header,       // the value of one HTTP header
    header_list,  // "Accept:text/plain|Authorization:Bearer abc"
    key_file,     // a private key, a certificate of the node, or passwords
    trust_file,   // public, but it decides who is trusted
};

inline constexpr std::string_view secret_mask = "****";

// Of a setting of the broker, of Kafka's Java clients or of librdkafka, also behind a prefix such
// as "producer.override.".
value_type type_of_setting(std::string_view name);
// Of a key of [node], [broker], [kafka] or [registry], with its table: "broker.tls.key".
value_type type_of_node_key(std::string_view key);

struct typed_value {
    std::string_view key;  // that of a header ends with the header's name
    std::string_view text;
    value_type type = value_type::other;
};

// Whether the text is small enough to search for secrets. A larger one is a secret as a whole.
bool is_searchable(std::string_view text);
// Each ${PROVIDER:...} that substitute() would resolve.
std::vector<text_span> find_references(std::string_view text);

// Of a value as it is written: in order, and not adjacent. A reference is no secret, but its
// default may be one.
std::vector<text_span> literal_secrets(const typed_value& written);
// `text` with **** for each of the spans, which are in order.
std::string with_masks(std::string_view text, const std::vector<text_span>& spans);

// Of a value whose references are resolved: the texts that a message must not repeat.
std::vector<std::string> secret_texts(const typed_value& resolved);

// The error for a ${ within a secret that is neither escaped nor a reference of Weir's. The text
// of a mistyped reference is easy to guess, so it must not become a password. Quotes no secret.
std::optional<std::string> check_references(const typed_value& written);
// Whether the text is one reference, or contains something like ${NAME} or ${provider:name}.
bool has_reference(std::string_view text);
// Whether the whole text is ${...}, in the syntax of any template language.
bool is_one_reference(std::string_view text);

struct credential_files {
    std::vector<std::string> keys;
    std::vector<std::string> trusted;

    // Adds the files that a resolved value names: itself, or those in its DSN, URL or JAAS entry.
    void add(const typed_value& resolved);
    void merge(const credential_files& other);
};

}  // namespace weir::config
