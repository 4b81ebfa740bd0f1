// Reads the ACLs for rights_of(): from the embedded broker's metadata, or from an external cluster.
#include <mutex>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/time/clock.hpp"
#include "broker/security/core/authorizer.hpp"
#include "broker/server/node.hpp"
#include "cli/admin/acl_calls.hpp"
#include "cli/admin/cluster_queries.hpp"
#include "cli/console/admin.hpp"
#include "cli/console/session.hpp"
#include "config/security_config.hpp"

namespace weir::cli::console {

// Caches the ACLs of an external cluster. Thread safe.
class rights_source {
  public:
    topic_rights rights(const context& shared, topic_rights::user who);

  private:
    static constexpr std::int64_t cache_ms = 2000;
    static constexpr std::int64_t authorizer_cache_ms = 60'000;
    static constexpr std::chrono::milliseconds call_timeout{3000};

    std::expected<void, std::string> read_acls(const context& shared);
    bool read_authorizer();

    std::mutex mutex_;
    std::unique_ptr<admin_client> client_;
    std::int64_t due_ms_ = 0;
    std::int64_t authorizer_due_ms_ = 0;
    std::expected<void, std::string> last_read_;
    broker::security::authorizer authorizer_;
    std::shared_ptr<broker::security::acl_set> acls_;  // null without an authorizer
};

topic_rights rights_source::rights(const context& shared, topic_rights::user who) {
    const std::lock_guard lock(mutex_);
    if (base::steady_ms() >= due_ms_) {
        const bool was_connected = client_ != nullptr;
        last_read_ = read_acls(shared);
        // The broker may have closed an idle connection.
        if (!last_read_ && was_connected) {
            client_.reset();
            last_read_ = read_acls(shared);
        }
        if (!last_read_) client_.reset();
        due_ms_ = base::steady_ms() + cache_ms;
    }
    if (!last_read_) return topic_rights::unknown(last_read_.error());
    return acls_ ? topic_rights::from_acls(authorizer_, acls_, who) : topic_rights::without_acls();
}

std::expected<void, std::string> rights_source::read_acls(const context& shared) {
    acls_.reset();
    if (!client_) {
        auto made = connect_admin(shared, call_timeout);
        if (!made) return std::unexpected(made.error());
        client_ = std::move(*made);
        authorizer_due_ms_ = 0;
    }
    client_->start_round(2 * call_timeout);
    acl_list rules;
    const auto read = describe_acls(*client_,
                                    {.resource = broker::security::resource_type::any,
                                     .pattern = broker::security::pattern_type::any},
                                    rules);
    if (!read) {
        const auto& cause = read.error().cause;
        const auto has_code = [&cause](broker::error_code code) {
            return cause.starts_with(error_of(code).exception);
        };
        if (has_code(broker::error_code::security_disabled)) return {};
        if (has_code(broker::error_code::cluster_authorization_failed))
            return std::unexpected("the user of [kafka] needs Describe on the cluster");
        // The message follows the name of Java's exception.
        return std::unexpected("cannot ask " + shared.cluster.bootstrap + ":" +
                               cause.substr(cause.find(':') + 1));
    }
    acls_ = std::make_shared<broker::security::acl_set>();
    for (auto& each : rules)
        acls_->add({.low = acls_->size()}, std::move(each));
    if (base::steady_ms() < authorizer_due_ms_) return {};
    if (!read_authorizer())
        return std::unexpected("no broker answers a request for its super.users");
    authorizer_due_ms_ = base::steady_ms() + authorizer_cache_ms;
    return {};
}

// Both options only grant rights, so it is safe to continue if the broker hides them.
// False if no broker answers.
bool rights_source::read_authorizer() {
    authorizer_ = {};
    const auto cluster = client_->cluster();
    if (!cluster) return false;
    for (const auto& node : cluster->nodes) {
        const auto described =
            describe_configs(*client_, {{resource_kind::broker, std::to_string(node.id.value())}});
        const auto failure = described ? std::string() : described.error().exception;
        if (failure.ends_with("TimeoutException") || failure.ends_with("DisconnectException") ||
            failure.ends_with("NetworkException"))
            continue;
        if (!described || described->empty()) return true;
        for (const auto& each : described->front().configs) {
            if (!each.value) continue;
            if (each.name == "allow.everyone.if.no.acl.found")
                authorizer_.allows_if_no_acl = base::equals_ignoring_case(*each.value, "true");
            if (each.name != "super.users") continue;
            for (const auto name : base::split(*each.value, ';'))
                authorizer_.super_users.emplace_back(base::java_trim(name));
        }
        return true;
    }
    return false;
}

std::shared_ptr<rights_source> make_rights_source() {
    return std::make_shared<rights_source>();
}

topic_rights rights_of(const backend& from, const request& asked) {
    const auto& shared = context_of(from);
    const topic_rights::user who{.name = asked.user, .address = asked.address};
    if (shared.node == nullptr) return shared.rights->rights(shared, who);
    auto acls = shared.node->acls();
    if (!acls) return topic_rights::unknown("the broker has stopped");
    const auto* settings = shared.node->security_settings();
    if (settings != nullptr && settings->has_authorizer) {
        return topic_rights::from_acls({settings->super_users, settings->allows_if_no_acl},
                                       std::move(acls), who);
    }
    if (acls->empty()) return topic_rights::without_acls();
    return topic_rights::unknown("this node has no authorizer; set broker.super_users");
}

}  // namespace weir::cli::console
