#include "connect/registry/locations.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/base64.hpp"
#include "base/text/lists.hpp"
#include "connect/http/client/access_options.hpp"
#include "connect/http/client/get.hpp"
#include "connect/registry/id_watch.hpp"

namespace weir::connect::registry {
namespace {

// An unused client still knows the ids that a restarting task has used.
constexpr std::size_t kept_clients_max = 64;

std::vector<std::string> urls_of(const location& wanted) {
    std::vector<std::string> out;
    for (const auto each : base::split(wanted.urls, ',')) {
        if (!base::trim(each).empty()) out.emplace_back(base::trim(each));
    }
    return out;
}

bool is_localhost(std::string_view host) {
    return host == "localhost" || host == "127.0.0.1";
}

// The URL of [registry] that names the same server and path; null if there is none.
const std::string* configured_url(const pipeline::registry_config& config,
                                  const std::string& text) {
    const auto url = http::client::parse_url(text);
    for (const auto& each : config.urls) {
        const auto known = http::client::parse_url(each);
        if (url && known && shown_url(*url) == shown_url(*known))
            return url->user.empty() ? &each : &text;
    }
    return nullptr;
}

class client_directory final : public directory {
  public:
    client_directory(const pipeline::registry_config& config,
                     std::shared_ptr<data::schema_registry> embedded)
        : config_(config), embedded_(embedded ? with_id_watch(std::move(embedded)) : nullptr) {}

    std::shared_ptr<data::schema_registry> find(const location& wanted) override {
        if (is_embedded(config_, wanted)) return embedded_;
        if (wanted.urls.empty() && !config_.exists()) return nullptr;
        std::shared_ptr<data::schema_registry> unused;  // joins a thread, so it outlives the lock
        const std::lock_guard lock(mutex_);
        for (const auto& [place, client] : clients_) {
            if (place.urls == wanted.urls && place.user_info == wanted.user_info) return client;
        }
        const auto oldest = std::ranges::find_if(
            clients_, [](const auto& each) { return each.second.use_count() == 1; });
        if (clients_.size() >= kept_clients_max && oldest != clients_.end()) {
            unused = std::move(oldest->second);
            clients_.erase(oldest);
        }
        auto client = with_id_watch(make_client(access_of(config_, wanted)));
        return clients_.emplace_back(wanted, std::move(client)).second;
    }

  private:
    const pipeline::registry_config config_;
    const std::shared_ptr<data::schema_registry> embedded_;
    std::mutex mutex_;
    std::vector<std::pair<location, std::shared_ptr<data::schema_registry>>> clients_;
};

}  // namespace

bool is_embedded(const pipeline::registry_config& config, const location& wanted) {
    if (!config.is_embedded()) return false;
    if (wanted.urls.empty()) return true;
    const auto own = http::client::parse_address(config.listen);
    if (!own) return false;
    const bool has_loopback = is_localhost(own->host) || own->host == "0.0.0.0";
    return std::ranges::any_of(urls_of(wanted), [&](const auto& each) {
        const auto url = http::client::parse_url(each);
        if (!url || url->port != own->port || url->target != "/") return false;
        return url->host == own->host || (has_loopback && is_localhost(url->host));
    });
}

client_access access_of(const pipeline::registry_config& config, const location& wanted) {
    client_access out{.urls = wanted.urls.empty() ? config.urls : urls_of(wanted)};
    if (!wanted.user_info.empty()) out.authorization = "Basic " + base::to_base64(wanted.user_info);
    for (auto& each : out.urls) {
        const auto* known = configured_url(config, each);
        if (known == nullptr) return out;
        each = *known;
    }
    if (config.urls.empty()) return out;
    config.settings.with_abi([&](const weir_settings& view) {
        const sdk::settings given(view);
        // The reader of the pipeline has reported these.
        const http::client::report_function ignore = [](std::string_view, const std::string&) {};
        out.auth = http::client::read_auth(given, ignore);
        out.http = http::client::read_client(given, ignore);
        out.http.request_ms = given.integer("timeout.request");
    });
    return out;
}

std::shared_ptr<directory> make_directory(const pipeline::registry_config& config,
                                          std::shared_ptr<data::schema_registry> embedded) {
    return std::make_shared<client_directory>(config, std::move(embedded));
}

}  // namespace weir::connect::registry
