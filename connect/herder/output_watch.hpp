// output_watch: keeps the output_history in `outputs.json`, and reviews it after components have
// changed. Thread safe, but only one thread may call review().
#pragma once

#include <filesystem>
#include <mutex>

#include "connect/herder/local_component.hpp"
#include "connect/herder/output_history.hpp"

namespace weir::connect::herder {

class output_watch {
  public:
    explicit output_watch(const std::filesystem::path& directory);

    void note_change();
    // When review() should be called next.
    deadline due_at() const;
    // `load` returns all components. Writes the file.
    void review(const std::function<std::vector<local_ptr>()>& load);
    std::vector<std::string> problems() const;

  private:
    const std::filesystem::path path_;
    const deadline complete_at_;  // by then, the stored connectors have arrived
    output_history history_;

    mutable std::mutex mutex_;  // of all that follows
    deadline reviewed_at_;
    bool has_changed_ = false;
    std::vector<std::string> problems_;
};

}  // namespace weir::connect::herder
