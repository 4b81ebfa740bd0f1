// key_steps: what the source's `smt` does to the records of a topic, as the worker describes it in
// sdk::key_steps_setting, where `filters` also marks a step that drops records. Pure.
#pragma once

#include "base/text/java_regex.hpp"
#include "connect/cdc/events/event_options.hpp"
#include "connect/cdc/model/relation.hpp"

namespace weir::connect::cdc {

class key_steps {
  public:
    key_steps(std::string_view setting, const event_options& events);

    struct effects {
        std::string key;                     // empty if no step changes the keys
        std::vector<std::string> omissions;  // a text for each step that leaves out data
        std::vector<std::string> masks;      // the same, without steps whose predicate is negated
        std::vector<std::string> filters;    // the omissions that drop whole records
        std::uint32_t skipped = 0;           // see operation_bit()
        bool fills_nulls = false;
        bool copies_to_key = false;  // any column may become the key
    };
    effects of_topic(std::string_view topic) const;
    // Why a table must not move: a step leaves out its data only in the former topic. Or empty.
    std::string find_lifted(const std::string& former_topic, const std::string& topic) const;
    bool always_skips(char operation) const;

    // A text for each column that a step hides, with the step's topics. Sources store it.
    std::vector<std::string> hidings() const;
    // Whether a step hides a column of the table, and `earlier` does not list that.
    bool hides_more(const relation& table, const event_options& events,
                    std::span<const std::string> earlier) const;

  private:
    struct step {
        std::string key;
        std::string field;
        std::string omits;
        std::vector<std::string> hidden;
        std::vector<std::string> kept;
        std::string outbox_column;
        std::string pattern;
        std::optional<base::java_regex> topics;
        bool negates = false;
        bool routes = false;
        bool filters = false;
        std::uint32_t skipped = 0;  // see operation_bit()
        bool fills_nulls = false;
        bool copies_to_key = false;
        // Its predicate is not decided by a table's own topic.
        bool is_uncertain = false;

        std::string hiding(const std::string& column) const;
        std::string kept_list() const;
    };
    struct applied_step {
        const step& of;
        bool follows_router = false;  // so its predicate may see any topic
    };
    // The steps that may apply to the topic's records.
    std::vector<applied_step> steps_for(std::string_view topic) const;

    std::vector<step> steps_;
    bool opens_events_ = false;
};

}  // namespace weir::connect::cdc
