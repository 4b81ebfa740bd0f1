// object_upload: the bytes of one file on their way to a multipart upload. Full parts are sent in
// the background while records arrive; the rest waits in memory or in the spill file. One thread at
// a time.
#pragma once

#include <deque>
#include <future>

#include "connect/files/disk.hpp"
#include "connect/files/s3/object_store.hpp"
#include "connect/files/spill_file.hpp"
#include "connectors/file/sink/index.hpp"

namespace weir::connectors::file::sink {

using namespace connect::files;

struct upload_part {
    s3::upload_name upload;
    std::size_t number = 0;
    std::shared_ptr<std::string> body;  // null once the store has it, or nobody needs it
    std::string etag = {};
};

// The parts that a task sends in the background, of all its uploads.
class part_sender {
  public:
    // `store` outlives it.
    part_sender(s3::object_store& store, std::size_t parallel_max)
        : store_(store), parallel_max_(parallel_max) {}

    // Waits until another part may be sent. A part that has failed is sent again.
    [[nodiscard]] result<> make_room() { return wait_until(parallel_max_ - 1); }
    [[nodiscard]] result<> wait_for_all() { return wait_until(0); }
    // Frees the parts that have arrived, without waiting.
    void collect();
    void send(std::shared_ptr<upload_part> part);
    // The memory of a part that has arrived, or an empty string. New memory would cost page faults.
    std::string take_spare() { return std::exchange(spare_, {}); }

  private:
    result<> wait_until(std::size_t count);

    struct entry {
        std::shared_ptr<upload_part> part;
        std::future<result<std::string>> etag;  // not valid after a failure
    };
    s3::object_store& store_;
    std::size_t parallel_max_;
    std::deque<entry> under_way_;
    std::string spare_;
};

class object_upload {
  public:
    enum class stage : std::uint8_t {
        open,
        sealed,     // it has all its bytes
        listed,     // the index may have it as finished, so only recovery may abort it
        completed,  // the object exists
    };

    // The references outlive it.
    object_upload(s3::object_store& store, part_sender& sender, spill_file& spill)
        : store_(store), sender_(sender), spilled_(spill) {}
    ~object_upload();

    void add(std::string_view data);
    bool has_full_part() const { return waiting_bytes() >= store_.options().part_bytes; }
    // The buffer may have twice its size, as all that the sink counts.
    std::size_t memory_bytes() const { return std::max(buffer_.size(), buffer_.capacity() / 2); }
    std::size_t waiting_bytes() const { return spilled_.size() + buffer_.size(); }
    [[nodiscard]] result<> spill();

    // These need `name`.
    [[nodiscard]] result<> send_full_parts();
    // Blocks until the store has all bytes. The sender must be idle.
    [[nodiscard]] result<> send_rest();
    std::vector<std::string> etags() const;

    finished_file file;
    stage at = stage::open;
    s3::upload_name name;  // without an id until the upload is created
    std::string token;

  private:
    result<> cut_part();

    s3::object_store& store_;
    part_sender& sender_;
    spilled_bytes spilled_;
    std::string buffer_;  // follows `spilled_`
    std::vector<std::shared_ptr<upload_part>> parts_;
};

}  // namespace weir::connectors::file::sink
