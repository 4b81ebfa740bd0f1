#include "broker/raft/metadata_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <limits>

#include "base/ensure.hpp"
#include "base/log.hpp"
#include "broker/log/batch_walker.hpp"

namespace weir::broker::raft {
namespace {

constexpr std::uint32_t replay_bytes = 1024 * 1024;

log::log_config metadata_log_config() {
    log::log_config config;
    config.deletes = false;
    config.retention_ms = -1;
    config.segment_bytes = 8L * 1024 * 1024;
    config.segment_ms = std::numeric_limits<std::int64_t>::max();
    config.max_message_bytes = 64 * 1024 * 1024;
    config.file_delete_delay_ms = 0;
    return config;
}

}  // namespace

metadata_log::metadata_log(io::disk& disk, io::shard& home)
    : disk_(disk), home_(home), synced_(home), sync_thread_(home, "sync-metadata") {}

std::expected<std::unique_ptr<metadata_log>, std::string> metadata_log::open(
    io::disk& disk, io::shard& home, offset recovery_point) {
    auto made = std::unique_ptr<metadata_log>(new metadata_log(disk, home));
    if (auto opened = made->open_records(recovery_point); !opened) {
        return std::unexpected(opened.error().message);
    }
    auto state = read_quorum_state(disk);
    if (!state) return std::unexpected(state.error());
    made->state_ = std::move(*state);
    return made;
}

io::disk_result<void> metadata_log::open_records(offset recovery_point) {
    const auto snapshots = list_snapshots(disk_);
    if (!snapshots.empty()) snapshot_ = snapshots.back();
    const auto covered = snapshot_ ? snapshot_->end : offset(0);
    auto opened = log::partition_log::open(
        disk_, memory_,
        {.directory = metadata_directory,
         .config = metadata_log_config(),
         .recovery_point = recovery_point > covered ? recovery_point : offset(0),
         .refuse_damage = true});
    if (!opened) return std::unexpected(opened.error());
    log_ = std::move(*opened);
    committed_at_open_ = std::max(recovery_point, covered);
    if (log_->start_offset() > covered) {
        return std::unexpected(io::disk_error{
            .code = EBADMSG,
            .message = fmt::format(
                "{}: the log begins at offset {}, and there is no snapshot of the earlier records",
                metadata_directory, log_->start_offset())});
    }
    if (log_->start_offset() == covered) return {};
    // The node may have stopped between the download of a snapshot and the removal of its log.
    const bool continues =
        log_->end_offset() >= covered && log_->epochs().epoch_of(covered - 1) == snapshot_->epoch;
    return continues ? io::disk_result<void>() : log_->restart_at(covered);
}

log_tip metadata_log::tip() const {
    const auto before_log = snapshot_ ? snapshot_->epoch : leader_epoch(0);
    return {.end = log_->end_offset(),
            .last_epoch = std::max(log_->epochs().latest(), before_log),
            .durable = log_->flushed_offset()};
}

void metadata_log::store(quorum_state state) {
    if (is_offline()) return;
    if (auto saved = write_quorum_state(disk_, state); !saved) return fail(saved.error());
    state_ = std::move(state);
}

void metadata_log::append(base::bytes batch, leader_epoch epoch) {
    if (is_offline()) return;
    const log::append_context context{
        .epoch = epoch, .wall_ms = home_.wall_ms(), .origin = log::append_origin::coordinator};
    const auto appended = log_->append_as_leader(batch, context);
    if (appended) return start_sync();
    fail(log_->offline_reason().value_or(
        io::disk_error{.code = EINVAL, .message = appended.error().message}));
}

void metadata_log::append_from_leader(base::bytes_view batches, leader_epoch epoch) {
    if (is_offline() || batches.empty()) return;
    const auto done =
        log_->append_as_follower(batches, {.epoch = epoch, .wall_ms = home_.wall_ms()});
    done ? start_sync() : fail(done.error());
}

void metadata_log::truncate_to(offset end) {
    // A running sync would mark the records that replace these as durable.
    ensure(!is_syncing_);
    if (auto done = log_->truncate_to(end); !done) fail(done.error());
}

void metadata_log::install_snapshot(const snapshot_id& id, base::bytes_view content) {
    ensure(!is_syncing_);
    auto done = io::replace_file(disk_, snapshot_path(id), content);
    if (done) done = log_->restart_at(id.end);
    done ? take_snapshot(id) : fail(done.error());
}

void metadata_log::take_snapshot(const snapshot_id& id) {
    if (!snapshot_ || snapshot_->end <= id.end) snapshot_ = id;
    for (const auto& each : list_snapshots(disk_)) {
        if (each != *snapshot_) (void)disk_.remove(snapshot_path(each));
    }
}

io::disk_result<std::shared_ptr<io::file>> metadata_log::open_snapshot() const {
    return disk_.open(snapshot_path(*snapshot_), io::open_mode::read);
}

io::task<void> metadata_log::save_snapshot(snapshot_id id,
                                           std::function<std::vector<base::bytes>()> make_values) {
    io::disk_result<void> saved;
    auto save = [&, wall_ms = home_.wall_ms()] {
        saved =
            io::replace_file(disk_, snapshot_path(id), make_snapshot(id, make_values(), wall_ms));
    };
    auto thread = io::blocking_thread::or_shard(home_, "snapshot");
    io::run_blocking saving(home_, thread, std::move(save));
    co_await saving;
    if (!saved) {
        base::log_warn("could not write a metadata snapshot: {}", saved.error().message);
        co_return;
    }
    // Followers that are a little behind can still fetch records instead of the whole snapshot.
    const auto keep_from = snapshot_ ? snapshot_->end : offset(0);
    take_snapshot(id);
    if (is_offline() || log_->delete_records(keep_from, id.end) != error_code::none) co_return;
    // The second call removes the files that the first one has renamed.
    log_->housekeep(home_.wall_ms(), id.end);
    log_->housekeep(home_.wall_ms(), id.end);
    if (log_->is_offline()) fail(*log_->offline_reason());
}

std::expected<io::file_slice, error_code> metadata_log::read(offset from, std::uint32_t bytes_max) {
    return log_->read(from, bytes_max, log_->end_offset(), true);
}

std::optional<metadata_log::batch_identity> metadata_log::last_batch() {
    const auto slice = read(log_->end_offset() - 1, 1);
    if (!slice || slice->length == 0) return std::nullopt;
    log::batch_walker walker(*slice->from, slice->position, slice->position + slice->length);
    const auto last = walker.next();
    if (!last) return std::nullopt;
    const auto base = last->header.base_offset();
    const auto before_log = snapshot_ ? snapshot_->epoch : leader_epoch(0);
    if (base <= log_->start_offset() && base != (snapshot_ ? snapshot_->end : offset(0))) {
        return std::nullopt;
    }
    return batch_identity{.base = base,
                          .epoch = last->header.partition_leader_epoch(),
                          .epoch_before = base > log_->start_offset()
                                              ? log_->epochs().epoch_of(base - 1)
                                              : before_log,
                          .crc = last->header.crc()};
}

std::expected<offset, std::string> metadata_log::replay(offset from, offset until,
                                                        const value_sink& each) {
    const auto slice = log_->read(from, replay_bytes, until, true);
    if (!slice || slice->length == 0) {
        return std::unexpected(
            fmt::format("{}: offset {} cannot be read", metadata_directory, from));
    }
    base::bytes scratch;
    log::batch_walker walker(*slice->from, slice->position, slice->position + slice->length);
    while (const auto batch = walker.next_verified()) {
        from = batch->header.next_offset();
        if (auto taken = take_values(batch->header, scratch, each); !taken) {
            return std::unexpected(taken.error());
        }
    }
    if (walker.failure()) return std::unexpected(walker.failure()->message);
    if (walker.damage()) return std::unexpected(walker.damage_text());
    return from;
}

void metadata_log::start_sync() {
    if (is_syncing_ || is_offline()) return;
    auto work = log_->take_flush_work();
    if (log_->is_offline()) return fail(*log_->offline_reason());
    if (work.empty()) return;
    is_syncing_ = true;
    sync_began_ = home_.now();
    sync_thread_.post([this, work = std::move(work)] {
        home_.post([this, up_to = work.up_to, outcome = work.carry_out(disk_)] {
            finish_sync(up_to, outcome);
        });
    });
}

void metadata_log::finish_sync(offset up_to, const io::disk_result<void>& outcome) {
    ensure(is_syncing_);
    is_syncing_ = false;
    if (outcome) {
        log_->flushed(up_to);
        start_sync();
    } else {
        log_->failed(outcome.error());
        fail(outcome.error());
    }
    synced_.notify_all();
    on_change_();
}

void metadata_log::fail(const io::disk_error& error) {
    if (is_offline()) return;
    failure_ = error.message;
    may_come_back_ = io::is_passing(error) || (is_replicated_ && io::is_io_error(error));
    base::log_error(
        "the metadata log is offline until {}: topics and configs cannot be changed: {}",
        may_come_back_ ? "the cause is resolved" : "the broker is restarted", failure_);
    on_change_();
}

bool metadata_log::come_back(offset committed) {
    if (!may_come_back_ || is_syncing_ || !io::has_room(disk_)) return false;
    auto opened = open_records(committed);
    if (opened) opened = log_->sync_from(committed);
    if (opened) opened = write_quorum_state(disk_, state_);
    failure_ = opened ? "" : opened.error().message;
    if (opened) base::log_info("the metadata log is back online");
    return opened.has_value();
}

io::task<void> metadata_log::stop() {
    on_change_ = [] {};
    while (is_syncing_)
        co_await synced_.wait();
    (void)log_->close();
}

}  // namespace weir::broker::raft
