#include "connectors/file/sink/partition_objects.hpp"

#include <algorithm>

#include "connect/sdk/format_version.hpp"
#include "connectors/file/sink/bucket_writer.hpp"

namespace weir::connectors::file::sink {
namespace {

using stage = object_upload::stage;

constexpr int index_attempts_max = 4;
constexpr std::ptrdiff_t held_entries_max = 10'000;
// Without a topic ID, a recreated topic is recognized only by these entries.
constexpr std::size_t entries_without_id = 100;

}  // namespace

class partition_objects::open_upload final : public writable {
  public:
    open_upload(partition_objects& owner, object_upload& upload) : owner_(owner), upload_(upload) {}

    result<> append(std::string_view data) override {
        if (auto sent = owner_.send_full_parts(upload_); !sent) return sent;
        upload_.add(data);
        size_bytes_ += data.size();
        // The next call, or publishing, reports a failure.
        (void)owner_.send_full_parts(upload_);
        return {};
    }
    result<> sync() override { return {}; }
    std::uint64_t size_bytes() const override { return size_bytes_; }
    result<> cut(std::uint64_t) override { return restart_for("an upload cannot be truncated"); }
    std::size_t memory_bytes() const override { return upload_.memory_bytes(); }
    result<> release_memory() override { return upload_.spill(); }

