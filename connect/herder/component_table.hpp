// component_table: the components of this node's file and all stored connectors, by name.
// Thread safe.
//
// Connectors are loaded in the background, one after the other. A slow load continues beside the
// next ones, so it delays neither a heartbeat nor another connector.
#pragma once

#include <filesystem>
#include <list>
#include <map>
#include <set>
#include <thread>

#include "connect/configs/component_graph.hpp"
#include "connect/herder/background_load.hpp"
#include "connect/herder/edit_watch.hpp"
#include "connect/herder/secret_list.hpp"
#include "connect/herder/sink_files.hpp"

namespace weir::connect::herder {

class component_table {
  public:
    // `directory` is the worker's own.
    component_table(shared_core& core, secret_list& secrets,
                    const std::filesystem::path& directory);
    ~component_table();

    // Replaces the file's components, and loads the stored connectors again under its limits.
    void set_file(file_content file);
    // Loads stored connectors in the background. A failure is retried every few seconds.
    void load(const std::vector<definition_ptr>& stored);
    // Drops a stored connector, and returns it if it was loaded.
    local_ptr unload(const std::string& name);
    // The stored connectors whose revision or failure has changed since the last call.
    std::vector<std::string> take_changed();
    // Whether a connector has arrived since the last call that the others were started without.
    bool take_late_arrival();

    local_ptr find(const std::string& name) const;
    std::vector<local_ptr> of_file() const;  // in the file's order
    std::vector<local_ptr> loaded() const;   // all that have no failure
    // False while it, or at the start any connector that it may be linked to, is being loaded.
    // Neither function waits for the slow load of another connector.
    bool is_ready(const std::string& name) const;
    bool is_idle() const;
    // Whether a load is still running, so that the process must exit without its destructors.
    bool has_running_loads() const;
    std::shared_ptr<const configs::connector_loader> loader() const;
    std::shared_ptr<const configs::component_graph> graph() const { return graph_; }
    // The component as its tasks get it, completed from the others.
    std::shared_ptr<const pipeline::component> linked(const local_component& local) const;
    // The errors that `components` would have as the file beside the stored connectors.
    std::vector<config::problem> conflicts(
        const std::vector<pipeline::component>& components) const;
    // What linked() would return for each of them.
    std::vector<pipeline::component> linked(
        const std::vector<pipeline::component>& components) const;
    // Conflicts that no request could reject, because one of the connectors was not loaded,
    // stale readers, and the problems of configurations.
    std::vector<std::string> problems() const;
    // See pipeline::mask_history. Without `all`, the readers are the loaded components.
    std::string check_masks(const pipeline::component_list& all, const pipeline::component& now);
    std::string check_masks(const pipeline::component& now);
    std::string admit_masks(const pipeline::component& now);

  private:
    using loaded_list = std::vector<std::shared_ptr<local_component>>;

    void put_all(const std::vector<pipeline::component>& file,
                 configs::component_graph& into) const;
    std::string shared_masks(const pipeline::component& of) const;
    void run();
    bool is_running(const definition_ptr& stored) const;
    void start_loads(std::unique_lock<std::mutex>& lock);
    loaded_list take_ended_loads();
    void add_hung_loads(loaded_list& into) const;
    bool has_quick_loads() const;
    void note_removal(const local_ptr& former);
    void queue_again(bool only_failed);
    void install(const loaded_list& batch);
    void note_late_loads();
    void save_sink_files(std::unique_lock<std::mutex>& lock);
    void warn_of_conflicts() const;
    void review_conflicts();

    shared_core& core_;
    secret_list& secrets_;
    const std::filesystem::path sink_files_path_;
    edit_watch edits_;
    const std::shared_ptr<configs::component_graph> graph_ =
        std::make_shared<configs::component_graph>();

    mutable std::mutex mutex_;  // of all that follows
    std::condition_variable queued_;
    std::shared_ptr<const configs::connector_loader> loader_;
    std::map<std::string, local_ptr> entries_;
    std::vector<local_ptr> of_file_;
    std::map<std::string, definition_ptr> loading_;  // queued, or running and not yet hung
    std::list<background_load> running_;             // only the thread changes it
    std::vector<std::string> changed_;
    std::set<std::string> late_;  // were not loaded when the others started
    sink_files sink_files_;
    std::vector<std::string> conflicts_;
    bool has_unchecked_ = false;  // a connector that the others were not checked against
    bool has_late_arrival_ = false;
    std::int64_t last_revision_ = 0;
    bool has_installed_ = false;
    bool has_queued_ = false;  // since the thread last looked
    bool is_closed_ = false;
    std::thread thread_;
};

}  // namespace weir::connect::herder
