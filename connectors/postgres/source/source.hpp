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

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <stop_token>
#include <string>
#include <vector>

#include "connect/sdk/source.hpp"
#include "connectors/postgres/source/heartbeat.hpp"
#include "connectors/postgres/source/open_stream.hpp"
#include "connectors/postgres/source/publication/table_survey.hpp"
#include "connectors/postgres/source/rewrite_probe.hpp"
#include "connectors/postgres/source/server_watch.hpp"
#include "connectors/postgres/source/slot_mark.hpp"
#include "connectors/postgres/source/snapshot/backfill_queue.hpp"
#include "connectors/postgres/source/snapshot/snapshot.hpp"
#include "connectors/postgres/source/stream_events.hpp"

namespace weir::connectors::postgres {

struct parsed_signal;
struct signal_selection;
struct snapshot_request;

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

    postgres_source(const sdk::host& host, source_settings settings, stored_position stored);
    ~postgres_source() override;

    sdk::outcome poll(std::chrono::milliseconds timeout, sdk::source_batch& into) override;
    sdk::outcome committed(std::uint64_t batches) override;
    void request_stop() override;
    sdk::outcome serve_snapshot(std::string_view request, std::string_view& progress);

  private:
    enum class phase : std::uint8_t { closed, claiming, snapshot, streaming, ended };
    using clock = std::chrono::steady_clock;
    using on_stop = std::stop_callback<std::function<void()>>;

    sdk::outcome open();
    sdk::outcome await_claim();
    bool has_given_claim() const;
    void poll_claim(std::chrono::milliseconds timeout, sdk::source_batch& into);
    sdk::outcome make_slot();
    sdk::outcome begin_reading();
    void forget_confirmed();
    sdk::outcome begin_snapshot();
    sdk::outcome begin_rest();
    sdk::outcome end_former();
    sdk::outcome begin_stream();
    // In source_tables.cpp.
    survey_history history();
    void begin_backfill();
    std::expected<surveyed_tables, open_failure> survey_beside();
    void take_other_tables();
    bool adopt_survey();
    void look_for_rewrites();
    void note_key_collisions();
    void note_streamed_name(const relation& streamed, lsn commit);
    void note_streamed_partition(const relation& root, oid partition, lsn commit);
    void note_surveyed_names(const known_tables& now);
    void report(const std::vector<finding>& findings);
    void warn_once(const std::string& text);
    std::string current_problem() const;
    sdk::outcome choose_key_hash();
    void give_columns();
    // In source_earlier.cpp.
    sdk::outcome follow_topics();
    void follow_options(const type_map& types);
    void follow_records();
    void note_unrepaired(const std::string& table, bool needs_reset);
    void note_ended_reads(std::span<const backfill_entry> ended);
    void note_flaw(std::string flaw);
    void begin_tables();
    void poll_ended(std::chrono::milliseconds timeout);
    bool is_settled() const;
    void give_earlier();
    std::string flaw_problem() const;
    // In source_loading.cpp.
    void create_events();
    bool lacks_definition(const std::string& table) const;
    void suspect(const relation& table);
    bool update_loading();
    void give_loading(sdk::source_batch& into);
    // In source_requests.cpp.
    sdk::outcome perform_request(std::string_view json, std::vector<backfill_entry>& changed);
    sdk::outcome queue_request(const snapshot_request& request,
                               std::vector<backfill_entry>& queued);
    sdk::outcome check_requested(const table_facts& table, const std::string& condition,
                                 bool accepts_duplicates) const;
    // `prefix` begins the log lines. Null `tables` means all.
    sdk::outcome add_to_backfill(const backfill_state& added, const std::string& prefix);
    std::vector<backfill_entry> control_backfill(queue_action action,
                                                 const std::vector<const table_facts*>* tables,
                                                 const std::string& prefix);
    backfill_state current_queue() const;
    void set_queue(backfill_state queue);
    bool take_ended_backfills();
    void note_backfill_queue();
    // In source_signals.cpp.
    void receive_signal(std::span<const cell> row);
    void perform_waiting_signals();
    sdk::outcome perform_signal(std::string_view json);
    sdk::outcome queue_signalled(const parsed_signal& signal, const signal_selection& chosen,
                                 const std::string& prefix);

    void close();
    void choose_record_form();
    void tell_notices();
    sdk::outcome poll_snapshot(std::chrono::milliseconds timeout, sdk::source_batch& into);
    snapshot_step next_row(std::chrono::milliseconds timeout);
    bool unit_ends(bool range_ends);
    bool forget_left_out(bool at_end);
    sdk::outcome end_snapshot(sdk::source_batch& into);
    sdk::outcome poll_stream(std::chrono::milliseconds timeout, sdk::source_batch& into);
    sdk::outcome fail(const open_failure& why);
    open_failure count_try(open_failure why);
    std::optional<sdk::outcome> end_beyond_lag();
    void give(const position& at);
    void wait(std::chrono::milliseconds timeout);
    std::size_t records_max() const;

