#include "broker/security/core/acl_set.hpp"

#include <algorithm>

#include "broker/protocol/own_topics.hpp"

namespace weir::broker::security {

namespace {

// An ALLOW also allows describing the resource; a DENY implies nothing.
bool includes_operation(const acl_binding& rule, acl_operation wanted) {
    using enum acl_operation;
    const auto named = rule.operation;
    if (named == all || named == wanted) return true;
    if (rule.permission != acl_permission::allow) return false;
    if (wanted == describe_configs) return named == alter_configs;
    if (wanted != describe) return false;
    return named == read || named == write || named == remove || named == alter;
}

bool applies(const acl_binding& rule, const acl_request& request) {
    if (rule.host != wildcard && rule.host != request.host) return false;
    return includes_operation(rule, request.operation);
}

// Whoever wrote a rule for all topics, or for a prefix such as "_", did not mean this topic.
bool is_too_broad(const acl_binding& rule, const acl_request& request) {
    return rule.permission == acl_permission::allow && request.resource == resource_type::topic &&
           is_connector_config_topic(request.name) && !rule.name.starts_with("__weir");
}

}  // namespace

acl_set::index_key acl_set::key_of(const acl_binding& rule) {
    return {rule.resource, rule.pattern, rule.name, rule.principal};
}

bool acl_set::add(const base::uuid& id, acl_binding rule) {
    auto& stored = rules_[id];
    if (stored) return false;
    stored = std::make_shared<const acl_binding>(std::move(rule));
    index_.emplace(key_of(*stored), stored.get());
    return true;
}

bool acl_set::remove(const base::uuid& id) {
    const auto stored = rules_.find(id);
    if (stored == rules_.end()) return false;
    auto entry = index_.lower_bound(key_of(*stored->second));
    while (entry->second != stored->second.get())
        ++entry;
    index_.erase(entry);
    rules_.erase(stored);
    return true;
}

bool acl_set::contains(const acl_binding& rule) const {
    const auto key = key_of(rule);
    for (auto at = index_.lower_bound(key); at != index_.end() && at->first == key; ++at) {
        if (*at->second == rule) return true;
    }
    return false;
}

void acl_set::match_pattern(index_key key, const acl_request& request, acl_match& match) const {
    const auto first = index_.lower_bound(key);
    if (first == index_.end()) return;
    key.principal = first->first.principal;
    if (first->first != key) return;
    match.resource_has_rules = true;
    for (const auto principal : {request.principal, wildcard_principal}) {
        key.principal = principal;
        auto at = principal <= first->first.principal ? first : index_.lower_bound(key);
        for (; at != index_.end() && at->first == key; ++at) {
            const auto& rule = *at->second;
            if (!applies(rule, request)) continue;
            if (is_too_broad(rule, request)) {
                match.has_broad_allow = true;
            } else if (!match.rule || rule.permission != acl_permission::allow) {
                match.rule = &rule;
            }
        }
    }
}

// Every stored prefix of a name sorts before it, and is also a prefix of the name's predecessor in
// the index. So the search continues with the part that those two have in common.
void acl_set::match_prefixes(const acl_request& request, acl_match& match) const {
    index_key key{request.resource, pattern_type::prefixed, request.name, {}};
    while (!key.name.empty()) {
        const auto next = index_.lower_bound(key);
        if (next != index_.end() && next->first.name == key.name)
            match_pattern(key, request, match);
        if (next == index_.begin()) return;
        const auto& previous = std::prev(next)->first;
        if (previous.resource != key.resource || previous.pattern != key.pattern) return;
        key.name = {key.name.begin(), std::ranges::mismatch(key.name, previous.name).in1};
    }
}

acl_match acl_set::find(const acl_request& request) const {
    acl_match match;
    // Of several ALLOW rules the first is kept, so the most specific come first.
    match_pattern({request.resource, pattern_type::literal, request.name, {}}, request, match);
    match_prefixes(request, match);
    match_pattern({request.resource, pattern_type::literal, wildcard, {}}, request, match);
    return match;
}

bool acl_set::allows_some_name(acl_request request) const {
    for (const auto& [key, rule] : index_) {
        if (key.resource != request.resource || rule->permission != acl_permission::allow) continue;
        if (key.principal != request.principal && key.principal != wildcard_principal) continue;
        if (!applies(*rule, request)) continue;
        // A prefix is tried with a longer name, which a literal DENY of the prefix does not cover.
        auto name = rule->name;
        if (key.pattern == pattern_type::prefixed) name += '\0';
        request.name = name;
        const auto* deciding = find(request).rule;
        if (deciding && deciding->permission == acl_permission::allow) return true;
    }
    return false;
}

}  // namespace weir::broker::security
