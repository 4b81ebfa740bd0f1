#include "connectors/iceberg/catalog/rest_catalog.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"

namespace weir::connectors::iceberg {
namespace {

using namespace_levels = std::vector<std::string>;

constexpr std::size_t namespace_depth_max = 8;

std::string encoded(std::string_view text) {
    std::string out;
    web::percent_encode(text, out);
    return out;
}

json request_json(const commit_request& request) {
    return json::object({{"identifier", names_json({request.name}).items().front()},
                         {"requirements", request.requirements},
                         {"updates", request.updates}});
}

void overlay(const json& properties, property_map& into) {
    for (const auto& [name, text] : properties.members())
        into[name] = text.string();
}

bool is_missing(const rest_reply& reply) {
    return reply.status == 404 && reply.body["error"].is_object() &&
           !reply.error_type().contains("Warehouse");
}

class rest_catalog final : public catalog {
  public:
    rest_catalog(rest_options options, storage_pool& storages, const patience& waits)
        : client_(std::move(options), waits.host()), storages_(storages), waits_(waits) {}

    result<std::optional<loaded_table>> load(const table_name& name) override {
        if (auto ready = connect(); !ready) return std::unexpected(ready.error());
        const auto reply = ask({"GET", path_of(name)}, is_missing);
        if (!reply) return std::unexpected(reply.error());
        if (is_missing(*reply)) return std::nullopt;
        auto metadata = metadata_in(*reply);
        if (!metadata) return std::unexpected(metadata.error());
        const auto renew = [this, name]() -> result<property_map> {
            const rest_call call{"GET", path_of(name)};
            const auto again = client_.send(call);
            if (!again.error.empty()) return failed(call, again);
            return config_of(again.body);
        };
        auto files = storages_.storage_for((*metadata)->location, config_of(reply->body), renew);
        if (!files) return std::unexpected(files.error());
        return loaded_table{std::move(*metadata), std::move(*files)};
    }

    result<> create(const table_name& name, const table_creation& wanted) override {
        if (auto ready = connect(); !ready) return ready;
        auto properties = wanted.properties;
        properties["format-version"] = std::to_string(wanted.format.version);
        const rest_call call{"POST", path_of(name.space) + "/tables",
                             json::object({{"name", name.table},
                                           {"schema", schema_json(wanted.format.schema)},
                                           {"partition-spec", spec_json(wanted.format.spec())},
                                           {"properties", properties_json(properties)}})};
        const auto exists = [](const rest_reply& reply) { return reply.status == 409; };
        auto reply =
            ask(call, [&](const rest_reply& each) { return exists(each) || is_missing(each); });
        if (reply && is_missing(*reply)) {
            for (namespace_levels levels; reply && levels.size() < name.space.size();) {
                levels.push_back(name.space[levels.size()]);
                reply = ask({"POST", root_ + "/namespaces",
                             json::object({{"namespace", json::array_of(levels)}})},
                            exists);
            }
            if (reply) reply = ask(call, exists);
        }
        return status_of(reply);
    }

    result<std::vector<table_name>> list() override {
        if (auto ready = connect(); !ready) return std::unexpected(ready.error());
        std::vector<table_name> out;
        std::set<namespace_levels> seen;
        for (std::vector<namespace_levels> waiting(1); !waiting.empty();) {
            const auto space = std::move(waiting.back());
            waiting.pop_back();
            const auto parent = space.empty() ? "" : "parent=" + joined(space) + "&";
            const auto children =
                all_pages(root_ + "/namespaces?" + parent, "namespaces", !space.empty());
            const auto tables = space.empty()
                                    ? json::array()
                                    : all_pages(path_of(space) + "/tables?", "identifiers", true);
            if (!children || !tables)
                return std::unexpected(children ? tables.error() : children.error());
            std::ranges::move(read_names(*tables), std::back_inserter(out));
            for (const auto& each : children->items()) {
                namespace_levels levels;
                for (const auto& level : each.items())
                    levels.emplace_back(level.string());
                if (!levels.empty() && levels.size() <= namespace_depth_max &&
                    seen.insert(levels).second)
                    waiting.push_back(levels);
            }
        }
        return out;
    }

    result<bool> has_transactions() override {
        if (auto ready = connect(); !ready) return std::unexpected(ready.error());
        return has_transactions_;
    }

    result<std::shared_ptr<const table_metadata>> commit(
        std::span<const commit_request> requests) override {
        const bool is_single = requests.size() == 1;
        rest_call call{"POST", path_of(requests.front().name), request_json(requests.front())};
        if (!is_single) {
            auto changes = json::array();
            for (const auto& each : requests)
                changes.push_back(request_json(each));
            call = {"POST", root_ + "/transactions/commit",
                    json::object({{"table-changes", std::move(changes)}})};
        }
        const auto reply = client_.send(call);
        if (reply.error.empty()) return is_single ? metadata_in(reply).value_or(nullptr) : nullptr;
        if (!is_single && lacks_route(reply)) {
            has_transactions_ = false;
            waits_.host().warn("the catalog has refused to commit several tables together (" +
                               reply.error + "), so they are committed one by one");
        }
        return failed(call, reply);
    }

