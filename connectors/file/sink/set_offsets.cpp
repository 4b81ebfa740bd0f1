// Makes the indexes of a stopped sink follow a change of its offsets. After a crash, an index
// cannot tell such a change from records that merely arrive again, and would skip them.
#include <algorithm>
#include <thread>

#include "base/time/clock.hpp"
#include "connectors/file/sink/bucket_writer.hpp"
#include "connectors/file/sink/file_sink.hpp"
#include "connectors/file/sink/partition_files.hpp"

namespace weir::connectors::file::sink {

namespace {

result<> rewind_objects(const sink_options& options, std::span<const weir_partition> partitions) {
    spill_file unused(options.data_dir);
    bucket_writer bucket({}, options, unused);
    if (auto probed = bucket.probe(); !probed) return probed;
    std::deque<partition_objects> stores;
    for (const auto& each : partitions)
        stores.emplace_back(bucket, options, std::string(sdk::view(each.topic)), each.partition);
    return bucket_writer::for_each(stores.size(), [&](std::size_t at) {
        lock_watch none;
        return stores[at].rewind(partitions[at].offset, none);
    });
}

}  // namespace

sdk::outcome file_sink::set_offsets(const sdk::host&, const sdk::settings& settings,
                                    std::span<const weir_partition> partitions) {
    // Long enough to take the locks of a frozen task.
    constexpr std::int64_t lock_wait_ms_max = 8000;
    std::vector<finding> wrong;
    const auto options = read_options(settings, wrong);
    if (!options.path.has_offset()) return sdk::ok();
    if (options.store) {
        if (!wrong.empty()) return sdk::fatal(wrong[0].first + ": " + wrong[0].second);
        const auto done = rewind_objects(options, partitions);
        return done ? sdk::ok() : outcome_of(done.error());
    }
    const auto machine = make_posix_disk(options.sync, sdk::confinement::of(settings));
    std::vector<weir_partition> waiting(partitions.begin(), partitions.end());
    lock_watch watch;
    for (const auto until_ms = base::steady_ms() + lock_wait_ms_max;;) {
        watch.set_time(base::steady_ms());
        for (const auto& each : std::exchange(waiting, {})) {
            partition_files files(*machine, options, std::string(sdk::view(each.topic)),
                                  each.partition);
            const auto done = files.rewind(each.offset, watch);
            if (done) continue;
            if (!done.error().is_locked || base::steady_ms() >= until_ms)
                return outcome_of(done.error());
            waiting.push_back(each);
        }
        if (waiting.empty()) return sdk::ok();
        std::this_thread::sleep_for(std::chrono::milliseconds(250));
    }
}

}  // namespace weir::connectors::file::sink
