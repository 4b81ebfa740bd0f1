// What the readers of broker_config share: typed access to settings, lists and addresses.
#pragma once

#include "config/broker_config.hpp"
#include "config/option.hpp"
#include "config/units.hpp"

namespace weir::config {

// The items of a list, without surrounding blanks and without empty ones.
std::vector<std::string> split_list(std::string_view text);
// "host:port"
std::expected<listener, std::string> parse_endpoint(std::string_view text);

// Reads typed values out of settings, with the table's default for what is not set.
class option_values {
  public:
    explicit option_values(settings& from) : from_(from) {}

    const setting* find(std::string_view name) const { return from_.find(name); }
    std::string text(std::string_view name) const {
        const auto* known = find_option(broker_options(), name);
        if (const auto* set = from_.find(name)) {
            return known ? canonical_value(*known, set->value) : set->value;
        }
        return std::string(known && known->initial ? *known->initial : "");
    }
    template <class Int>
    void number(std::string_view name, Int& into) const {
        into = static_cast<Int>(to_integer(text(name)));
    }
    void flag(std::string_view name, bool& into) const { into = to_boolean(text(name)); }
    void error(std::string_view name, std::string reason) {
        const auto* set = from_.find(name);
        from_.errors.push_back({.place = set ? set->place : "default",
                                .key = std::string(name),
                                .reason = std::move(reason)});
    }
    void warning(std::string_view name, std::string reason) {
        const auto* set = from_.find(name);
        from_.warnings.push_back({.place = set ? set->place : "default",
                                  .key = std::string(name),
                                  .reason = std::move(reason)});
    }

  private:
    settings& from_;
};

// The roles, the voters and the timers of a cluster. Runs before the client listeners are read.
void read_cluster(option_values& from, broker_config& into);
// The names of the listeners that are reserved for controllers.
std::vector<std::string> controller_listener_names(const option_values& from);

}  // namespace weir::config
