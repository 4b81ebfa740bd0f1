#include "connect/registry/service.hpp"

#include "base/http/gate.hpp"
#include "base/log.hpp"
#include "connect/registry/embedded.hpp"
#include "connect/registry/locations.hpp"
#include "connect/registry/routes.hpp"
#include "connect/registry/store.hpp"

namespace weir::connect::registry {

service::service(const pipeline::registry_config& config, stores::log_options cluster,
                 base::http::policy security)
    : port_{.listen = config.listen, .security = std::move(security)} {
    port_.gate = std::make_shared<base::http::gate>(port_.security);
    std::shared_ptr<data::schema_registry> embedded;
    if (config.is_embedded()) {
        cluster.topic = config.settings.text("topic");
        store_ = std::make_shared<store>(std::move(cluster), config.settings.text("compatibility"));
        embedded = make_embedded(store_, url_of(config.listen));
    } else if (config.exists()) {
        external_ = std::make_unique<connection>(access_of(config));
    }
    for (const auto& each : config.urls) {
        if (const auto url = http::client::parse_url(each))
            base::log_info("using the schema registry at {}", shown_url(*url));
    }
    directory_ = make_directory(config, std::move(embedded));
}

service::~service() {
    stop();
}

std::string service::url_of(const std::string& address) const {
    return (port_.security.tls.has_identity() ? "https://" : "http://") + address;
}

std::expected<void, std::string> service::listen(std::function<std::string()> cluster_id) {
    if (!store_) return {};
    auto made =
        http::server::start(port_, http::router(registry::routes(*store_, std::move(cluster_id))));
    if (!made) return std::unexpected(made.error() + " (set registry.listen to another address)");
    server_ = std::move(*made);
    base::log_info("schema registry: {}", url_of(server_->address()));
    return {};
}

void service::replace_users(std::vector<base::http::user> users) {
    port_.gate->replace_users(std::move(users));
}

// The store closes first, which ends the requests that wait for the cluster.
void service::stop() {
    if (store_) store_->close();
    server_.reset();
}

std::vector<http::route> service::routes() const {
    if (!store_ && !external_) return {};
    return worker_routes(store_.get(), external_.get());
}

std::vector<std::string> service::problems() const {
    if (!store_) return {};
    auto out = store_->status().problems;
    for (auto& each : out)
        each.insert(0, "registry: ");
    return out;
}

std::vector<base::metric_family> service::metrics() const {
    std::vector<base::metric_family> out;
    if (!store_) return out;
    const auto add = [&out](const char* name, const char* help, std::size_t value) {
        out.push_back({.name = name, .help = help});
        out.back().samples.push_back({.value = static_cast<double>(value)});
    };
    const auto status = store_->status();
    add("weir_registry_schemas", "Schemas in the embedded registry.", status.schemas);
    add("weir_registry_subjects", "Subjects in the embedded registry.", status.subjects);
    add("weir_registry_problems", "Problems of the embedded registry; /health lists them.",
        status.problems.size());
    return out;
}

}  // namespace weir::connect::registry
