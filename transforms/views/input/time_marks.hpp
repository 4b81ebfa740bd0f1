// time_marks: an upper bound of the event times below any offset of a partition. It shows whether
// the records that retention has removed belong to windows that are still open. Pure.
#pragma once

#include <optional>
#include <vector>

#include "transforms/views/state/value_codec.hpp"

namespace weir::transforms::views {

class time_marks {
  public:
    struct mark {
        std::int64_t offset = 0;
        std::int64_t time_us = 0;  // no record below the offset has a later time
    };

    void write(std::string& to) const;
    void read(value_reader& from);

    bool is_empty() const { return marks_.empty(); }
    // The records below the offset count as having no time.
    void start_at(std::int64_t offset);
    // Keeps a few marks, which lie further apart the older they are.
    void add(mark next);
    // Nothing if the offset is above the last mark.
    std::optional<std::int64_t> time_below(std::int64_t offset) const;

  private:
    std::vector<mark> marks_;
};

}  // namespace weir::transforms::views
