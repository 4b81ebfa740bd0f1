// partition_objects: the partition_store of a bucket. A file in progress is a multipart upload, and
// a conditional write of the index fences the previous task. finish() only queues a file, and
// bucket_writer publishes those of all partitions together.
//
// One thread at a time, except that upload() and complete() may run for several files at once.
#pragma once

#include <list>

#include "connectors/file/sink/object_upload.hpp"
#include "connectors/file/sink/partition_store.hpp"

namespace weir::connectors::file::sink {

class bucket_writer;

class partition_objects final : public partition_store {
  public:
    // The references outlive it.
    partition_objects(bucket_writer& bucket, const sink_options& options, std::string topic,
                      std::int32_t partition);
    ~partition_objects() override;

    result<std::string> open(origin from, lock_watch& watch) override;
    result<> release(std::int64_t committed) override;
    result<std::unique_ptr<writable>> begin(const begun_file& file) override;
    result<> finish(const finished_file& file) override;
    void abandon(const begun_file& file) override;
    std::int64_t may_commit(std::int64_t offset) override;
    bool is_held_back() const override;

    // The steps of publishing the sealed files, in their order. Each may be repeated.
    [[nodiscard]] result<> upload(object_upload& file);
    [[nodiscard]] result<> list_uploaded();
    [[nodiscard]] result<> complete(object_upload& file);
    [[nodiscard]] result<> note_completed();

  private:
    class open_upload;

    result<bool> has_index() override;
    result<> write_index() override;
    result<> remove(const finished_file& file) override;

    std::list<object_upload>::iterator find_open(const begun_file& file);
    result<> create(object_upload& file);
    result<> send_full_parts(object_upload& file);
    result<partition_index> read_index();
    result<partition_index> take_index();
    result<> recover(const std::vector<listed_upload>& uploads);
    partition_index object_index();

    bucket_writer& bucket_;
    s3::object_store& store_;
    std::string key_;    // of the index
    std::string token_;  // of this task
    std::string etag_;   // of the index; empty if there is none
    std::int64_t serial_ = 0;
    std::int64_t pruned_below_ = -1;
    bool is_etag_known_ = true;
    bool lists_begun_ = true;  // the index has every upload with a part
    std::list<object_upload> uploads_;
};

}  // namespace weir::connectors::file::sink
