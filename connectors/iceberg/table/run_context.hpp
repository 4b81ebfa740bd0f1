// run_context: what the tables of one run share. Belongs to the task's thread.
#pragma once

#include "connect/files/parquet/writer.hpp"
#include "connectors/iceberg/catalog/catalog.hpp"
#include "connectors/iceberg/options.hpp"
#include "connectors/iceberg/rows/key_index.hpp"
#include "connectors/iceberg/storage/storage_pool.hpp"

namespace weir::connectors::iceberg {

// What a simulation replaces. What is null is the real one.
struct surroundings {
    const parquet::library* library = nullptr;
    std::shared_ptr<catalog> tables = nullptr;
    std::int64_t (*wall_ms)() = base::wall_ms;
    std::int64_t wait_ms_max = 20'000;  // after temporary errors
    // Takes the jobs of the maintenance threads, which must run in order.
    std::function<void(std::function<void()>)> defer = {};
    bool is_read_only = false;  // loading a table repairs nothing
};

struct run_counts {
    std::int64_t snapshots = 0;
    std::int64_t merges = 0;
    std::int64_t conflicts = 0;
    std::int64_t expired = 0;
    std::atomic<std::int64_t> removed_files = 0;
    std::int64_t unfit_values = 0;
};

class run_context {
  public:
    run_context(sink_options given, const sdk::host& host, surroundings parts = {});

    // Logs the first warning of each subject.
    void warn_once(const std::string& subject, const std::string& text);
    // Any thread may call it.
    void request_stop();

    const sink_options options;
    const std::string run;
    patience waits;
    storage_pool storages;
    surroundings around;
    index_room room;
    run_counts counts;

  private:
    std::set<std::string> warned_;
};

// Loads Parquet, unless the options have an error.
std::expected<const parquet::library*, std::string> library_for(const sink_options& options);

}  // namespace weir::connectors::iceberg
