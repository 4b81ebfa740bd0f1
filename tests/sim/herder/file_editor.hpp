// file_editor: the user who edits the pipeline file on one machine and copies it to the others.
//
// An edit counts once its process has published it; otherwise the user takes it back. The user
// removes, renames and undoes only while no copy is on its way, because a group cannot tell a late
// copy from an undo.
#pragma once

#include "tests/sim/herder/referee.hpp"

namespace weir::sim::herder {

class file_editor {
  public:
    file_editor(cluster& kafka, std::list<process>& processes, referee& judge);

    // What is on the machine's disk.
    const pipeline_file& file_of(const std::string& id);
    // The newest file, without the differences between machines.
    pipeline_file plain_file() const;
    bool is_editing(const std::string& id) const { return pending_ && pending_->id == id; }

    // May do nothing, if the user could not be sure of the result.
    void edit(process& edited);
    void copy_to(const std::string& id);
    // The machine continues under another id, as after the loss of its data directory.
    void rename_machine(const std::string& id, const std::string& successor);
    // Completes or takes back the edit that is under way.
    void tick();

  private:
    using component_map = std::map<std::string, definition>;

    struct pending_edit {
        std::string id;
        std::string incarnation;
        component_map components;
        pipeline_file file;
    };

    definition make_variant(const std::string& name, const std::string& was);
    // Returns whether the edit goes back to a name or a definition that the group may know.
    bool change_one(component_map& components);
    void load(const std::string& id, const pipeline_file& file);

    cluster& kafka_;
    std::list<process>& processes_;
    referee& judge_;
    std::vector<component_map> versions_;  // the last is the newest
    time_ms modified_ms_ = 0;
    std::map<std::string, pipeline_file> disks_;  // by id
    std::optional<pending_edit> pending_;
    std::int32_t serial_ = 0;
};

}  // namespace weir::sim::herder
