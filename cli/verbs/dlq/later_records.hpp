// later_records: finds the dead letters whose key has a later record in their original topic.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "cli/client/topic_reader.hpp"
#include "cli/verbs/dlq/dead_letter.hpp"

namespace weir::cli::verbs {

class later_records {
  public:
    // Reads the dead letters in `parts`, and then their topics from the oldest of them on.
    text_result<void> find(const read_plan& letters, const topic_reader::ranges& parts);
    bool exist_for(const connect::kafka::message& record, const dead_letter& letter) const;

  private:
    struct latest_record {
        std::int32_t partition = -1;
        std::int64_t offset = -1;
        std::int64_t timestamp_ms = -1;
    };
    struct origin {
        std::map<std::string, latest_record, std::less<>> keys;
        // A source's dead letter has no offset, so its topic is read from the beginning.
        std::map<std::int32_t, std::int64_t> first_offsets;
        bool has_offsets = true;
    };

    void add_letter(const connect::kafka::message& record);
    static text_result<void> read_origin(const read_plan& plan, origin& into);

    std::map<std::string, origin, std::less<>> origins_;
};

// Whether the record states the current row of a table, so that an older one must not follow it.
bool is_row_change(const connect::kafka::message& record);

}  // namespace weir::cli::verbs
