// sink_files: the output files of the stored sinks, as this node last loaded them. A file source
// must skip them also while their sink cannot be loaded. Not thread safe.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::herder {

class sink_files {
  public:
    using pattern_map = std::map<std::string, std::vector<std::string>>;  // by connector

    // Starts empty if `saved` is not what take_changed_text() returns.
    explicit sink_files(std::string_view saved);

    // Forgets the connector if it has no `patterns`. Returns whether they have changed.
    bool set(const std::string& name, const std::vector<std::string>& patterns);
    const pattern_map& all() const { return patterns_; }
    // The text to save, if anything has changed since the last call.
    std::optional<std::string> take_changed_text();

  private:
    pattern_map patterns_;
    bool has_changed_ = false;
};

}  // namespace weir::connect::herder
