#include <fmt/format.h>

#include "base/text/lists.hpp"
#include "connect/configs/export.hpp"
#include "connect/herder/group_metrics.hpp"
#include "connect/herder/requests.hpp"

namespace weir::connect::herder {

result<void> requests::catch_up() {
    // Do not make every read wait while the cluster is known to be down.
    const bool is_down = !self_.configs.problem().empty();
    return self_.configs.catch_up(is_down ? read_wait_max / 10 : read_wait_max);
}

result<definition_ptr> requests::find(const std::string& name) {
    const auto read = catch_up();
    if (auto found = self_.core.lock().copy(name)) return found;
    // A client that reads "not found" may create the connector again.
    if (!read) return std::unexpected(read.error());
    return rejection(errc::not_found, fmt::format("Connector {} not found", name));
}

void requests::await_loads() {
    self_.core.await([this] { return self_.components.is_idle(); }, local_wait_max);
}

std::optional<connector_view> requests::view_of(const std::string& name) {
    self_.tasks->refresh(name);
    auto core = self_.core.lock();
    auto view = core->status_of(name);
    const auto defined = core.copy(name);
    core.guard.unlock();
    if (!view) return view;
    const auto loader = self_.components.loader();
    if (const auto* known = find_connector(*loader, defined->kind, defined->type))
        view->version = known->version;
    const auto local = self_.components.find(name);
    if (!defined->file.empty()) {
        view->config = defined->config;
    } else if (local && local->definition->config == defined->config) {
        view->config = local->masked_config;
    } else {
        view->config = loader->masked(defined->config);
    }
    return view;
}

std::vector<std::string> requests::problems() {
    auto out = self_.problems();
    for (auto& each : self_.tasks->problems())
        out.push_back(std::move(each));
    return out;
}

std::vector<base::metric_family> requests::metrics() {
    auto out = self_.runner->metrics();
    const auto status = self_.core.lock()->status();
    add_group_metrics(status, !self_.problems().empty(), out);
    add_unloaded_tasks(self_.tasks->failed_orders(), out);
    return out;
}

std::string requests::cluster_id() {
    return self_.configs.cluster_id();
}

std::shared_ptr<const pipeline::reading_options> requests::plugins() {
    const auto loader = self_.components.loader();
    return {loader, &loader->options()};
}

// The components of this member's file come first, in its order.
result<std::vector<connector_view>> requests::connectors() {
    if (const auto read = catch_up(); !read && !self_.configs.allows_start())
        return std::unexpected(read.error());
    std::vector<connector_view> out;
    std::set<std::string> listed;
    const auto add = [&](const std::string& name) {
        if (!listed.insert(name).second) return;
        if (auto view = view_of(name)) out.push_back(std::move(*view));
    };
    for (const auto& each : self_.components.of_file())
        add(each->component->name);
    const auto names = self_.core.lock()->names();
    for (const auto& name : names)
        add(name);
    return out;
}

result<connector_view> requests::connector(const std::string& name) {
    if (const auto found = find(name); !found) return std::unexpected(found.error());
    if (auto view = view_of(name)) return std::move(*view);
    return rejection(errc::not_found, fmt::format("Connector {} not found", name));
}

cluster_view requests::cluster() {
    const auto read = catch_up();
    auto out = self_.core.lock()->status().cluster;
    // A worker that starts with an empty data directory has another id, but the same address.
    std::set<std::string> listed;
    for (const auto& each : out.members) {
        if (each.is_live) listed.insert(each.worker_id);
    }
    std::erase_if(out.members, [&](const member_view& each) {
        return !each.is_live && !listed.insert(each.worker_id).second;
    });
    const auto& options = self_.options;
    out.group = options.brokers != nullptr ? options.worker.cluster_id : options.group;
    if (!read) out.problem = self_.secrets.remove_from(read.error().message);
    return out;
}

result<std::string> requests::export_pipeline() {
    if (const auto read = catch_up(); !read) return std::unexpected(read.error());
    std::set<std::string> in_own_file;
    for (const auto& each : self_.components.of_file())
        in_own_file.insert(each->component->name);
    std::vector<configs::exported_connector> stored;
    std::vector<std::string> elsewhere;
    auto core = self_.core.lock();
    for (const auto& name : core->names()) {
        const auto& defined = *core->find(name);
        if (defined.file.empty()) {
            stored.push_back({.name = name, .config = defined.config});
        } else if (!in_own_file.contains(name)) {
            elsewhere.push_back(name);
        }
    }
    core.guard.unlock();
    auto text = configs::export_pipeline(*self_.components.loader(), stored);
    if (elsewhere.empty()) return text;
    return fmt::format("{}left out, because only the files of other workers have them: {}\n{}",
                       configs::export_note, base::join(elsewhere, ", "), text);
}

result<std::vector<std::string>> requests::topics(const std::string& name) {
    if (const auto found = find(name); !found) return std::unexpected(found.error());
    if (self_.statuses) self_.statuses->catch_up(read_wait_max);
    self_.tasks->refresh(name);
    return self_.core.lock()->topics_of(name);
}

}  // namespace weir::connect::herder
