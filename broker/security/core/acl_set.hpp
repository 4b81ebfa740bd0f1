// acl_set: the cluster's ACLs by id, with an index by resource and principal. Pure.
// A copy shares the rules, which never change, so the pointers in its index stay valid.
#pragma once

#include <map>
#include <memory>

#include "base/uuid.hpp"
#include "broker/security/core/acl.hpp"

namespace weir::broker::security {

struct acl_request {
    std::string_view principal;
    std::string_view host;
    acl_operation operation = acl_operation::unknown;
    resource_type resource = resource_type::unknown;
    std::string_view name;

    bool operator==(const acl_request&) const = default;
};

struct acl_match {
    const acl_binding* rule = nullptr;  // a DENY that applies, or else an ALLOW that applies
    bool resource_has_rules = false;    // for any principal
    // An ALLOW would apply, but is too broad for a topic with the secrets of connectors.
    bool has_broad_allow = false;
};

class acl_set {
  public:
    using rules_by_id = std::map<base::uuid, std::shared_ptr<const acl_binding>>;

    // False if the id is taken.
    bool add(const base::uuid& id, acl_binding rule);
    // False if the id is unknown.
    bool remove(const base::uuid& id);
    bool contains(const acl_binding& rule) const;
    const rules_by_id& by_id() const { return rules_; }
    std::size_t size() const { return rules_.size(); }
    bool empty() const { return rules_.empty(); }

    // Visits only the rules of this resource and principal.
    acl_match find(const acl_request& request) const;
    // Whether the rules allow the operation on at least one name. Ignores the request's name.
    bool allows_some_name(acl_request request) const;

  private:
    struct index_key {
        resource_type resource;
        pattern_type pattern;
        std::string_view name;
        std::string_view principal;
        auto operator<=>(const index_key&) const = default;
    };
    static index_key key_of(const acl_binding& rule);
    void match_pattern(index_key key, const acl_request& request, acl_match& match) const;
    void match_prefixes(const acl_request& request, acl_match& match) const;

    rules_by_id rules_;
    std::multimap<index_key, const acl_binding*> index_;
};

}  // namespace weir::broker::security
