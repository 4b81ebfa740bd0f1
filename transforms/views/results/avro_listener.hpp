// avro_listener: converts the results of a view to Avro on their way to the driver. Pure
// except for the writer.
#pragma once

#include "connect/data/stateful_transform.hpp"
#include "transforms/streams/avro_output.hpp"

namespace weir::transforms::views {

class avro_listener final : public connect::data::result_listener {
  public:
    // The definition has a writer. Both arguments outlive the listener.
    avro_listener(const connect::data::stream_definition& definition, result_listener& next);
    ~avro_listener() override;

    // After such an error, results are missing and nothing may be committed.
    const streams::avro_output::outcome& outcome() const { return outcome_; }

    bool on_result(const streams::topic_record& result) override;
    std::int64_t result_bytes_max(std::string_view topic) override {
        return next_.result_bytes_max(topic);
    }
    void on_row_error(const connect::data::row_error& error) override { next_.on_row_error(error); }
    void on_late(const streams::topic_record& record, std::int64_t grace_us) override {
        next_.on_late(record, grace_us);
    }
    void on_rebuild(std::string_view reason) override { next_.on_rebuild(reason); }
    void on_safe_point() override { next_.on_safe_point(); }

  private:
    const connect::data::stream_definition& definition_;
    result_listener& next_;
    streams::avro_output output_;
    connect::data::arena memory_;
    streams::avro_output::outcome outcome_;
};

}  // namespace weir::transforms::views
