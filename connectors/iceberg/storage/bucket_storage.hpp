// bucket_storage: storage in the buckets of one S3 endpoint, with one login.
#pragma once

#include "connect/files/s3/object_store.hpp"
#include "connectors/iceberg/storage/patience.hpp"
#include "connectors/iceberg/storage/storage.hpp"

namespace weir::connectors::iceberg {

struct object_name {
    std::string bucket;
    std::string key;
};
// Of s3://, s3a:// or s3n://; nothing for another location.
std::optional<object_name> object_at(std::string_view location);

class bucket_storage final : public storage {
  public:
    // The bucket of `options` is ignored. `waits` outlives it.
    bucket_storage(s3::store_options options, const patience& waits)
        : options_(std::move(options)), waits_(waits) {}

    result<std::unique_ptr<file_output>> create(const std::string& location) override;
    // Refuses a store that ignores the conditions of writes.
    result<bool> publish(const std::string& location, const std::string& bytes) override;
    result<> replace(const std::string& location, const std::string& bytes) override;
    result<std::optional<std::string>> find(const std::string& location) override;
    using storage::read;
    result<std::string> read(const std::string& location, std::uint64_t offset,
                             std::uint64_t size) override;
    result<std::vector<std::string>> list(const std::string& prefix) override;
    result<> remove(const std::string& location) override;

    void request_stop();

  private:
    struct located {
        s3::object_store& store;
        std::string key;
    };
    result<located> locate(const std::string& location);
    // Calls `request(store, key)` with patience.
    template <class Request>
    auto perform(const std::string& location, const Request& request);

    s3::store_options options_;
    const patience& waits_;
    std::mutex mutex_;
    std::map<std::string, s3::object_store> stores_;  // by bucket
    std::atomic<bool> obeys_conditions_ = false;      // as far as a test has shown
};

}  // namespace weir::connectors::iceberg
