#include "connectors/postgres/source/stream_phase.hpp"

#include <algorithm>

#include "base/time/clock.hpp"

namespace weir::connectors::postgres {
namespace {

using std::chrono::milliseconds;

// How often a source that streams a former publication checks whether it can switch.
constexpr milliseconds former_again{10'000};

}  // namespace

void stream_phase::follow_slot() {
    // The places so far are in the log of another slot, or of another server.
    if (!task_.opened.continues) {
        confirmed_ = {};
        for (auto& each : unconfirmed_)
            each.at = {};
    }
    confirmed_ = std::max(confirmed_, task_.opened.flushed);
}

std::expected<void, open_failure> stream_phase::connect() {
    if (auto began = start_stream(task_.settings, *task_.opened.replication, task_.opened.at);
        !began)
        return began;
    replication_ = std::make_unique<replication>(
        std::move(task_.opened.replication),
        replication_options{.status_interval = task_.settings.status_interval,
                            .server_ends = [this] { return task_.watch.server_ends(); }},
        confirmed_);
    return {};
}

void stream_phase::attach() {
    const auto& opened = task_.opened;
    task_.events->attach(*replication_, *opened.catalogue, opened);
    task_.events->stop_at(opened.exporter ? opened.exported_at
                                          : opened.former_until.value_or(lsn()));
    attached_at_ = clock::now();
}

void stream_phase::start_heartbeat() {
    const auto& settings = task_.settings;
    if (heartbeat_ || settings.heartbeat <= milliseconds(0)) return;
    heartbeat_ = std::make_unique<heartbeat>(
        task_.host,
        heartbeat_options{.server = server_of(settings, {}, task_.opened.catalogue->place()),
                          .every = settings.heartbeat,
                          .statement = settings.heartbeat_statement,
                          .slot = settings.slot.name});
}

void stream_phase::request_stop() {
    replication_->request_stop();
    task_.opened.catalogue->interrupt();
}

void stream_phase::disconnect() {
    task_.events->detach();
    replication_.reset();
}

void stream_phase::close() {
    if (task_.events) task_.events->detach();
    heartbeat_.reset();
    replication_.reset();
}

bool stream_phase::should_reopen() const {
    return task_.opened.is_former && !task_.opened.former_until && !task_.events->is_open() &&
           clock::now() - attached_at_ >= former_again;
}

void stream_phase::write_heartbeat() {
    if (!task_.settings.heartbeat_records || task_.events->is_open()) return;
    const auto now = clock::now();
    if (now - heartbeat_given_at_ < task_.settings.heartbeat) return;
    heartbeat_given_at_ = now;
    task_.writer->heartbeat(base::wall_us());
}

bool stream_phase::confirm() {
    lsn done;
    while (!unconfirmed_.empty() && unconfirmed_.front().batch <= task_.committed_batches) {
        if (marked_at_ && unconfirmed_.front().batch > *marked_at_) {
            marked_at_.reset();
            mark_.clear();
        }
        done = std::max(done, unconfirmed_.front().at);
        unconfirmed_.pop_front();
    }
    if (!done.is_set()) return false;
    confirmed_ = std::max(confirmed_, done);
    if (replication_) replication_->confirm(confirmed_);
    return true;
}

}  // namespace weir::connectors::postgres