    void request_stop() override { client_.request_stop(); }

  private:
    // Servers answer an unknown route in many ways.
    bool lacks_route(const rest_reply& reply) const {
        const auto status = reply.status;
        if (status == 405 || status == 406 || status == 501) return true;
        if (status == 404) return !reply.error_type().starts_with("NoSuch");
        return status == 400 && !lists_endpoints_ && !reply.error_type().contains("Validation");
    }

    std::string joined(const namespace_levels& space) const {
        return base::join(space, separator_, encoded);
    }
    std::string path_of(const namespace_levels& space) const {
        return root_ + "/namespaces/" + joined(space);
    }
    std::string path_of(const table_name& name) const {
        return path_of(name.space) + "/tables/" + encoded(name.table);
    }

    std::unexpected<failure> failed(const rest_call& call, const rest_reply& reply) const {
        const auto path = call.path.substr(0, call.path.find('?'));
        return retry_for(std::string(call.method) + " " + client_.options().root.origin() +
                         client_.options().root.target + path + ": " + reply.error);
    }

    // Returns a success, or an error that the caller expects.
    result<rest_reply> ask(const rest_call& call,
                           const std::function<bool(const rest_reply&)>& is_expected) {
        return waits_.retry([&]() -> result<rest_reply> {
            auto reply = client_.send(call);
            if (!reply.error.empty() && !(is_expected && is_expected(reply)))
                return failed(call, reply);
            return reply;
        });
    }

    // With `may_refuse`, a namespace that is closed, gone or flat has no items.
    result<json> all_pages(const std::string& path, const char* member, bool may_refuse) {
        auto out = json::array();
        std::string token;
        do {
            const auto reply =
                ask({"GET", path + "pageToken=" + encoded(token)}, [&](const rest_reply& each) {
                    return may_refuse &&
                           (each.status == 400 || each.status == 403 || each.status == 404);
                });
            if (!reply) return std::unexpected(reply.error());
            for (const auto& each : reply->body[member].items())
                out.push_back(each);
            const auto next = reply->body["next-page-token"].string();
            token = next == token ? "" : next;
        } while (!token.empty());
        return out;
    }

    static result<std::shared_ptr<const table_metadata>> metadata_in(const rest_reply& reply) {
        if (!reply.body["metadata"].is_object())
            return retry_for("the catalog's response has no metadata");
        auto metadata = read_metadata(reply.body["metadata"]);
        if (!metadata) return std::unexpected(metadata.error());
        return std::make_shared<table_metadata>(std::move(*metadata));
    }

    // Of the credentials whose prefixes cover the table, the longest applies.
    property_map config_of(const json& table) const {
        auto out = config_;
        overlay(table["config"], out);
        const json* chosen = nullptr;
        const auto location = std::string(table["metadata"]["location"].string()) + '/';
        for (const auto& each : table["storage-credentials"].items()) {
            const auto prefix = each["prefix"].string();
            if (location.starts_with(prefix) &&
                (chosen == nullptr || prefix.size() > (*chosen)["prefix"].string().size()))
                chosen = &each;
        }
        if (chosen == nullptr) return out;
        out.erase("s3.session-token");
        out.erase("s3.session-token-expires-at-ms");
        overlay((*chosen)["config"], out);
        return out;
    }

    result<> connect() {
        if (!root_.empty()) return {};
        const auto& warehouse = client_.options().warehouse;
        const rest_call call{
            "GET", warehouse.empty() ? "/v1/config" : "/v1/config?warehouse=" + encoded(warehouse)};
        auto reply = ask(call, {});
        if (!reply) return std::unexpected(reply.error());
        if (!reply->body.is_object())
            return failed(call, {.error = "the response is not JSON; check catalog"});
        overlay(reply->body["defaults"], config_);
        overlay(reply->body["overrides"], config_);
        const auto endpoints = reply->body["endpoints"].items();
        lists_endpoints_ = !endpoints.empty();
        has_transactions_ =
            !lists_endpoints_ || std::ranges::any_of(endpoints, [](const json& each) {
                return each.string().ends_with("/transactions/commit");
            });
        if (const auto given = property_of(config_, "namespace-separator"); !given.empty())
            separator_ = encoded(web::percent_decode(given));
        // A prefix may be encoded already, as the ARN of S3 Tables is, and may have several parts.
        root_ = "/v1";
        const auto prefix = property_of(config_, "prefix");
        for (const auto each : base::split(prefix, '/')) {
            if (!each.empty()) root_ += '/' + encoded(web::percent_decode(each));
        }
        return {};
    }

    rest_client client_;
    storage_pool& storages_;
    const patience& waits_;
    // These stay as connect() sets them.
    std::string root_;
    std::string separator_ = "%1F";
    property_map config_;
    bool lists_endpoints_ = false;

    bool has_transactions_ = false;
};

}  // namespace

std::unique_ptr<catalog> make_rest_catalog(rest_options options, storage_pool& storages,
                                           const patience& waits) {
    return std::make_unique<rest_catalog>(std::move(options), storages, waits);
}

}  // namespace weir::connectors::iceberg
