// column_rules: what happens to columns before anything else sees their values: left out, masked,
// hashed, cut; and which columns are a message's key. Pure but for OpenSSL's digests (hashing.cpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "connect/cdc/model/relation.hpp"
#include "connect/cdc/rules/name_pattern.hpp"

namespace weir::connect::cdc {

struct column_change {
    // What hides most first.
    enum class kind : std::uint8_t { none, mask, hash, truncate };
    kind is = kind::none;
    std::uint32_t characters = 0;  // mask, truncate: how many
    std::string algorithm;         // hash: "SHA-256"
    std::string salt;
    // hash.v2 hashes the text; the first version what Java's serialization makes of it.
    bool second_version = false;
    bool is_whole = false;  // hash: not cut to the column's declared length
};

struct column_rules {
    struct rule {
        name_pattern pattern;
        column_change change;
    };
    std::vector<name_pattern> included;  // empty: all
    std::vector<name_pattern> excluded;
    std::vector<rule> changes;

    bool empty() const { return included.empty() && excluded.empty() && changes.empty(); }
    // A rule applies to a column if it matches the column's name or one of its aliases.
    bool captures(const relation& table, const column& field) const;
    bool excludes(const relation& table, const column& field) const;
    // Of the rules that match the first one of the kind that hides most; null when there is none.
    const column_change* change_of(const relation& table, const column& field) const;
    // The patterns that exclude, mask, hash or truncate.
    std::vector<name_pattern> hiding() const;
};

bool matches_column(const name_pattern& pattern, const column_name& name);

// message.key.columns: "inventory.customers:pk1,pk2".
struct key_rule {
    name_pattern table;
    std::vector<std::string> columns;
    std::vector<name_pattern> patterns;  // of each column with its table, as Debezium reads them
    std::string flaw = {};  // a message, if the rule names further tables, which it ignores
};

// Why a digest cannot be made; nothing when it can.
std::optional<std::string> check_algorithm(std::string_view name);

}  // namespace weir::connect::cdc
