// sink: the task of the iceberg sink. sink_setup.cpp has what needs no task.
#pragma once

#include "connectors/iceberg/records/record_router.hpp"
#include "connectors/iceberg/table/maintenance.hpp"

namespace weir::connectors::iceberg {

class iceberg_sink final : public sdk::sink {
  public:
    iceberg_sink(sink_options options, const sdk::host& host, surroundings around);
    ~iceberg_sink() override { context_.request_stop(); }

    static sdk::outcome create(const sdk::host& host, const sdk::settings& given,
                               weir_sink_wish& wish, std::unique_ptr<sdk::sink>& task);
    static void check(const sdk::settings& given, bool reach, sdk::problems& into);
    static sdk::outcome set_offsets(const sdk::host& host, const sdk::settings& given,
                                    std::span<const weir_partition> partitions);
    static sdk::outcome verify(const sdk::settings& given, const sdk::verifier& host);
    static sdk::outcome plan(const sdk::host& host, const sdk::change& change);
    static sdk::outcome reset(const sdk::host& host, const sdk::change& change);

    sdk::outcome resume(std::span<weir_partition> partitions) override;
    sdk::outcome put(std::span<const weir_record> records, std::span<weir_result> results) override;
    sdk::outcome commit(const weir_cut& cut) override;
    void request_stop() override { context_.request_stop(); }

  private:
    result<> limit_memory();
    result<> maintain();
    void report();
    // A failure leaves the tables' state unusable, so every later call fails too.
    sdk::outcome outcome_for(const result<>& done);

    run_context context_;
    table_set tables_;
    record_router router_;
    maintenance maintenance_;
    std::int64_t maintained_at_ms_ = 0;
    std::deque<std::string> rejections_;  // of the last put()
    std::optional<failure> failure_;
};

}  // namespace weir::connectors::iceberg
