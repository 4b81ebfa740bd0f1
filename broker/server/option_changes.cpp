#include "broker/server/option_changes.hpp"

#include <algorithm>
#include <array>

#include "base/log.hpp"
#include "broker/server/node_security.hpp"
#include "broker/server/service_options.hpp"
#include "broker/server/store_links.hpp"

namespace weir::broker::server {
namespace {

void log_changes(const api::config_update& done, const std::vector<config::problem>& warnings) {
    const auto* scope = done.resource.name.empty() ? "all brokers" : "this broker";
    for (const auto& each : done.changes) {
        if (!each.value) {
            base::log_info("option {} was reset for {}", each.name, scope);
            continue;
        }
        const auto* known = config::find_broker_option(each.name);
        const bool is_secret = known == nullptr || known->type == config::option_type::password;
        base::log_info("option {} was set to {} for {}", each.name,
                       is_secret ? "[hidden]" : *each.value, scope);
        for (const auto& warning : warnings) {
            if (warning.key == each.name) base::log_warn("{}", warning.text());
        }
    }
}

// The users whose former password may no longer work. An added user overrides a stored one.
std::set<std::string> revoked_users(const config::listener_config& before,
                                    const config::listener_config& now) {
    std::set<std::string> revoked;
    for (const auto& old : before.mechanisms) {
        const auto same =
            std::ranges::find(now.mechanisms, old.name, &config::mechanism_config::name);
        if (same == now.mechanisms.end()) continue;
        for (const auto& [name, password] : old.users) {
            const auto kept = same->users.find(name);
            if (kept == same->users.end() || kept->second != password) revoked.insert(name);
        }
        for (const auto& [name, password] : same->users) {
            if (!old.users.contains(name)) revoked.insert(name);
        }
    }
    return revoked;
}

}  // namespace

std::expected<option_changes::checked_change, std::string> option_changes::check(
    const api::config_update& wanted) const {
    const auto stored =
        dynamic_values_of(node_.member().loader().image(), node_id(startup_.node_id));
    config::dynamic_change change{.before = stored, .after = stored, .names = {}};
    auto& layer = wanted.resource.name.empty() ? change.after.cluster : change.after.broker;
    for (const auto& each : wanted.changes) {
        change.names.insert(each.name);
        layer.erase(each.name);
        if (each.value) layer.emplace(each.name, *each.value);
    }
    if (auto reason = config::check_dynamic_change(startup_, change)) {
        return std::unexpected(std::move(*reason));
    }
    checked_change checked{.next = config::apply_dynamic(startup_, change.after)};
    if (auto reason = certificates_.check(checked.next.config, change))
        return std::unexpected(std::move(*reason));
    checked.changes_listeners = change.names.contains("listeners") ||
                                change.names.contains("listener.security.protocol.map");
    if (!checked.changes_listeners) return checked;
    // Binding comes first, so that an unusable address is reported and not stored.
    auto bound = listeners_.bind(checked.next.config.listeners, checked.next.config);
    if (!bound) return std::unexpected(std::move(bound.error()));
    checked.bound = std::move(*bound);
    return checked;
}

io::task<controller::failure> option_changes::commit(const api::config_update& wanted,
                                                     checked_change& checked) {
    for (const auto& each : wanted.changes) {
        auto linked = link_stores(startup_.data_dir, {{each.name, each.value.value_or("")}});
        if (linked) continue;
        controller::failure failed;
        failed.code = error_code::invalid_request;
        failed.message = std::move(linked.error());
        co_return failed;
    }
    auto outcome = co_await api::store_configs(node_.member().gateway(), wanted);
    if (outcome.code != error_code::none) co_return outcome;
    log_changes(wanted, checked.next.warnings);
    auto& lifecycle = node_.lifecycle();
    co_await lifecycle.flush();
    // Setting the same location again writes no record, but must load the file again.
    certificates_.apply(checked.next.config);
    if (!checked.changes_listeners) co_return outcome;
    for (const auto& each : listeners_.open()) {
        const auto& name = each.configured.name;
        if (std::ranges::count(checked.next.config.listeners, name, &config::listener::name) == 0)
            certificates_.remove(name);
    }
    listeners_.retain(checked.next.config.listeners);
    listeners_.add(std::move(checked.bound));
    auto profile = lifecycle.profile();
    profile.endpoints = listeners_.advertise(checked.next.config.advertised);
    outcome.code = co_await lifecycle.amend(std::move(profile));
    co_return outcome;
}

io::task<controller::failure> option_changes::apply(api::config_update wanted) {
    while (is_busy_)
        co_await idle_.wait();
    controller::failure outcome;
    if (is_stopping_) {
        outcome.code = error_code::broker_not_available;
        co_return outcome;
    }
    auto checked = check(wanted);
    if (!checked) {
        outcome.code = error_code::invalid_request;
        outcome.message = std::move(checked.error());
    } else if (!wanted.validate_only) {
        is_busy_ = true;
        auto committing = commit(wanted, *checked);
        outcome = co_await std::move(committing);
        is_busy_ = false;
        idle_.notify_all();
    }
    co_return outcome;
}

io::task<void> option_changes::replace_users(network::server& server,
                                             const config::security_config& before,
                                             const config::security_config& now,
                                             io::blocking_thread& deriver) {
    const auto* was = before.find(server.options().listener_name);
    const auto* wanted = now.find(server.options().listener_name);
    const auto current = server.options().security;
    if (was == nullptr || wanted == nullptr || !current) co_return;
    constexpr auto users = &config::mechanism_config::users;
    if (std::ranges::equal(was->mechanisms, wanted->mechanisms, {}, users, users)) co_return;
    std::shared_ptr<const security::listener_security> next;
    auto derive = [&] { next = with_users(*current, *wanted); };
    co_await io::run_blocking(home_, deriver, derive);
    co_await server.replace_users(std::move(next), revoked_users(*was, *wanted));
}

io::task<void> option_changes::apply_users(const listener_set::entries& controllers,
                                           io::blocking_thread& deriver) {
    while (is_busy_)
        co_await idle_.wait();
    if (is_stopping_) co_return;
    is_busy_ = true;
    const auto before = node_.config().security;
    co_await node_.replace_users(startup_);
    const auto now = node_.config().security;
    const std::array groups{&listeners_.open(), &controllers};
    for (const auto* group : groups) {
        for (const auto& each : *group) {
            if (before && now) co_await replace_users(*each.server, *before, *now, deriver);
        }
    }
    is_busy_ = false;
    idle_.notify_all();
}

io::task<void> option_changes::stop() {
    is_stopping_ = true;
    while (is_busy_)
        co_await idle_.wait();
}

}  // namespace weir::broker::server
