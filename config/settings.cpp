#include "config/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text/ascii.hpp"
#include "config/option.hpp"

namespace weir::config {
namespace {

// Set by images and start scripts for the JVM; they are not options.
constexpr std::array ignored = {"KAFKA_HEAP_OPTS",
                                "KAFKA_OPTS",
                                "KAFKA_HOME",
                                "KAFKA_JMX_OPTS",
                                "KAFKA_JMX_PORT",
                                "KAFKA_JMX_HOSTNAME",
                                "KAFKA_GC_LOG_OPTS",
                                "KAFKA_LOG4J_OPTS",
                                "KAFKA_VERSION",
                                "KAFKA_JVM_PERFORMANCE_OPTS",
                                "KAFKA_DEBUG",
                                "KAFKA_USER",
                                "KAFKA_LOG4J_LOGGERS",
                                "KAFKA_LOG4J_ROOT_LOGLEVEL",
                                "KAFKA_TOOLS_LOG4J_LOGLEVEL",
                                "KAFKA_LOG4J_CMD_OPTS",
                                "KAFKA_ENABLE_KRAFT",
                                "KAFKA_BASE_DIR",
                                "KAFKA_CONF_DIR",
                                "KAFKA_CONF_FILE",
                                "KAFKA_DATA_DIR",
                                "KAFKA_VOLUME_DIR",
                                "KAFKA_MOUNTED_CONF_DIR",
                                "KAFKA_INITSCRIPTS_DIR"};

bool is_ignored(std::string_view name) {
    for (const auto* each : ignored) {
        if (name == each) return true;
    }
    return false;
}

// "NODE_ID" as "node.id".
std::string option_name(std::string_view variable) {
    std::string name;
    for (std::size_t at = 0; at < variable.size();) {
        std::size_t underscores = 0;
        while (at + underscores < variable.size() && variable[at + underscores] == '_') {
            ++underscores;
        }
        if (underscores == 0) {
            name += base::lower(variable[at]);
            ++at;
            continue;
        }
        name += underscores == 1 ? "." : underscores == 2 ? "_" : "-";
        at += underscores;
    }
    return name;
}

// No line of a JAAS entry or of a PEM text is a dotted name with a value.
bool looks_like_option(std::string_view name, std::string_view value) {
    const auto is_in_name = [](char each) {
        return base::is_alphanumeric(each) || each == '.' || each == '_' || each == '-';
    };
    return name.contains('.') && !value.empty() && std::ranges::all_of(name, is_in_name);
}

bool is_complete(std::string_view secret) {
    return (secret.contains("LoginModule") && secret.ends_with(';')) ||
           (secret.contains("-----END") && secret.ends_with("-----"));
}

// A value whose lines lack their backslashes is read as one unknown option for each line. So an
// unknown name may be secret if the nearest known option above it is.
bool may_continue_secret(const settings& all, std::string_view unknown_name,
                         const setting& unknown) {
    if (looks_like_option(unknown_name, unknown.value)) return false;
    const auto line_of = [](std::string_view place) {
        return to_integer(place.substr(place.rfind(':') + 1));
    };
    std::int64_t nearest = 0;
    bool is_secret = false;
    for (const auto& [name, each] : all.values) {
        const auto line = line_of(each.place);
        if (line <= nearest || line >= line_of(unknown.place)) continue;
        const auto* known = find_broker_option(name);
        const bool begins_pem = name.contains("-----BEGIN") || each.value.contains("-----BEGIN");
        if (known == nullptr && !begins_pem) continue;
        nearest = line;
        is_secret =
            (begins_pem || known->type == option_type::password) && !is_complete(each.value);
    }
    return is_secret;
}

}  // namespace

std::string problem::text() const {
    return fmt::format("{}: {}: {}", place, key, reason);
}

const setting* settings::find(std::string_view name) const {
    const auto found = values.find(name);
    return found == values.end() ? nullptr : &found->second;
}

void read_environment(const char* const* environment, settings& into) {
    constexpr std::string_view prefix = "KAFKA_";
    constexpr std::string_view long_prefix = "KAFKA_CFG_";
    std::vector<std::pair<std::string, setting>> stronger;
    for (; *environment != nullptr; ++environment) {
        const std::string_view entry = *environment;
        const auto equals = entry.find('=');
        if (equals == std::string_view::npos) continue;
        const auto name = entry.substr(0, equals);
        const setting found{.value = std::string(entry.substr(equals + 1)),
                            .place = std::string(name)};
        if (name == "CLUSTER_ID" || name == "KAFKA_CLUSTER_ID" ||
            name == "KAFKA_KRAFT_CLUSTER_ID") {
            into.values["cluster.id"] = found;
        } else if (name.starts_with(long_prefix)) {
            stronger.emplace_back(option_name(name.substr(long_prefix.size())), found);
        } else if (name.starts_with(prefix) && !is_ignored(name)) {
            into.values[option_name(name.substr(prefix.size()))] = found;
        }
    }
    for (auto& [name, found] : stronger)
        into.values[name] = std::move(found);
}

std::string variable_name(std::string_view option) {
    std::string name = "KAFKA_";
    for (const char each : option) {
        const auto underscores = std::string_view("._-").find(each) + 1;
        name +=
            underscores == 0 ? std::string(1, base::upper(each)) : std::string(underscores, '_');
    }
    return name;
}

void check_settings(settings& of) {
    for (auto& [name, each] : of.values) {
        if (name == "cluster.id") continue;
        // With a listener's prefix, Kafka accepts this value in any case.
        if (name.ends_with(".ssl.client.auth")) each.value = base::lower(each.value);
        const auto* known = find_broker_option(name);
        if (!known) {
            const auto nearest = nearest_name(broker_options(), name);
            if (nearest.empty() && may_continue_secret(of, name, each)) {
                of.warnings.push_back(
                    {.place = each.place,
                     .key = "[hidden]",
                     .reason = "unknown option, ignored; if it continues the secret above, each "
                               "earlier line needs a backslash at its end"});
                continue;
            }
            of.warnings.push_back(
                {.place = each.place,
                 .key = name,
                 .reason =
                     nearest.empty()
                         ? "unknown option, ignored"
                         : fmt::format("unknown option, ignored; did you mean {}?", nearest)});
            continue;
        }
        // Java's properties and the environment have no quotes: Kafka takes them for letters, too.
        const bool quoted =
            each.value.size() > 1 && each.value.front() == '"' && each.value.back() == '"';
        if (quoted && !known->name.ends_with(".NAME")) {
            of.errors.push_back(
                {.place = each.place,
                 .key = name,
                 .reason =
                     fmt::format("{}: the quotes would be part of the value; remove them",
                                 known->type == option_type::password ? "[hidden]" : each.value)});
        } else if (const auto reason = check_value(*known, each.value)) {
            of.errors.push_back({.place = each.place,
                                 .key = name,
                                 .reason = fmt::format("'{}': {}", each.value, *reason)});
        } else if (known->use == standing::accepted && each.value != known->initial.value_or("")) {
            of.warnings.push_back({.place = each.place,
                                   .key = name,
                                   .reason = "has no effect: Weir does not support this feature"});
        }
    }
}

}  // namespace weir::config
