#include "connectors/iceberg/table/run_context.hpp"

#include "connectors/iceberg/catalog/path_catalog.hpp"
#include "connectors/iceberg/catalog/rest_catalog.hpp"
#include "connectors/iceberg/storage/random_id.hpp"

namespace weir::connectors::iceberg {

std::expected<const parquet::library*, std::string> library_for(const sink_options& options) {
    if (options.errors.empty()) return parquet::load_library();
    return std::unexpected(options.errors[0].first + ": " + options.errors[0].second);
}

run_context::run_context(sink_options given, const sdk::host& host, surroundings parts)
    : options(std::move(given)),
      run(random_token()),
      waits(host, parts.wait_ms_max),
      storages(options.store, options.limits, waits),
      around(std::move(parts)),
      room{options.memory_bytes / 4, options.data_dir} {
    if (around.tables) return;
    // read_options() has accepted the warehouse.
    around.tables = options.catalog
                        ? make_rest_catalog(*options.catalog, storages, waits)
                        : make_path_catalog(options.warehouse,
                                            storages.storage_for(options.warehouse + '/').value(),
                                            !around.is_read_only);
}

void run_context::warn_once(const std::string& subject, const std::string& text) {
    constexpr std::size_t warnings_max = 1000;
    if (warned_.size() < warnings_max && warned_.insert(subject).second) waits.host().warn(text);
}

void run_context::request_stop() {
    waits.request_stop();
    storages.request_stop();
    around.tables->request_stop();
}

}  // namespace weir::connectors::iceberg
