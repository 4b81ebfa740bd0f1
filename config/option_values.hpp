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
bool is_loopback(const std::string& host);

inline constexpr const char* standard_authorizer =
    "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

// Reads typed values out of settings, with the table's default for what is not set.
class option_values {
  public:
    explicit option_values(settings& from) : from_(from) {}

    const setting* find(std::string_view name) const { return from_.find(name); }
    const settings& written() const { return from_; }
    std::string text(std::string_view name) const;
    template <class Int>
    void number(std::string_view name, Int& into) const {
        into = static_cast<Int>(to_integer(text(name)));
    }
    void flag(std::string_view name, bool& into) const { into = to_boolean(text(name)); }
    // A problem that several listeners share is reported once.
    void error(std::string_view name, std::string reason);
    void warning(std::string_view name, std::string reason);

  private:
    settings& from_;
};

// The roles, the voters and the timers of a cluster. Runs before the client listeners are read.
void read_cluster(option_values& from, broker_config& into);
// The names of the listeners that are reserved for controllers.
std::vector<std::string> controller_listener_names(const option_values& from);
// Empty on a controller whose settings do not name it.
std::string inter_broker_listener_name(const option_values& from);
// From listener.security.protocol.map, or else from the name itself.
std::optional<security_protocol> mapped_protocol(const option_values& from,
                                                 const std::string& listener);
// A controller listener that is not in the map is secured like the listener between brokers.
security_protocol controller_protocol(option_values& from, const std::string& listener);
// Runs after the listeners are read.
void read_security(option_values& from, broker_config& into);

}  // namespace weir::config