    sdk::host host_;
    source_settings settings_;
    stored_position stored_;  // what the host gave at the beginning
    column_memory columns_;
    bool distinct_keys_;
    metrics metrics_;
    server_watch watch_;
    rewrite_probe probe_;
    std::stop_source stop_;
    std::mutex stop_mutex_;
    std::condition_variable_any stop_woken_;

    phase phase_ = phase::closed;
    bool was_opened_ = false;
    std::optional<position> given_;  // what was given up to now
    type_map types_;
    std::unique_ptr<event_writer> writer_;
    opened_stream opened_;
    std::unique_ptr<snapshot> snapshot_;
    snapshot_row row_;
    snapshot_place resumed_at_;
    std::vector<oid> undefined_;  // tables of the snapshot whose definitions are due
    bool has_row_ = false;        // it is of the next batch
    std::vector<oid> left_;       // by the snapshot before, of initial_only; empty: all are read
    clock::time_point snapshot_began_;
    clock::time_point unit_began_;  // of the snapshot
    slot_mark mark_;
    std::optional<std::uint64_t> marked_at_;  // the batch before which the slot was made
    std::uint64_t claimed_in_ = 0;  // the batch that had stored_.claim; 0: an earlier task's
    std::unique_ptr<exact_events> exact_;
    std::unique_ptr<stream_events> events_;
    std::unique_ptr<replication> replication_;
    std::unique_ptr<heartbeat> heartbeat_;
    std::unique_ptr<on_stop> interrupts_;  // what is under way

    std::optional<sdk::outcome> deferred_;     // trouble behind a batch that is good
    std::optional<open_failure> lost_server_;  // a survey found that it cannot be captured any more
    bool unit_is_open_ = false;
    std::uint64_t batches_ = 0;  // that were given
    std::uint64_t committed_batches_ = 0;
    struct unconfirmed {
        std::uint64_t batch = 0;
        lsn at;
    };
    std::deque<unconfirmed> unconfirmed_;
    lsn confirmed_;  // durable, in the log that the slot is of

    bool has_request_ = false;           // or a signal, which no position includes yet
    std::uint64_t queue_stored_in_ = 0;  // the batch with the last change of the back-fill's queue
    std::vector<backfill_entry> ended_backfills_;
    std::string progress_json_;
    std::string waiting_signals_;    // from the signal table, one per line
    bool has_fresh_survey_ = false;  // it is newer than the signal that is being performed

    std::optional<std::vector<std::string>> loading_;  // topics; none: not known yet
    // The lists of sdk::table_details_partition.
    struct load_details {
        std::vector<std::string> partial = {};
        std::vector<std::string> unfinished = {};

        bool operator==(const load_details&) const = default;
    } load_details_;
    bool are_details_due_ = false;
    bool loading_is_stale_ = false;
    std::string loading_queue_;       // the back-fill's state that loading_ reflects
    std::set<std::string> suspects_;  // topics whose tables await a survey
    std::set<std::string> waiting_;   // tables whose back-fill is owed, but not queued
    std::map<oid, lsn> named_at_;     // the survey that found a table renamed, or a root stale
    std::set<std::string> known_topics_;
    std::map<std::string, std::uint32_t> due_topics_;  // for the host to create, with table ids
    std::vector<std::string> untruncated_;             // those of them that get no truncate event
    std::vector<std::string> given_topics_;

    // Of the batch that was given last.
    struct {
        std::string log;
        std::string tables;
        std::string claim;
        std::string columns;
        std::string earlier;
        earlier_events of_earlier;
        std::string details;
    } offsets_;
    std::vector<weir_position> positions_;
    bool tables_are_due_ = false;
    clock::time_point position_given_at_;
    clock::time_point heartbeat_given_at_ = clock::now();
    std::int64_t slot_tries_ = 0;  // while somebody else had it
    std::set<std::string, std::less<>> reported_;
    std::set<std::string, std::less<>> findings_;  // of the last survey
    std::vector<std::string> problems_;            // likewise
    bool needs_survey_ = false;                    // although the watch has seen no change
    std::vector<std::string> forbidden_;           // tables whose back-fill waits for a privilege
    clock::time_point tables_due_;                 // after a look that failed
    clock::time_point former_since_;               // when the stream of a former publication began
    bool lacks_publication_ = false;               // for the next open()
    bool lacked_publication_ = false;              // it was looked for
    // Of a source that had finished before this task. Undoing the edit ends the flaw.
    struct {
        std::optional<clock::time_point> due_at;
        std::string flaw;
    } database_check_;
    // The forms of new records. The flaw is not stored before a record has such a form.
    struct {
        record_forms forms;
        std::string flaw;
    } edit_;
};

}  // namespace weir::connectors::postgres
