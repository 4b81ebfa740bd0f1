// change: a change of a component that has not happened yet; see weir_change.
#pragma once

#include <optional>
#include <span>

#include "connect/sdk/host.hpp"
#include "connect/sdk/settings.hpp"

namespace weir::sdk {

class change {
  public:
    explicit change(const weir_change& from) : from_(&from) {}

    bool is_reset() const { return from_->is_reset != 0; }
    // Empty if the component is added.
    std::optional<settings> before() const { return settings_of(from_->before); }
    // Empty if the component is removed.
    std::optional<settings> now() const { return settings_of(from_->now); }
    std::span<const weir_position> positions() const {
        return {from_->positions, static_cast<std::size_t>(from_->position_count)};
    }

    void report(weir_effect effect, std::string_view what, std::string_view remedy = {}) const {
        from_->report(from_->context, effect, text(what), text(remedy));
    }

  private:
    static std::optional<settings> settings_of(const weir_settings* given) {
        return given != nullptr ? std::optional(settings(*given)) : std::nullopt;
    }

    const weir_change* from_;
};

namespace detail {

// Connector may have these static functions:
//   outcome plan(host, change)
//   outcome reset(host, change)
template <class Connector>
constexpr weir_plan_function plan_function() {
    if constexpr (requires(const host& from, const change& what) { Connector::plan(from, what); }) {
        return [](const weir_host* from, const weir_change* what, weir_error* error) {
            return guarded(error, [&] { return Connector::plan(host(from), change(*what)); });
        };
    }
    return nullptr;
}

template <class Connector>
constexpr weir_reset_function reset_function() {
    if constexpr (requires(const host& from, const change& what) {
                      Connector::reset(from, what);
                  }) {
        return [](const weir_host* from, const weir_change* what, weir_error* error) {
            return guarded(error, [&] { return Connector::reset(host(from), change(*what)); });
        };
    }
    return nullptr;
}

}  // namespace detail
}  // namespace weir::sdk
