#include "connectors/iceberg/storage/bucket_storage.hpp"

#include "connectors/iceberg/storage/random_id.hpp"

namespace weir::connectors::iceberg {
namespace {

constexpr std::uint64_t range_bytes_max = std::uint64_t{32} << 20;

// A file of less than one part is a single request.
class object_output final : public file_output {
  public:
    object_output(s3::object_store& store, std::string key, const patience& waits)
        : store_(store), upload_{std::move(key), {}}, waits_(waits) {}
    ~object_output() override {
        if (!upload_.id.empty()) (void)store_.abort(upload_);
    }

    result<> append(std::string_view bytes) override {
        for (const auto part_bytes = store_.options().part_bytes; !bytes.empty();) {
            if (auto sent = part_.size() == part_bytes ? send_part() : result<>(); !sent)
                return sent;
            const auto taken = bytes.substr(0, part_bytes - part_.size());
            part_ += taken;
            bytes.remove_prefix(taken.size());
        }
        return {};
    }

    result<> finish() override {
        if (upload_.id.empty()) return waits_.retry([&] { return store_.put(upload_.key, part_); });
        if (auto sent = send_part(); !sent) return sent;
        const auto is_ours = waits_.retry([&] { return store_.complete(upload_, etags_, token_); });
        if (!is_ours) return std::unexpected(is_ours.error());
        upload_.id.clear();
        if (!*is_ours)
            return restart_for("the upload of " + store_.url_of(upload_.key) + " was aborted");
        return {};
    }

  private:
    result<> send_part() {
        if (upload_.id.empty()) {
            token_ = random_token();
            auto begun = waits_.retry([&] { return store_.create_upload(upload_.key, token_); });
            if (!begun) return std::unexpected(begun.error());
            upload_ = std::move(*begun);
        }
        const auto body = std::make_shared<const std::string>(std::exchange(part_, {}));
        auto etag =
            waits_.retry([&] { return store_.upload_part(upload_, etags_.size() + 1, body); });
        if (!etag) return std::unexpected(etag.error());
        etags_.push_back(std::move(*etag));
        return {};
    }

    s3::object_store& store_;
    s3::upload_name upload_;
    const patience& waits_;
    std::string token_;
    std::string part_;
    std::vector<std::string> etags_;
};

}  // namespace

std::optional<object_name> object_at(std::string_view location) {
    if (!location.starts_with("s3://") && !location.starts_with("s3a://") &&
        !location.starts_with("s3n://"))
        return std::nullopt;
    location.remove_prefix(location.find('/') + 2);
    const auto end = std::min(location.find('/'), location.size());
    return object_name{std::string(location.substr(0, end)),
                       std::string(location.substr(std::min(end + 1, location.size())))};
}

result<bucket_storage::located> bucket_storage::locate(const std::string& location) {
    auto name = object_at(location);
    if (!name || !s3::is_bucket_name(name->bucket))
        return std::unexpected(failure{location + " is not a location in S3"});
    const std::scoped_lock lock(mutex_);
    auto found = stores_.find(name->bucket);
    if (found == stores_.end()) {
        auto options = options_;
        options.bucket = name->bucket;
        std::string error;
        s3::locate(options, [&](std::string_view option, const std::string& reason) {
            error = std::string(option) + " " + reason;
        });
        if (!error.empty()) return std::unexpected(failure{error});
        found = stores_.try_emplace(name->bucket, std::move(options), waits_.host()).first;
        if (waits_.is_stopping()) found->second.request_stop();
    }
    return located{found->second, std::move(name->key)};
}

template <class Request>
auto bucket_storage::perform(const std::string& location, const Request& request) {
    const auto at = locate(location);
    return waits_.retry(
        [&] { return at ? request(at->store, at->key) : std::unexpected(at.error()); });
}

void bucket_storage::request_stop() {
    const std::scoped_lock lock(mutex_);
    for (auto& [bucket, store] : stores_)
        store.request_stop();
}

result<std::unique_ptr<file_output>> bucket_storage::create(const std::string& location) {
    const auto at = locate(location);
    if (!at) return std::unexpected(at.error());
    return std::make_unique<object_output>(at->store, at->key, waits_);
}

result<bool> bucket_storage::publish(const std::string& location, const std::string& bytes) {
    if (!obeys_conditions_) {
        const auto probe = location + "." + random_token() + ".tmp";
        const auto put = [](auto& store, const auto& key) {
            return store.put_if(key, "", "probe");
        };
        auto etag = perform(probe, put);
        if (etag && *etag) etag = perform(probe, put);
        if (!etag) return std::unexpected(etag.error());
        (void)remove(probe);
        if (*etag)
            return restart_for(
                "the object store ignores If-None-Match, so it cannot fence commits; use a "
                "catalog");
        obeys_conditions_ = true;
    }
    const auto etag = perform(
        location, [&](auto& store, const auto& key) { return store.put_if(key, "", bytes); });
    if (!etag) return std::unexpected(etag.error());
    if (*etag) return true;
    // A repeated request finds the object of its first attempt.
    const auto found = find(location);
    if (!found) return std::unexpected(found.error());
    return *found == bytes;
}

result<> bucket_storage::replace(const std::string& location, const std::string& bytes) {
    return perform(location, [&](auto& store, const auto& key) { return store.put(key, bytes); });
}

result<std::optional<std::string>> bucket_storage::find(const std::string& location) {
    auto found = perform(location, [](auto& store, const auto& key) { return store.get(key); });
    if (!found) return std::unexpected(found.error());
    if (!*found) return std::nullopt;
    return std::move((*found)->body);
}

result<std::string> bucket_storage::read(const std::string& location, std::uint64_t offset,
                                         std::uint64_t size) {
    std::string out;
    while (out.size() < size) {
        auto part = perform(location, [&](auto& store, const auto& key) {
            return store.get_range(key, offset + out.size(),
                                   std::min(size - out.size(), range_bytes_max));
        });
        if (!part || part->size() == size) return part;
        out += *part;
    }
    return out;
}

result<std::vector<std::string>> bucket_storage::list(const std::string& prefix) {
    auto keys = perform(prefix, [](auto& store, const auto& key) { return store.list(key); });
    if (!keys) return keys;
    const auto root = prefix.substr(0, prefix.size() - object_at(prefix)->key.size());
    for (auto& each : *keys)
        each.insert(0, root);
    return keys;
}

result<> bucket_storage::remove(const std::string& location) {
    const auto at = locate(location);
    return at ? at->store.remove(at->key) : std::unexpected(at.error());
}

}  // namespace weir::connectors::iceberg
