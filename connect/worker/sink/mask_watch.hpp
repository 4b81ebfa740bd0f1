// mask_watch: stops a sink before it writes a field that it should hide, because the field has
// another name than in the mask, is nested, or has become part of the key. Belongs to the thread of
// its run.
#pragma once

#include "connect/kafka/consumer.hpp"
#include "connect/pipeline/sink_steps.hpp"
#include "connect/worker/core/field_history.hpp"
#include "connect/worker/sink/record_decoder.hpp"
#include "connect/worker/topics/group_reader.hpp"

namespace weir::connect::worker {

class mask_watch {
  public:
    // `setup` outlives it.
    explicit mask_watch(const task_setup& setup);

    // The first call for a topic reads the sink's offsets.
    read_result check(const kafka::message& message, const record_decoder& decoder) {
        return has_masks_ ? check_row(message, decoder) : read_result();
    }

  private:
    struct watched_topic {
        std::vector<std::string> hidden;
        std::vector<std::string> listed;
        pipeline::topic_shape shape = pipeline::topic_shape::unknown;
        bool writes_key = false;
        bool checks_wrappers = false;
        std::vector<pipeline::event_copy> copies = {};
        core::field_history fields = {};
        const data::schema* checked_schema = nullptr;  // for aliases
        // False while the mask of an earlier release has not matched, because it may never have.
        bool expects_mask = false;
        bool awaits_first_row = false;  // until a row passes, or offsets show that one has
    };

    read_result check_row(const kafka::message& message, const record_decoder& decoder);
    watched_topic watch(const std::string& name, const record_decoder& decoder) const;
    read_result check_first_row(const kafka::message& message, watched_topic& topic,
                                const weir_value& value, bool is_event);
    read_result check_wrappers(const kafka::message& message, watched_topic& topic,
                               const weir_value& value) const;
    void add_key_names(const weir_value& key);
    read_result check_key(const kafka::message& message, const watched_topic& topic,
                          std::uint32_t table) const;
    read_result load(const kafka::message& next, watched_topic& into) const;

    const task_setup& setup_;
    bool has_masks_;
    std::map<std::string, watched_topic, std::less<>> topics_;
    std::vector<std::string_view> names_;  // of the current row, and key_names_
    std::vector<std::string> key_names_;   // "key.NAME" for each field of its key
};

}  // namespace weir::connect::worker
