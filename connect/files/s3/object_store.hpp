// object_store: the requests to one bucket that the sinks need. Calls block. Thread safe.
//
// A request is repeated twice after a temporary error, and once with renewed credentials. Every
// failure heals: an operator can correct what the store refuses. After a failure it is unknown
// whether the store has performed the request.
#pragma once

#include <span>

#include "connect/files/failure.hpp"
#include "connect/files/s3/credential_chain.hpp"

namespace weir::connect::files::s3 {

struct stored_object {
    std::string body;
    std::string etag;
    std::string token;  // of the upload that made it
};

struct upload_name {
    std::string key;
    std::string id;
};

class object_store {
  public:
    object_store(store_options options, const sdk::host& host);

    const store_options& options() const { return options_; }
    std::string url_of(std::string_view key) const;
    void request_stop() { watch_.is_stopping = true; }

    // Nothing if there is no such object.
    result<std::optional<stored_object>> get(const std::string& key);
    result<std::optional<stored_object>> head(const std::string& key);
    // The object must have these bytes, and they must be fewer than client_options::body_bytes_max.
    result<std::string> get_range(const std::string& key, std::uint64_t offset, std::uint64_t size);
    // The keys that begin with `prefix`, each up to its next slash.
    result<std::vector<std::string>> list(const std::string& prefix);
    result<> put(const std::string& key, std::string body);
    // Replaces the object with that ETag, or creates one if `etag` is empty. Returns the new ETag,
    // or nothing if the condition fails.
    result<std::optional<std::string>> put_if(const std::string& key, const std::string& etag,
                                              std::string body);
    result<> remove(const std::string& key);

    // The object will have `token`.
    result<upload_name> create_upload(const std::string& key, std::string_view token);
    // Returns the ETag. Needs a restart if the upload is gone. Parts count from 1.
    result<std::string> upload_part(const upload_name& upload, std::size_t number,
                                    std::shared_ptr<const std::string> body);
    // Creates the object unless the key has one. Returns whether the object is that of this upload,
    // also if an earlier call has completed it. Otherwise the upload can never be completed.
    result<bool> complete(const upload_name& upload, std::span<const std::string> etags,
                          std::string_view token);
    result<> abort(const upload_name& upload);

    // Writes a small object to learn whether the store obeys the conditions of writes. If not,
    // put_if() omits them from then on. No other call may run at the same time.
    result<bool> probe(const std::string& key);
    bool obeys_conditions() const { return obeys_conditions_; }

  private:
    struct call {
        std::string_view action;  // for messages: "cannot ACTION s3://..."
        const char* method = "";
        std::string_view key;
        std::string query = {};
        std::vector<std::pair<std::string, std::string>> headers = {};
        std::shared_ptr<const std::string> body = {};
        std::pair<std::string, std::string> condition = {};
    };
    struct reply : web::answer {
        std::string code;  // of S3's error
        std::string login_source;
    };

    reply perform(const call& what);
    reply attempt(const call& what, const std::string& checksum);
    call put_call(const std::string& key, const std::string& etag, std::string body) const;
    result<bool> try_conditions(const std::string& key);
    std::unexpected<failure> failed(const call& what, const reply& got) const;
    result<std::optional<stored_object>> read(const char* method, const std::string& key);

    store_options options_;
    request_watch watch_;
    transport transport_;
    credential_chain credentials_;
    // What probe() has learned.
    bool obeys_conditions_ = true;
    bool quotes_etags_ = true;
    std::atomic<bool> completes_conditionally_ = true;
};

}  // namespace weir::connect::files::s3
