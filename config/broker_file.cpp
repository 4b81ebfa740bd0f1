// The broker's part of a TOML file: [node] and [broker], as settings under Kafka's names.
#include "config/broker_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text/nearest_name.hpp"
#include "config/http_config.hpp"
#include "config/option_values.hpp"
#include "config/substitution.hpp"

namespace weir::config {
namespace {

// Weir's short names for the options that most files set.
struct short_name {
    std::string_view table;
    std::string_view key;
    std::string_view option;
};
constexpr std::array short_names = {
    short_name{"node", "id", "node.id"},
    short_name{"node", "data_dir", "log.dirs"},
    short_name{"node", "http", "weir.metrics.listener"},
    short_name{"node", "http_tls.cert", "weir.http.tls.cert"},
    short_name{"node", "http_tls.key", "weir.http.tls.key"},
    short_name{"node", "http_tls.key_password", "weir.http.tls.key.password"},
    short_name{"node", "http_hosts", "weir.http.hosts"},
    short_name{"node", "http_records", "weir.http.records"},
    short_name{"node", "http_allow_remote", "weir.http.allow.remote"},
    short_name{"node", "roles", "process.roles"},
    short_name{"node", "rack", "broker.rack"},
    short_name{"node", "log_level", "weir.log.level"},
    short_name{"node", "log_format", "weir.log.format"},
    short_name{"broker", "listen", "listeners"},
    short_name{"broker", "advertised", "advertised.listeners"},
    short_name{"broker", "cluster_id", "cluster.id"},
    short_name{"broker", "voters", "controller.quorum.voters"},
    short_name{"broker", "flush", "weir.flush"},
    short_name{"broker", "shards", "weir.shards"},
    short_name{"broker", "tls.cert", "weir.tls.cert"},
    short_name{"broker", "tls.key", "weir.tls.key"},
    short_name{"broker", "tls.key_password", "weir.tls.key.password"},
    short_name{"broker", "tls.ca", "weir.tls.ca"},
    short_name{"broker", "tls.client_auth", "weir.tls.client.auth"},
    short_name{"broker", "jwks_ca", "weir.jwks.ca"},
    short_name{"broker", "super_users", "super.users"},
    short_name{"broker", "node_user", "weir.node.user"},
};

// The protocol of an address that is written without one.
security_protocol implied_protocol(const document_value& table) {
    const auto has = [&table](std::string_view prefix) {
        return std::ranges::any_of(table.entries, [prefix](const auto& each) {
            return (each.key + ".").starts_with(prefix);
        });
    };
    using enum security_protocol;
    if (has("users.")) return has("tls.") ? sasl_ssl : sasl_plaintext;
    return has("tls.") ? ssl : plaintext;
}

// "127.0.0.1:9092" is the listener PLAINTEXT://127.0.0.1:9092.
std::string with_protocol(const std::string& listeners, security_protocol protocol) {
    if (listeners.empty() || listeners.contains("://")) return listeners;
    return fmt::format("{}://{}", protocol_name(protocol), listeners);
}

// Semicolons separate them, because the names in certificates contain commas.
std::string principals_of(const document_value& value) {
    if (value.kind != value_kind::list)
        return value.text.starts_with("User:") ? value.text : "User:" + value.text;
    std::string joined;
    for (const auto& each : value.items)
        joined += (joined.empty() ? "" : ";") + principals_of(each);
    return joined;
}

std::string describe_unknown(std::string_view table, const std::string& key) {
    if (table == "broker" ? key == "users" : key == "http_users" || key == "http_viewers")
        return "must be a table: { NAME = \"PASSWORD\" }";
    if (key == (table == "broker" ? "tls" : "http_tls")) return "must be a table with cert and key";
    std::vector<std::string_view> keys;
    for (const auto& each : short_names) {
        if (each.table == table && each.key.contains("tls.")) keys.push_back(each.key);
    }
    if (table == "node") keys.insert(keys.end(), {"rest_paths", "rest_env", "memory_budget"});
    auto nearest = base::nearest_of(keys, key);
    if (nearest.empty()) nearest = nearest_name(broker_options(), key);
    return nearest.empty() ? "unknown key" : fmt::format("unknown key; did you mean {}?", nearest);
}

void read_value(std::string_view table, const flat_entry& entry, security_protocol protocol,
                settings& into) {
    const auto complain = [&](std::string reason) {
        into.errors.push_back(
            {.place = entry.value->place, .key = entry.name, .reason = std::move(reason)});
    };
    auto text = text_of(*entry.value);
    if (!text) return complain("must be a string, number, boolean or list");
    std::string option = entry.name;
    for (const auto& each : short_names) {
        if (each.table == table && each.key == entry.name) option = each.option;
    }
    if (table == "broker" && option.starts_with("users.")) option.insert(0, "weir.");
    const bool is_login = option.starts_with("http_users.") || option.starts_with("http_viewers.");
    if (table == "node" && is_login) option.replace(0, option.find('_') + 1, http_prefix);
    if (option != "cluster.id" && find_broker_option(option) == nullptr)
        return complain(describe_unknown(table, entry.name));
    if (option == "listeners" || option == "advertised.listeners")
        text = with_protocol(*text, protocol);
    if (option == "super.users" && !text->empty()) text = principals_of(*entry.value);
    const auto& place = entry.value->place;
    if (entry.name == "super_users")
        into.values["authorizer.class.name"] = {.value = standard_authorizer, .place = place};
    into.values[option] = {.value = *text, .place = place};
}

// A table below a user would make further users, such as "admin.password". Only the dots of a name,
// as in john.doe = "...", may nest; the table that a dot makes has the place of its key.
bool is_dotted_user(const document_entry& user) {
    if (user.value.kind != value_kind::table) return true;
    const auto is_part = [](const document_entry& each) {
        return !names_secret(each.key) && is_dotted_user(each);
    };
    return user.value.place == user.place && std::ranges::all_of(user.value.entries, is_part);
}

void check_users(const document_entry& users, settings& into) {
    for (const auto& each : users.value.entries) {
        if (is_dotted_user(each)) continue;
        into.errors.push_back(
            {each.place, users.key + "." + each.key,
             "must be the password itself: { NAME = \"PASSWORD\" }; quote a name that has dots"});
    }
}

}  // namespace

void read_broker_table(std::string_view name, const document_value& table, settings& into) {
    const auto protocol = name == "broker" ? implied_protocol(table) : security_protocol::plaintext;
    for (const auto& [key, place, value] : table.entries) {
        if (key.starts_with("http_") && value.kind == value_kind::table && flattened(value).empty())
            into.errors.push_back({place, key, "is empty, which would leave the HTTP port open"});
    }
    for (const auto& each : table.entries) {
        if (each.key == "users" || each.key == "http_users" || each.key == "http_viewers")
            check_users(each, into);
    }
    for (const auto& each : flattened(table))
        read_value(name, each, protocol, into);
    if (protocol == security_protocol::plaintext || into.find("listeners")) return;
    const auto initial = option_values(into).text("listeners");
    into.values["listeners"] = {
        .value = with_protocol(initial.substr(initial.rfind('/') + 1), protocol),
        .place = table.place};
}

std::string written_name(std::string_view option) {
    for (const auto& each : short_names) {
        if (each.option == option) return fmt::format("{}.{}", each.table, each.key);
    }
    if (option.starts_with(http_prefix))
        return fmt::format("node.http_{}", option.substr(http_prefix.size()));
    if (option.starts_with(users_prefix)) option.remove_prefix(option.find('.') + 1);
    return fmt::format("broker.{}", option);
}

void read_toml(std::string_view text, const std::string& file, settings& into,
               const substitution_sources* from) {
    auto parsed = read_document(text, file);
    into.errors.insert(into.errors.end(), parsed.errors.begin(), parsed.errors.end());
    for (auto& each : parsed.root.entries) {
        const bool served = each.key == "node" || each.key == "broker";
        if (served && each.value.kind == value_kind::table) {
            if (from != nullptr) substitute_all(each.value, each.key, *from, into.errors);
            read_broker_table(each.key, each.value, into);
        } else {
            into.errors.push_back({.place = each.place,
                                   .key = each.key,
                                   .reason = "unknown key; a broker's file can contain only the "
                                             "tables [node] and [broker]"});
        }
    }
    remove_echoes(parsed.unread, into.errors);
}

}  // namespace weir::config
