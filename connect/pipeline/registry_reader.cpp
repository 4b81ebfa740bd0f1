// Reads [registry]: the options of the embedded schema registry, or those of an external one.
#include <fmt/format.h>

#include <algorithm>

#include "base/text/lists.hpp"
#include "base/text/nearest_name.hpp"
#include "connect/http/client/access_options.hpp"
#include "connect/http/client/get.hpp"
#include "connect/pipeline/reader.hpp"
#include "connect/pipeline/topic_pattern.hpp"

namespace weir::connect::pipeline {
namespace {

constexpr std::array embedded_registry_options = {
    sdk::option{.name = "listen", .initial = "127.0.0.1:8081"},
    sdk::option{.name = "topic", .initial = schemas_topic},
    sdk::option{.name = "compatibility",
                .valid = "BACKWARD|BACKWARD_TRANSITIVE|FORWARD|FORWARD_TRANSITIVE|FULL|"
                         "FULL_TRANSITIVE|NONE"},
};

constexpr auto external_registry_options =
    http::client::joined(std::array{sdk::option{.name = "url", .type = WEIR_OPTION_LIST},
                                    // A task that waits for an answer must still stop within 10 s.
                                    sdk::option{.name = "timeout.request",
                                                .type = WEIR_OPTION_DURATION,
                                                .initial = "5s",
                                                .valid = "100ms..9s"}},
                         http::client::access_option_table);

class registry_table {
  public:
    registry_table(const config::document_entry& from, reading& into)
        : entries_(config::flattened(from.value)), into_(into), made_(into.result.registry) {
        made_.place = from.place;
    }

    void read() {
        const auto error_count = into_.errors.size();
        const bool is_external = entry("url") != nullptr;
        std::span<const sdk::option> options = embedded_registry_options;
        std::span<const sdk::option> others = external_registry_options;
        if (is_external) std::swap(options, others);
        std::vector<std::string_view> names;
        if (!is_external) names.emplace_back("url");
        std::vector<plugin::component_setting> settings;
        for (const auto& each : options) {
            names.push_back(each.name);
            read_option(each, settings);
        }
        made_.settings = plugin::component_settings("registry", {}, std::move(settings));
        if (into_.errors.size() == error_count) is_external ? check_external() : check_embedded();
        for (const auto& each : entries_) {
            if (std::ranges::count(names, each.name) > 0) continue;
            if (std::ranges::count(others, each.name, &sdk::option::name) > 0) {
                error(each.name,
                      is_external ? "applies only to the embedded registry; remove it or url"
                                  : "applies only to an external registry; remove it or set url");
                continue;
            }
            const auto nearest = base::nearest_of(names, each.name);
            error(each.name, nearest.empty()
                                 ? "unknown key; the keys are " + base::join(names, ", ")
                                 : fmt::format("unknown key; did you mean {}?", nearest));
        }
    }

    void error(std::string_view option, std::string reason) {
        const auto* value = entry(option);
        into_.errors.push_back({.place = value != nullptr ? value->place : made_.place,
                                .key = fmt::format("registry.{}", option),
                                .reason = std::move(reason)});
    }

  private:
    const config::document_value* entry(std::string_view name) const {
        const auto found = std::ranges::find(entries_, name, &config::flat_entry::name);
        return found == entries_.end() ? nullptr : found->value;
    }

    void read_option(const sdk::option& option, std::vector<plugin::component_setting>& into) {
        const plugin::option_row row{option.name, option.type, option.initial, option.valid};
        const auto* given = entry(option.name);
        if (given == nullptr) {
            if (!option.initial.empty()) into.push_back(**plugin::read_initial(row));
            return;
        }
        auto value = plugin::read_value(row, *given);
        if (!value) return error(option.name, std::move(value.error()));
        into.push_back(std::move(*value));
    }

    void check_embedded() {
        made_.listen = made_.settings.text("listen");
        const auto address = http::client::parse_address(made_.listen);
        if (!address || made_.listen.contains('/')) {
            error("listen", "must be host:port, such as \"127.0.0.1:8081\"");
        } else if (made_.listen == into_.result.http && address->port != "0") {
            error("listen", "is also the address of node.http; choose another port");
        }
        const auto topic = made_.settings.text("topic");
        if (auto why = check_output_topic(topic); !why.empty() && topic != schemas_topic)
            error("topic", std::move(why));
    }

    void check_external() {
        made_.urls = made_.settings.find("url")->items;
        if (made_.urls.empty()) error("url", "must list at least one URL");
        for (const auto& each : made_.urls) {
            if (auto why = config::unencoded_password(each)) {
                error("url", std::move(*why));
            } else if (each.contains(",http") || each.contains('?')) {
                error("url", "must be a list with one URL in each item, without a query");
            } else if (const auto parsed = http::client::parse_url(each); !parsed) {
                error("url", parsed.error());
            }
        }
        const http::client::report_function report = [this](auto option, auto reason) {
            error(option, std::move(reason));
        };
        made_.settings.with_abi([&](const weir_settings& view) {
            http::client::read_auth(sdk::settings(view), report);
            http::client::read_client(sdk::settings(view), report);
        });
        const auto is_login = [](const auto& each) { return each.name.starts_with("auth."); };
        if (entry("auth.type") == nullptr && std::ranges::any_of(entries_, is_login))
            error("auth.type", "is required with other auth options: basic, bearer or oauth2");
    }

    std::vector<config::flat_entry> entries_;
    reading& into_;
    registry_config& made_;
};

}  // namespace

void read_registry(const config::document_entry& from, reading& into) {
    if (from.value.kind == config::value_kind::table) return registry_table(from, into).read();
    into.errors.push_back(
        {.place = from.place, .key = from.key, .reason = "must be a table: [registry]"});
}

std::string check_registry_topic(const component& user, const registry_config& registry) {
    const auto topic = registry.settings.text("topic");
    if (topic.empty()) return {};
    const bool writes = user.topic == topic || user.errors.dead_letter_topic == topic ||
                        user.late_topic == topic ||
                        std::ranges::count(user.routes, topic, &data::stream_route::to) > 0;
    if (writes) return fmt::format("cannot write to {}, the topic of [registry]", topic);
    if (topic == schemas_topic || std::ranges::count(user.from, topic) > 0) return {};
    if (!user.from_regex.empty() && !user.from_matcher.matches_whole(topic)) return {};
    for (const auto& each : user.from) {
        if (!patterns_meet(each, topic)) continue;
        return fmt::format(
            "the pattern {} matches {}, the topic of [registry]; narrow the pattern, or also name "
            "the topic to read it",
            each, topic);
    }
    return {};
}

}  // namespace weir::connect::pipeline
