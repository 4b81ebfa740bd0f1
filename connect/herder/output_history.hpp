// output_history: the topics that components have written, as far as this node has seen them. It
// finds the readers that an edit of `to` or `topic`, or a rename without `was`, has left behind.
// Pure.
#pragma once

#include <map>

#include "connect/pipeline/stale_readers.hpp"

namespace weir::connect::herder {

class output_history {
  public:
    // Starts empty if `saved` is not what take_changed_text() returns.
    explicit output_history(std::string_view saved);

    // Returns the problems. With `is_complete`, it forgets the topics that no stale reader needs.
    std::vector<std::string> review(const pipeline::component_list& all, bool is_complete);
    // The text to save, if anything has changed since the last call.
    std::optional<std::string> take_changed_text();

  private:
    struct entry {
        std::string options;  // a checksum, without the name
        // For each topic, the name under which it was written before a rename; empty if none.
        std::map<std::string, std::string> topics;
    };
    using writer_map = std::map<std::string, const pipeline::component*>;

    void note_outputs(const pipeline::component& writer, const writer_map& present);

    std::map<std::string, entry> entries_;  // by the name that owns the state
    std::string saved_;
};

}  // namespace weir::connect::herder
