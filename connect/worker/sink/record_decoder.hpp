// record_decoder: from the records of a topic to those for a sink, in the form it wants. Bytes that
// a sink takes as they are, without transforms, are not looked at, unless they are Avro: a sink
// receives that as JSON. Belongs to the thread of its run; what it makes lives until clear(), as do
// the messages.
#pragma once

#include <deque>
#include <expected>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "connect/converters/avro_input.hpp"
#include "connect/converters/fill_values.hpp"
#include "connect/converters/row_converter.hpp"
#include "connect/data/schema.hpp"
#include "connect/kafka/consumer.hpp"
#include "connect/worker/core/delete_pairs.hpp"
#include "connect/worker/errors/dead_letter.hpp"
#include "connect/worker/sink/step_warnings.hpp"
#include "connect/worker/task/record_tools.hpp"

namespace weir::connect::worker {

class record_decoder {
  public:
    record_decoder(const task_setup& setup, record_tools tools);

    void set_forms(const weir_sink_wish& wish);

    // Call it after each fetch.
    void start_batch();
    // Nothing when the transforms drop the record, or it is a definition that the sink cannot use.
    // Waits some seconds for the schema registry; after a failure `is_of_registry`, end the run.
    std::expected<std::optional<weir_record>, errors::failure> decode(const kafka::message& from);
    // Whether the sink has transforms, and the last record was the change of a row before them.
    bool has_transformed_change() const { return has_transformed_change_; }
    // Of the last record before the transforms; `other` without transforms.
    core::record_kind original_kind() const { return original_kind_; }
    // The value of the last record before the transforms, for mask_watch. Without transforms it is
    // null for change events and the rows of views, whose columns the sink itself compares.
    const weir_value& original() const { return original_; }
    // Its key before the transforms; null without transforms.
    const weir_value& original_key() const { return original_key_; }
    // Of the last record; empty if it has none.
    std::string_view types_header() const {
        return types_headers_.empty() ? "" : types_headers_.back().value.value_or("");
    }
    void clear();
    void release_memory() { memory_.clear(0); }
    // Moves the decoded values to `holder`, and frees those that it held.
    void hand_over(data::arena& holder);

  private:
    using value_result = std::expected<weir_value, std::string>;
    using decoded = std::expected<std::optional<weir_record>, errors::failure>;

    // What is needed for either keys or values.
    struct part {
        part(const task_setup& setup, bool is_key, converters::converter& configured);

        bool is_key;
        const pipeline::converter_config& config;
        converters::converter& configured;
        converters::row_converter rows;
        bool has_registry = false;  // and a converter that uses it
        std::uint32_t form = WEIR_FORM_TYPED;
        // Of the current record.
        converters::converter* reader = nullptr;
        std::string_view schema_header = {};
        bool may_be_avro = false;
    };

    void prepare(part& of, const kafka::message& from);
    value_result value_of(const std::optional<base::bytes_view>& from, part& of);
    value_result formed(const weir_value& from, part& of);
    bool is_captured(const kafka::message& from);
    void set_key_row(weir_value& key);
    void set_rows(const kafka::message& from, const weir_value* original, weir_record& into);
    bool take_own_header(const kafka::header& header);
    void set_headers(const kafka::message& from, weir_record& into);
    decoded transformed(const kafka::message& from, weir_record record);
    decoded checked_key(const weir_record& record);
    decoded attempt(const kafka::message& from);
    decoded retry(const kafka::message& from, decoded failed);
    static decoded failure(const part& of, const std::string& reason);
    void inspect_value(weir_value& value);
    std::string why_undecoded(const weir_value& value) const;
    void warn_if_avro(const weir_value& value);

    const task_setup& setup_;
    data::schema_store schemas_;
    converters::fill_values fill_values_{schemas_};
    record_tools tools_;
    part key_;
    part value_;
    step_warnings warnings_;
    bool announces_reloads_ = false;
    std::set<std::string, std::less<>> announced_topics_;  // their rows need no such header
    bool has_transformed_change_ = false;
    core::record_kind original_kind_ = core::record_kind::other;
    weir_value original_ = data::make_null();
    weir_value original_key_ = data::make_null();
    // `auto` without a registry: writes WEIR_FORM_PLAIN and decoded Avro, and reads Weir's own
    // JSON.
    std::unique_ptr<converters::converter> plain_;
    std::vector<data::record_header> key_types_;      // of the current record
    std::vector<std::string_view> computed_keys_;     // likewise
    std::vector<data::record_header> types_headers_;  // of the current record
    const kafka::message* message_ = nullptr;         // the current record
    converters::json_writer json_{converters::readable_json};
    std::set<std::string, std::less<>> undecoded_topics_;    // that have had their warning
    std::map<std::string, bool, std::less<>> table_topics_;  // see is_captured()
    data::arena memory_;
};

}  // namespace weir::connect::worker
