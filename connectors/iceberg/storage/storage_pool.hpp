// storage_pool: gives each table its storage, and shares those with the same login. Thread safe.
#pragma once

#include "connectors/iceberg/format/metadata.hpp"
#include "connectors/iceberg/storage/bucket_storage.hpp"
#include "connectors/iceberg/storage/directory_storage.hpp"

namespace weir::connectors::iceberg {

// The credentials among a catalog's properties for a table, if it has any.
std::optional<s3::credentials> vended_credentials(const property_map& config);

class storage_pool {
  public:
    // `waits` outlives it.
    storage_pool(s3::store_options options, sdk::confinement limits, const patience& waits)
        : options_(std::move(options)),
          directories_(make_directory_storage(std::move(limits))),
          waits_(waits) {}

    // `config` has the catalog's properties for the table, which fill what the options leave open.
    // If it has credentials, `renew` fetches the properties again.
    result<std::shared_ptr<storage>> storage_for(const std::string& location,
                                                 const property_map& config = {},
                                                 std::function<result<property_map>()> renew = {});
    void request_stop();

  private:
    s3::store_options options_;
    std::shared_ptr<storage> directories_;
    const patience& waits_;
    std::mutex mutex_;
    std::map<std::string, std::shared_ptr<bucket_storage>> buckets_;
};

}  // namespace weir::connectors::iceberg
