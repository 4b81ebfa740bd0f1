#include "connectors/file/sink/partition_store.hpp"

#include <algorithm>

#include "base/text/java_hash.hpp"

namespace weir::connectors::file::sink {

failure same_names(const std::string& topic, const std::string& other) {
    return {"the files of topics " + topic + " and " + other +
            " would have the same names: put {topic} into path"};
}

partition_store::partition_store(const sink_options& options, std::string directory,
                                 std::string topic, std::int32_t partition)
    : options_(options),
      directory_(std::move(directory)),
      topic_(std::move(topic)),
      index_stem_(directory_ + ".weir/" + options.component + '/' +
                  (options.path.has_topic() ? harmless(topic_) + '-' : "") +
                  std::to_string(partition)) {}

std::string partition_store::place_of(const finished_file& file) const {
    return directory_ +
           numbered_name(connect::files::name_of(file.bucket, file.first), file.number);
}

result<> partition_store::check_topic(const partition_index& found) const {
    if (found.topic.empty() || found.topic == topic_) return {};
    return std::unexpected(same_names(found.topic, topic_));
}

bool partition_store::adopt(partition_index& found, origin from) {
    finished_ = std::move(found.finished);
    floor_ = std::max(found.floor, from.start);
    written_below_ = found.written_below;
    is_rerouted_ = found.routing && *found.routing != options_.routing;
    topic_id_ = from.topic_id != 0 ? from.topic_id : found.topic_id;
    return found.topic_id != 0 && found.topic_id != topic_id_;
}

result<> partition_store::resume_at(std::int64_t start) {
    if (options_.keep > 0) kept_.assign(finished_.begin(), finished_.end());
    prune(start);
    if (is_rerouted_) forget_uncommitted();
    for (const auto& each : finished_)
        before_[each.bucket].push_back(each);
    for (auto& [bucket, files] : before_)
        std::ranges::sort(files, {}, &finished_file::first);
    return remove_oldest();
}

// A record in the range of such a file may have been in another bucket, whose file was lost.
void partition_store::forget_uncommitted() {
    const auto committed = std::max(floor_, written_below_);
    const auto comes_again = [&](const finished_file& file) { return file.last >= committed; };
    if (std::erase_if(finished_, comes_again) == 0) return;
    notice_ =
        "timezone or a step that names the files of topic " + topic_ +
        " has changed since a crash, so the records that were not committed are written again";
}

partition_index partition_store::index() const {
    return {.topic = topic_,
            .topic_id = topic_id_,
            .floor = floor_,
            .finished = finished_,
            .routing = options_.routing};
}

void partition_store::note_taken_name(const finished_file& file) {
    if (std::exchange(has_noted_name_, true)) return;
    const auto root = options_.store ? "s3://" + options_.store->bucket + '/' : "";
    notice_ = root + directory_ + connect::files::name_of(file.bucket, file.first) +
              " already exists and is kept; new records are written to " + root + place_of(file) +
              ", and later files are numbered in the same way";
}

void partition_store::prune(std::int64_t below) {
    const auto kept = std::min(options_.keep, finished_.size());
    const auto end = finished_.end() - static_cast<std::ptrdiff_t>(kept);
    const auto is_done = [below](const finished_file& file) { return file.last < below; };
    finished_.erase(std::remove_if(finished_.begin(), end, is_done), end);
}

std::vector<finished_file> partition_store::finished_of(const std::string& bucket) const {
    const auto found = before_.find(bucket);
    return found == before_.end() ? std::vector<finished_file>() : found->second;
}

// Without the directory, which may be moved.
std::string partition_store::owner_mark() const {
    return std::to_string(base::java_hash(index_stem_.substr(directory_.size()))) + '-';
}

result<> partition_store::remove_oldest() {
    while (options_.keep > 0 && kept_.size() > options_.keep) {
        if (const auto done = remove(kept_.front()); !done) return done;
        kept_.pop_front();
    }
    return {};
}

result<> partition_store::forget() {
    floor_ = written_below_ = may_commit_ = may_commit_before_ = -1;
    topic_id_ = 0;  // the next task knows it
    finished_.clear();
    before_.clear();
    kept_.clear();
    return write_index();
}

result<> partition_store::rewind(std::int64_t offset, lock_watch& watch) {
    const auto is_there = has_index();
    if (!is_there) return std::unexpected(is_there.error());
    if (!*is_there) return {};
    if (auto known = check_format(); !known) return known;
    if (const auto opened = open({}, watch); !opened) return std::unexpected(opened.error());
    const auto comes_again = [offset](const finished_file& file) { return file.last >= offset; };
    const bool is_set_back =
        offset < std::max(floor_, written_below_) || std::ranges::any_of(finished_, comes_again);
    return is_set_back ? forget() : result<>{};
}

std::int64_t partition_store::may_commit(std::int64_t offset) {
    may_commit_before_ = std::exchange(may_commit_, offset);
    return offset;
}

}  // namespace weir::connectors::file::sink
