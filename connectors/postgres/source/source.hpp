// source: the task of a Postgres source: it opens a stream (open_stream), reads a snapshot first if
// one is due, then gives what the stream brings (stream_events), batch by batch; after a loss of
// the connection it goes on where it was.
//
// - The unit is the database transaction: all its batches but the last are open, and the position
//   comes with the last. A snapshot is a unit while it is short, then each range of it.
// - A snapshot that fails ends the task: what of its unit was given is undone, and the next task
//   reads the rest, behind the changes since (snapshot/README.md).
// - The slot of a snapshot is created only after a claim to it is committed (slot/FORMAT.md).
// - The server is told of a place only once the host says that all up to it is durable.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <stop_token>

#include "connectors/postgres/source/position_writer.hpp"
#include "connectors/postgres/source/snapshot_phase.hpp"
#include "connectors/postgres/source/stream_phase.hpp"

namespace weir::connectors::postgres {

class postgres_source : public sdk::source {
  public:
    static void check(const sdk::settings& given, bool reach, sdk::problems& into);
    static sdk::outcome create(const sdk::host& host, const sdk::settings& given,
                               std::span<const weir_position> positions,
                               std::unique_ptr<sdk::source>& task);
    static sdk::outcome updated(const sdk::host& host, const sdk::settings& before,
                                const sdk::settings& now);
    static sdk::outcome deleted(const sdk::host& host, const sdk::settings& before);
    static sdk::outcome plan(const sdk::host& host, const sdk::change& change);
    static sdk::outcome reset(const sdk::host& host, const sdk::change& change);
    static sdk::outcome serve_offsets(const sdk::host& host, const sdk::settings& given,
                                      const sdk::offsets_request& request);
    static sdk::outcome open_tables(const sdk::settings& given, const sdk::settings& sink,
                                    const sdk::verifier& host,
                                    std::unique_ptr<sdk::table_provider>& into);

    postgres_source(const sdk::host& host, source_settings settings, stored_position stored);
    ~postgres_source() override;

    sdk::outcome poll(std::chrono::milliseconds timeout, sdk::source_batch& into) override;
    sdk::outcome committed(std::uint64_t batches) override;
    void request_stop() override;
    sdk::outcome serve_snapshot(std::string_view request, std::string_view& progress);

  private:
    using on_stop = std::stop_callback<std::function<void()>>;

    sdk::outcome open();
    sdk::outcome choose_key_hash();
    sdk::outcome await_claim();
    void poll_claim(std::chrono::milliseconds timeout, sdk::source_batch& into);
    sdk::outcome make_slot();
    sdk::outcome begin_reading();
    void choose_record_form();
    void create_events();
    open_failure count_try(open_failure why);

    sdk::outcome begin_rest();
    sdk::outcome begin_snapshot();
    sdk::outcome poll_snapshot(std::chrono::milliseconds timeout, sdk::source_batch& into);
    sdk::outcome end_snapshot(sdk::source_batch& into);

    sdk::outcome end_former();
    sdk::outcome begin_stream();
    sdk::outcome poll_stream(std::chrono::milliseconds timeout, sdk::source_batch& into);
    sdk::outcome perform_request(std::string_view json, std::vector<backfill_entry>& changed);

    void tell_notices();
    std::optional<sdk::outcome> end_beyond_lag();
    sdk::outcome fail(const open_failure& why);
    void close();

    source_state task_;
    loading_topics loading_{task_};
    topic_flaws flaws_{task_, loading_};
    table_follower tables_{task_, loading_, flaws_};
    backfill_requests requests_{task_, loading_, flaws_};
    signal_performer signals_{task_, tables_, requests_};
    position_writer positions_{task_, flaws_, requests_, signals_};
    snapshot_phase snapshot_{task_, flaws_};
    stream_phase stream_{task_};
    std::unique_ptr<on_stop> interrupts_;  // of the current phase

    bool was_opened_ = false;
    bool unit_is_open_ = false;
    std::optional<sdk::outcome> deferred_;  // a failure behind a batch that is good
    std::int64_t slot_tries_ = 0;           // while somebody else had it
    bool lacks_publication_ = false;        // for the next open()
    bool lacked_publication_ = false;       // it was looked for
    std::string progress_json_;
};

}  // namespace weir::connectors::postgres
