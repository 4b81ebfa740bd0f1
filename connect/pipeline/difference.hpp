// difference: what a reload changes. Pure. What it shows has no secrets.
#pragma once

#include <string>
#include <vector>

#include "connect/pipeline/pipeline.hpp"

namespace weir::connect::pipeline {

enum class change_kind : std::uint8_t { unchanged, added, removed, changed };

struct component_change {
    change_kind kind = change_kind::unchanged;
    component_kind of = component_kind::source;
    std::string name;
    std::vector<std::string> keys;  // changed: "rate: 1 -> 2"
    std::string former_name = {};   // if it is renamed
    // "~ sink.hook: rate: 1 -> 2; dlq: - -> bad"
    std::string text() const;
};

struct difference {
    // Those that are gone, then those of the file now, in its order.
    std::vector<component_change> components;
    // What of [node], [broker] and [kafka] is another: it needs a restart.
    std::vector<std::string> needs_restart;
    // The changed keys with users of the broker or of the HTTP port.
    std::vector<std::string> users;

    bool nothing() const;
};

difference difference_of(const pipeline& before, const pipeline& now);

// "rate: 1 -> 2" for each option that differs.
std::vector<std::string> changed_keys(const component& before, const component& now);

// A component as it was defined earlier.
struct former_component {
    component_kind kind = component_kind::source;
    std::string name;
    std::string was;
};
// The one of `now` that continues it under another name, or null.
const component* find_successor(const former_component& former, const std::vector<component>& now);
// Why `now` would lose the state that it has kept with `former_was`; empty if it would not.
std::string check_former_name(const std::string& former_was, const component& now);

// Equal on the nodes whose files define the component alike. It reveals nothing about `secrets`.
std::string checksum_of(const component& of, const std::vector<std::string>& secrets);

}  // namespace weir::connect::pipeline
