// edit_watch: keeps what this node knows of former definitions in `outputs.json` and `masks.json`,
// and reviews it after components have changed. Thread safe, but only one thread may call review().
#pragma once

#include <filesystem>
#include <mutex>

#include "connect/herder/local_component.hpp"
#include "connect/herder/output_history.hpp"
#include "connect/pipeline/mask_history.hpp"

namespace weir::connect::herder {

// Valid while `owners` is.
pipeline::component_list components_in(const std::vector<local_ptr>& owners);

class edit_watch {
  public:
    explicit edit_watch(const std::filesystem::path& directory);

    void note_change();
    void note_removal(local_ptr former);
    // When review() should be called next.
    deadline due_at() const;
    // Returns all components.
    using load_function = std::function<std::vector<local_ptr>()>;
    // Writes the files. With `has_failures`, `load` lacks components that could not be loaded.
    void review(const load_function& load, bool has_failures);
    std::vector<std::string> problems() const;

    // See pipeline::mask_history.
    std::string check_masks(const pipeline::component_list& all, const pipeline::component& now,
                            std::string_view shared);
    std::string admit_masks(const load_function& load, const pipeline::component& now,
                            std::string_view shared);

  private:
    void apply_removals();
    void save(const char* name, const std::optional<std::string>& text) const;

    const std::filesystem::path directory_;
    const deadline complete_at_;  // by then, the stored connectors have arrived
    output_history outputs_;

    std::mutex masks_mutex_;  // held while the components are listed and the file is written
    pipeline::mask_history masks_;

    mutable std::mutex mutex_;  // of all that follows
    deadline reviewed_at_;
    bool has_changed_ = false;
    std::vector<local_ptr> removed_;  // not yet passed to masks_
    std::vector<std::string> problems_;
};

}  // namespace weir::connect::herder
