// steps: the transforms and predicates there are, one file each. Made from their options; what is
// wrong with these goes to `problems`, and then nothing may be made.
#pragma once

#include <memory>

#include "transforms/smt/settings.hpp"
#include "transforms/smt/step.hpp"

namespace weir::transforms::smt {

struct making {
    const written_options& options;
    side on;
    data::schema_store& schemas;  // lives as long as what is made
    findings& problems;
    std::span<const option>* table_used = nullptr;  // receives the step's option table
    const warning_sink* warn = nullptr;             // lives as long as what is made

    settings read(std::span<const option> table) const {
        if (table_used != nullptr) *table_used = table;
        return {options, table, problems};
    }
    void refuse(std::string_view option, std::string reason) const {
        problems.push_back({std::string(option), std::move(reason)});
    }
};

using made_step = std::unique_ptr<step>;

made_step make_cast(const making& from);
made_step make_drop_headers(const making& from);
made_step make_extract_field(const making& from);
made_step make_filter(const making& from);
made_step make_value_filter(const making& from);
made_step make_flatten(const making& from);
made_step make_header_from(const making& from);
made_step make_hoist_field(const making& from);
made_step make_insert_field(const making& from);
made_step make_insert_header(const making& from);
made_step make_mask_field(const making& from);
made_step make_regex_router(const making& from);
made_step make_replace_field(const making& from);
made_step make_set_schema_metadata(const making& from);
made_step make_timestamp_converter(const making& from);
made_step make_timestamp_router(const making& from);
made_step make_value_to_key(const making& from);

// Debezium's and Confluent's.
made_step make_changed_fields(const making& from);
made_step make_drop(const making& from);
made_step make_extract_row(const making& from);
made_step make_extract_topic(const making& from);
made_step make_header_to_value(const making& from);
made_step make_header_topic(const making& from);
made_step make_logical_table_router(const making& from);
made_step make_logical_topic_router(const making& from);
made_step make_message_time_router(const making& from);
made_step make_outbox_router(const making& from);
made_step make_partition_routing(const making& from);
made_step make_timezone_converter(const making& from);
made_step make_tombstone_handler(const making& from);

inline constexpr std::string_view predicate_package =
    "org.apache.kafka.connect.transforms.predicates.";
inline constexpr std::string_view predicate_names[] = {"TopicNameMatches", "HasHeaderKey",
                                                       "RecordIsTombstone"};

class predicate {
  public:
    virtual ~predicate() = default;
    virtual bool test(const data::record& of) const = 0;
};

using made_predicate = std::unique_ptr<predicate>;

// Null when there is no predicate of this type (its name, or the one of its class), or when its
// options are wrong.
made_predicate make_predicate(std::string_view type, const making& from);

}  // namespace weir::transforms::smt
