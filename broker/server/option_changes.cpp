#include "broker/server/option_changes.hpp"

#include "base/log.hpp"

namespace weir::broker::server {
namespace {

void log_changes(const api::broker_change& done, const std::vector<config::problem>& warnings) {
    const auto* scope = done.resource.name.empty() ? "all brokers" : "this broker";
    for (const auto& each : done.changes) {
        if (!each.value) {
            base::log_info("option {} was reset for {}", each.name, scope);
            continue;
        }
        const auto* known = config::find_option(config::broker_options(), each.name);
        const bool is_secret = known == nullptr || known->type == config::option_type::password;
        base::log_info("option {} was set to {} for {}", each.name,
                       is_secret ? "[hidden]" : *each.value, scope);
        for (const auto& warning : warnings) {
            if (warning.key == each.name) base::log_warn("{}", warning.text());
        }
    }
}

}  // namespace

config::dynamic_values dynamic_values_of(const controller::metadata_image& image, node_id self) {
    constexpr auto type = controller::resource_type::broker;
    return {.broker = image.configs({.type = type, .name = std::to_string(self.value())}),
            .cluster = image.configs({.type = type, .name = ""})};
}

std::expected<option_changes::checked_change, std::string> option_changes::check(
    const api::broker_change& wanted) const {
    const auto stored = dynamic_values_of(controller_.image(), node_id(startup_.node_id));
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
    checked.changes_listeners = change.names.contains("listeners") ||
                                change.names.contains("listener.security.protocol.map");
    if (!checked.changes_listeners) return checked;
    // Binding comes first, so that an unusable address is reported and not stored.
    auto bound = listeners_.bind(checked.next.config.listeners);
    if (!bound) return std::unexpected(std::move(bound.error()));
    checked.bound = std::move(*bound);
    return checked;
}

io::task<error_code> option_changes::commit(const api::broker_change& wanted,
                                            checked_change& checked) {
    auto storing = controller_.change_configs(wanted.resource, wanted.changes);
    const auto stored = co_await std::move(storing);
    if (stored != error_code::none) co_return stored;
    log_changes(wanted, checked.next.warnings);
    if (!checked.changes_listeners) co_return error_code::none;
    listeners_.retain(checked.next.config.listeners);
    listeners_.add(std::move(checked.bound));
    const auto& brokers = controller_.image().brokers();
    const auto registered = brokers.find(node_id(startup_.node_id));
    if (registered == brokers.end()) co_return error_code::broker_not_available;
    auto self = registered->second;
    self.endpoints.clear();
    listeners_.advertise(checked.next.config.advertised, self);
    auto advertising = controller_.update_broker(std::move(self), incarnation_);
    co_return co_await std::move(advertising);
}

io::task<controller::failure> option_changes::apply(api::broker_change wanted) {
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
        outcome.code = co_await std::move(committing);
        is_busy_ = false;
        idle_.notify_all();
    }
    co_return outcome;
}

io::task<void> option_changes::stop() {
    is_stopping_ = true;
    while (is_busy_)
        co_await idle_.wait();
}

}  // namespace weir::broker::server
