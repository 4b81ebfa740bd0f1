// topic_rights: what one user of the HTTP port may do with topics and groups. The console's jobs
// connect with the worker's login, so they apply the user's ACLs themselves. Pure.
#pragma once

#include <expected>
#include <memory>
#include <string>
#include <string_view>

#include "broker/security/core/authorizer.hpp"

namespace weir::cli {

// Cheap to copy.
class topic_rights {
  public:
    struct user {
        std::string_view name;  // empty: not logged in
        std::string_view address;
    };

    // Allows everything. On the command line, the broker checks the user's own login.
    topic_rights() = default;
    // For a cluster without an authorizer. Only Weir's internal topics are protected.
    static topic_rights without_acls();
    static topic_rights from_acls(const broker::security::authorizer& authorizer,
                                  std::shared_ptr<const broker::security::acl_set> acls, user who);
    // Denies everything, because the ACLs cannot be read.
    static topic_rights unknown(std::string_view problem);

    // For a job. Text that from_text() cannot parse denies everything.
    std::string to_text() const;
    static topic_rights from_text(std::string_view text);

    bool may_describe(std::string_view topic) const;
    bool may_describe_configs(std::string_view topic) const;
    bool may_describe_group(std::string_view group) const;
    // The error is a sentence. It does not reveal whether the topic exists.
    std::expected<void, std::string> may_read(std::string_view topic) const;
    std::expected<void, std::string> may_write(std::string_view topic) const;

    // "User:NAME"; empty if no ACLs apply.
    std::string_view principal() const;
    // Why everything is denied; usually empty.
    std::string_view problem() const;

  private:
    struct rules;
    rules& restrict();

    std::shared_ptr<const rules> rules_;
};

}  // namespace weir::cli
