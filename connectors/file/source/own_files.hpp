// own_files: the files that Weir writes itself, which no source reads: its data, its log, what its
// sinks make. They are known by their real paths, however `paths` is written.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace weir::connectors::file {

class own_files {
  public:
    // As sdk::settings::own_files() has them: `[0-9]*` is a number, `*` anything but a slash, `**`
    // anything.
    explicit own_files(const std::vector<std::string>& patterns);

    // Forgets where the directories of the patterns really are. One is looked up only for a file
    // whose name fits, so that a sink on a dead mount does not stop the source.
    void forget_directories();
    // The pattern that this file is of, as it was given; empty: it is none of Weir's. What is in
    // the making, the index of a sink and rotated files of a log are Weir's, too.
    std::string_view writer_of(std::string_view real_path) const;
    // What such a pattern is about: "its log".
    static std::string what_is(std::string_view pattern);
    // Whether all below the directory is.
    bool has_all_of(std::string_view real_directory) const;

  private:
    struct own {
        std::string given;
        std::string directory;  // before the first wildcard
        std::string rest;
        mutable std::string real = {};  // of `directory`, with a slash; empty until it is needed

        const std::string& real_directory() const;
        bool fits_name(std::string_view name) const;
    };
    std::vector<own> all_;
};

// Whether a whole path is as the pattern says.
bool is_as(std::string_view pattern, std::string_view path);

}  // namespace weir::connectors::file
