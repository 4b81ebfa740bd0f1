#include "connect/herder/offsets/access.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "connect/kafka/client_choice.hpp"

namespace weir::connect::offsets {

access::access(const target& of) : deadline_(of.deadline) {
    setup_.options = of.options;
    setup_.component = of.component;
    setup_.connector = of.connector;
    setup_.metrics = std::make_shared<worker::task_metrics>();
    setup_.control = std::make_shared<worker::run_control>();
}

kafka::client_options access::client() const {
    auto out = worker::client_options_of(setup_, "offsets");
    out.settings.emplace_back("allow.auto.create.topics", "false");
    return out;
}

kafka::milliseconds access::time_left() const {
    const auto left = deadline_ - std::chrono::steady_clock::now();
    return std::max(std::chrono::ceil<kafka::milliseconds>(left), kafka::milliseconds(1));
}

bool access::back_off() const {
    constexpr kafka::milliseconds pause{200};
    // An attempt that is cut short would hide the reason behind a timeout.
    constexpr kafka::milliseconds attempt_min{1000};
    if (time_left() < pause + attempt_min) return false;
    std::this_thread::sleep_for(pause);
    return true;
}

kafka::client_result<std::unique_ptr<kafka::producer>> access::make_producer(
    const std::string& transactional_id, kafka::producer::delivery_function on_failure) const {
    auto options = client();
    options.settings.emplace_back("enable.idempotence", "true");
    options.settings.emplace_back("acks", "all");
    if (!transactional_id.empty()) {
        options.settings.emplace_back("transactional.id", transactional_id);
        // If this node dies, its open transaction delays the start of all sources for so long.
        options.settings.emplace_back("transaction.timeout.ms", "10000");
        options.settings.emplace_back("delivery.timeout.ms", "10000");
    }
    auto made = kafka::choose_producer(setup_.options->producer, std::move(options),
                                       std::move(on_failure), kafka::reports::failures);
    if (!made || transactional_id.empty()) return made;
    if (auto taken = (*made)->init_transactions(time_left()); !taken)
        return std::unexpected(taken.error());
    return made;
}

std::unexpected<failure> cluster_failure(std::string_view action,
                                         const kafka::client_error& error) {
    return std::unexpected(
        failure{errc::unavailable, fmt::format("Cannot {}: {}", action, error.text)});
}

std::unexpected<failure> connector_failure(const access& to, const worker::call_end& call) {
    const auto& hide = to.setup().options->without_secrets;
    return std::unexpected(failure{call.status == WEIR_FATAL ? errc::invalid : errc::unavailable,
                                   hide ? hide(call.reason) : call.reason});
}

}  // namespace weir::connect::offsets