  private:
    partition_objects& owner_;
    object_upload& upload_;
    std::uint64_t size_bytes_ = 0;
};

partition_objects::partition_objects(bucket_writer& bucket, const sink_options& options,
                                     std::string topic, std::int32_t partition)
    : partition_store(options, key_prefix(options), std::move(topic), partition),
      bucket_(bucket),
      store_(bucket.store()),
      key_(index_stem_ + ".index"),
      token_(random_token()) {}

partition_objects::~partition_objects() {
    bucket_.withdraw(*this);
}

result<bool> partition_objects::has_index() {
    const auto found = store_.head(key_);
    if (!found) return std::unexpected(found.error());
    return found->has_value();
}

result<partition_index> partition_objects::read_index() {
    const auto found = store_.get(key_);
    if (!found) return std::unexpected(found.error());
    etag_ = *found ? (*found)->etag : "";
    auto out = parse_index(*found ? std::string_view((*found)->body) : "");
    if (out.version <= object_index_version) return out;
    return std::unexpected(
        failure{sdk::unknown_format(store_.url_of(key_), out.version, object_index_version)});
}

// Writes the index again as it is, with this task's token.
result<partition_index> partition_objects::take_index() {
    for (int attempts = 0; attempts < index_attempts_max; ++attempts) {
        auto found = read_index();
        if (!found || found->writer == token_) return found;
        if (const auto same = check_topic(*found); !same) return std::unexpected(same.error());
        found->topic = topic_;
        found->writer = token_;
        found->serial = serial_ = found->serial + 1;
        const auto etag = store_.put_if(key_, etag_, to_lines(*found));
        if (!etag) return std::unexpected(etag.error());
        if (!*etag) continue;
        etag_ = **etag;
        return found;
    }
    return retry_for("another task keeps writing " + store_.url_of(key_));
}

result<> partition_objects::recover(const std::vector<listed_upload>& uploads) {
    for (const auto& each : uploads) {
        const auto& file = each.file;
        const s3::upload_name name = {place_of(file), each.id};
        if (each.etags.empty()) {
            (void)store_.abort(name);  // else the bucket's lifecycle rule removes it
            continue;
        }
        const auto is_there = store_.complete(name, each.etags, each.token);
        if (!is_there) return std::unexpected(is_there.error());
        // Its records were not committed, so they come again.
        std::erase_if(finished_, [&](const finished_file& other) {
            return !*is_there && other.first == file.first && other.bucket == file.bucket;
        });
    }
    return {};
}

// A start below the floor is judged at the first record. A task that was frozen before it took the
// index has an old start, and must not make its successor forget the finished files.
result<std::string> partition_objects::open(origin from, lock_watch&) {
    auto found = take_index();
    if (!found) return std::unexpected(found.error());
    const bool is_recreated = adopt(*found, from);
    if (const auto done = recover(found->uploads); !done) return std::unexpected(done.error());
    if (is_recreated) {
        finished_.clear();
        floor_ = from.start;
        written_below_ = -1;
    }
    pruned_below_ = written_below_;
    if (const auto done = resume_at(from.start); !done) return std::unexpected(done.error());
    if (!found->uploads.empty()) {
        if (const auto done = write_index(); !done) return std::unexpected(done.error());
    }
    if (is_recreated)
        return "the topic was recreated, or a sink of this name in another cluster has the same "
               "path; the existing files are kept";
    return found->damaged_lines == 0
               ? ""
               : store_.url_of(key_) + " has damaged lines, which were ignored";
}

partition_index partition_objects::object_index() {
    if (topic_id_ != 0 || finished_.size() > entries_without_id) prune(may_commit_before_);
    pruned_below_ = topic_id_ != 0 ? std::max(pruned_below_, may_commit_before_) : -1;
    auto out = index();
    out.writer = token_;
    out.serial = ++serial_;
    out.written_below = pruned_below_;
    for (const auto& each : uploads_) {
        const bool is_listed = each.at >= stage::listed;
        if (is_listed) out.finished.push_back(each.file);
        if (each.name.id.empty() || each.at == stage::completed) continue;
        out.uploads.push_back({each.file, each.token, each.name.id,
                               is_listed ? each.etags() : std::vector<std::string>()});
    }
    return out;
}

// The serial number makes each ETag new, so a request that arrives late changes nothing.
result<> partition_objects::write_index() {
    for (int attempts = 0; attempts < index_attempts_max; ++attempts) {
        if (!is_etag_known_ || !store_.obeys_conditions()) {
            const auto found = read_index();
            if (!found) return std::unexpected(found.error());
            // There is none if the user has deleted the output.
            if (!etag_.empty() && found->writer != token_)
                return restart_for(store_.url_of(key_) + " was taken over by another task");
        }
        is_etag_known_ = false;
        const auto etag = store_.put_if(key_, etag_, to_lines(object_index()));
        if (!etag) return std::unexpected(etag.error());
        if (!*etag) continue;
        etag_ = **etag;
        is_etag_known_ = lists_begun_ = true;
        return {};
    }
    return retry_for("the store keeps refusing to replace " + store_.url_of(key_));
}

result<> partition_objects::release(std::int64_t committed) {
    for (auto& each : uploads_) {
        if (each.at >= stage::listed || each.name.id.empty()) continue;
        if (store_.abort(each.name)) each.name.id.clear();
    }
    if (committed <= floor_) return {};
    floor_ = committed;
    return write_index();
}

result<> partition_objects::remove(const finished_file& file) {
    const auto found = store_.head(place_of(file));
    if (!found) return std::unexpected(found.error());
    if (!*found || !(*found)->token.starts_with(owner_mark())) return {};
    return store_.remove(place_of(file));
}

result<std::unique_ptr<writable>> partition_objects::begin(const begun_file& file) {
    auto& added = uploads_.emplace_back(store_, bucket_.sender(), bucket_.spill());
    added.file = {.first = file.first, .last = file.first, .bucket = file.bucket};
    return std::make_unique<open_upload>(*this, added);
}

std::list<object_upload>::iterator partition_objects::find_open(const begun_file& file) {
    return std::ranges::find_if(uploads_, [&](const object_upload& each) {
        return each.at == stage::open && each.file.first == file.first &&
               each.file.bucket == file.bucket;
    });
}

void partition_objects::abandon(const begun_file& file) {
    uploads_.erase(find_open(file));
}

result<> partition_objects::finish(const finished_file& file) {
    if (auto room = bucket_.make_room(); !room) return room;
    auto& upload = *find_open({file.first, file.bucket});
    upload.file.last = file.last;
    upload.file.first_ms = file.first_ms;
    upload.file.refused = file.refused;
    upload.at = stage::sealed;
    bucket_.add(*this, upload);
    return {};
}

std::int64_t partition_objects::may_commit(std::int64_t offset) {
    for (const auto& each : uploads_)
        offset = std::min(offset, each.file.first);
    return partition_store::may_commit(offset);
}

bool partition_objects::is_held_back() const {
    const auto is_held = [this](const finished_file& file) { return file.last >= may_commit_; };
    return std::ranges::count_if(finished_, is_held) > held_entries_max;
}

// An object never replaces another one, whoever wrote that.
result<> partition_objects::create(object_upload& file) {
    if (!file.name.id.empty()) return {};
    for (;; ++file.file.number) {
        const auto taken = store_.head(place_of(file.file));
        if (!taken) return std::unexpected(taken.error());
        if (!*taken) break;
    }
    file.token = owner_mark() + random_token() + random_token();
    auto created = store_.create_upload(place_of(file.file), file.token);
    if (!created) return std::unexpected(created.error());
    file.name = std::move(*created);
    return {};
}

// The index gets the upload first, so that the next task can abort it.
result<> partition_objects::send_full_parts(object_upload& file) {
    if (!file.has_full_part()) return {};
    if (file.name.id.empty()) lists_begun_ = false;
    auto done = create(file);
    if (done && !lists_begun_) done = write_index();
    return done ? file.send_full_parts() : done;
}

result<> partition_objects::upload(object_upload& file) {
    if (file.at != stage::sealed) return {};
    const auto created = create(file);
    return created ? file.send_rest() : created;
}

result<> partition_objects::list_uploaded() {
    for (auto& each : uploads_) {
        if (each.at == stage::sealed) each.at = stage::listed;
    }
    return write_index();
}

result<> partition_objects::complete(object_upload& file) {
    if (file.at == stage::completed) return {};
    const auto is_there = store_.complete(file.name, file.etags(), file.token);
    if (!is_there) return std::unexpected(is_there.error());
    if (!*is_there)
        return restart_for("the upload of " + store_.url_of(file.name.key) +
                           " was aborted, or another writer has taken its name");
    file.at = stage::completed;
    return {};
}

result<> partition_objects::note_completed() {
    if (auto written = write_index(); !written) return written;
    uploads_.remove_if([this](const object_upload& each) {
        if (each.at != stage::completed) return false;
        if (each.file.number != 0) note_taken_name(each.file);
        finished_.push_back(each.file);
        if (options_.keep > 0) kept_.push_back(each.file);
        return true;
    });
    if (const auto notice = take_notice(); !notice.empty()) bucket_.warn(notice);
    // What stays is tried again after the next file.
    const auto removed = remove_oldest();
    if (options_.keep > 0) bucket_.report_removal(removed);
    return {};
}

}  // namespace weir::connectors::file::sink
