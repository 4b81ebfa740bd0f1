// source: the task of a source of type mysql. It connects, fills batches, and adds the positions.
#pragma once

#include <mutex>

#include "connect/cdc/stream/spill_disk.hpp"
#include "connect/sdk/source.hpp"
#include "connectors/mysql/source/opening.hpp"
#include "connectors/mysql/source/stream_run.hpp"
#include "connectors/mysql/source/task_report.hpp"

namespace weir::connectors::mysql {

class mysql_source final : public sdk::source {
  public:
    static void check(const sdk::settings& given, bool reach, sdk::problems& into);
    static sdk::outcome create(const sdk::host& host, const sdk::settings& given,
                               std::span<const weir_position> positions,
                               std::unique_ptr<sdk::source>& task);
    static sdk::outcome plan(const sdk::host& host, const sdk::change& change);
    static sdk::outcome serve_offsets(const sdk::host& host, const sdk::settings& given,
                                      const sdk::offsets_request& request);
    static sdk::outcome open_tables(const sdk::settings& given, const sdk::settings& sink,
                                    const sdk::verifier& host,
                                    std::unique_ptr<sdk::table_provider>& into);

    mysql_source(const sdk::host& host, source_settings settings, stored_positions stored);

    sdk::outcome poll(std::chrono::milliseconds timeout, sdk::source_batch& into) override;
    sdk::outcome committed(std::uint64_t batches) override;
    void request_stop() override;
    sdk::outcome serve_snapshot(std::string_view request, std::string_view& progress);

  private:
    result<> open();
    void close();
    sdk::outcome give_up(const error& failure, bool discards_batch);
    sdk::outcome fail_opening(const error& failure, sdk::source_batch& into);
    bool has_ended() const;
    void follow_writer();
    void give_positions(sdk::source_batch& into);
    void publish_metrics();

    task_state task_;
    read_history history_;
    table_events events_{task_, history_};
    read_requests requests_{task_, events_, history_};
    opening opening_{task_, events_};
    task_report report_{task_, history_};
    cdc::spill_disk spill_;
    cdc::transaction_log log_;

    std::mutex mutex_;  // for stopped_, and for replacing run_
    std::condition_variable stopped_;
    std::unique_ptr<stream_run> run_;   // null while the source is closed
    std::optional<error> gap_;          // the missing changes that ended the previous stream
    std::optional<position> unopened_;  // from before the attempts to open that have failed
    std::optional<sdk::outcome> deferred_;

    struct batch_counts {
        std::uint64_t given = 0;
        std::uint64_t committed = 0;
        std::uint64_t status_version = 0;
        std::uint64_t status_stored_in = 0;  // the batch that has the tables' current reads
    } batches_;
    bool is_open_ = false;
    bool needs_position_ = false;
    std::int64_t position_given_us_ = 0;
    std::int64_t heartbeat_us_ = 0;
    std::string given_offset_;
    std::vector<std::string> position_texts_;
    std::vector<weir_position> positions_;
    std::string progress_json_;
};

}  // namespace weir::connectors::mysql
