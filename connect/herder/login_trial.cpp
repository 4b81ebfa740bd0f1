#include "connect/herder/login_trial.hpp"

#include <algorithm>

#include "base/log_hiding.hpp"
#include "connect/limits/timed_call.hpp"
#include "connect/plugin/connector_check.hpp"
#include "connect/plugin/option_row.hpp"

namespace weir::connect::herder {
namespace {

constexpr std::chrono::milliseconds trial_time_max{5000};

bool has_connection_string(const weir_connector& connector) {
    return std::ranges::count(plugin::rows_of(connector), "dsn", &plugin::option_row::name) > 0;
}

}  // namespace

login_trial try_login(const configs::loaded_connector& loaded) {
    login_trial out;
    if (loaded.connector == nullptr || !has_connection_string(*loaded.connector)) return out;
    const auto& settings = loaded.component.settings;
    auto key = "login " + loaded.component.name;
    for (const auto& each : settings.all())
        key.append(1, '\0').append(each.text);
    const auto found =
        limits::timed_call(key, trial_time_max, [connector = loaded.connector, settings] {
            return plugin::check_settings(*connector, settings, true);
        });
    if (!found) {
        out.problems.push_back({.reason = "trying the connector's server " + found.error()});
        return out;
    }
    out.is_rejected = std::ranges::any_of(*found, &plugin::finding::is_rejection);
    for (const auto& each : *found) {
        if (out.is_rejected ? !each.is_rejection : each.reason.starts_with("warning: ")) continue;
        out.problems.push_back(
            {.key = each.option, .reason = base::without_texts(each.reason, loaded.hidden)});
    }
    return out;
}

}  // namespace weir::connect::herder
