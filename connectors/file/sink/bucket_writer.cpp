#include "connectors/file/sink/bucket_writer.hpp"

#include <algorithm>
#include <thread>

namespace weir::connectors::file::sink {
namespace {

constexpr std::size_t round_files_max = 128;
constexpr std::size_t background_parts_max = 3;
constexpr const char* not_fenced =
    "the store ignores conditional writes, so a frozen node is not fenced: when it continues, it "
    "may write records a second time";

std::string probe_key(const sink_options& options) {
    return key_prefix(options) + ".weir/" + options.component + "/probe";
}

// Of the memory, an eighth is for the parts that are being sent.
std::size_t parts_within(const sink_options& options, std::size_t part_bytes) {
    return std::max<std::size_t>(options.memory_bytes / 8 / std::max<std::size_t>(part_bytes, 1),
                                 1);
}

result<> try_uploads(s3::object_store& store, const std::string& key) {
    for (const bool completes : {false, true}) {
        const auto upload = store.create_upload(key, "probe");
        if (!upload) return std::unexpected(upload.error());
        const auto etag =
            store.upload_part(*upload, 1, std::make_shared<const std::string>("probe"));
        if (!etag) return std::unexpected(etag.error());
        if (!completes) {
            if (auto aborted = store.abort(*upload); !aborted) return aborted;
            continue;
        }
        const auto is_there = store.complete(*upload, {&*etag, 1}, "probe");
        if (!is_there) return std::unexpected(is_there.error());
        if (!*is_there) return retry_for("the store has refused to complete " + store.url_of(key));
    }
    return {};
}

}  // namespace

std::string key_prefix(const sink_options& options) {
    return options.path.directory().substr(s3::scheme.size() + options.store->bucket.size() + 1);
}

result<std::string> check_bucket(const sink_options& options) {
    auto quick = *options.store;
    quick.client.request_ms = std::min(quick.client.request_ms, quick.client.connect_ms);
    s3::object_store store(std::move(quick), {});
    const auto key = probe_key(options) + '-' + random_token();
    if (const auto read = store.get(key); !read) return std::unexpected(read.error());
    if (const auto done = try_uploads(store, key); !done) return std::unexpected(done.error());
    const auto obeys = store.probe(key);
    const auto read = store.get(key);
    const auto removed = store.remove(key);
    if (!obeys) return std::unexpected(obeys.error());
    if (!read) return std::unexpected(read.error());
    if (!removed && options.keep > 0)
        return retry_for(removed.error().reason + "; keep also needs s3:DeleteObject");
    return *obeys ? "" : not_fenced;
}

bucket_writer::bucket_writer(const sdk::host& host, const sink_options& options, spill_file& spill)
    : host_(host),
      options_(options),
      spill_(spill),
      store_(*options.store, host),
      sender_(store_,
              std::min(parts_within(options, options.store->part_bytes), background_parts_max)) {}

result<> bucket_writer::probe() {
    if (has_probed_) return {};
    const auto obeys = store_.probe(probe_key(options_));
    if (!obeys) return std::unexpected(obeys.error());
    if (!*obeys) host_.warn(not_fenced);
    has_probed_ = true;
    return {};
}

result<> bucket_writer::for_each(std::size_t count,
                                 const std::function<result<>(std::size_t)>& step,
                                 std::size_t threads_max) {
    std::atomic<std::size_t> next = 0;
    const auto work = [&]() -> result<> {
        for (auto index = next++; index < count; index = next++) {
            auto done = step(index);
            if (done) continue;
            next = count;
            return done;
        }
        return {};
    };
    std::vector<std::future<result<>>> others;
    // Without a thread to spare, the work is deferred, and this thread does all of it.
    while (others.size() + 1 < std::min(count, threads_max))
        others.push_back(std::async(std::launch::async | std::launch::deferred, work));
    auto out = work();
    for (auto& each : others) {
        auto done = each.get();
        if (!done && (out || out.error().heals)) out = std::move(done);
    }
    return out;
}

result<> bucket_writer::make_room() {
    std::size_t bytes = 0;
    for (const auto& each : sealed_)
        bytes += each.upload->memory_bytes();
    const bool is_full = sealed_.size() >= round_files_max || bytes >= options_.memory_bytes / 16;
    return is_full ? publish() : result<>{};
}

void bucket_writer::add(partition_objects& owner, object_upload& sealed) {
    sealed_.push_back({&owner, &sealed});
}

void bucket_writer::withdraw(const partition_objects& owner) {
    std::erase_if(sealed_, [&](const sealed_file& each) { return each.owner == &owner; });
}

result<> bucket_writer::for_owners(result<> (partition_objects::*step)()) {
    std::vector<partition_objects*> owners;
    for (const auto& each : sealed_) {
        if (std::ranges::find(owners, each.owner) == owners.end()) owners.push_back(each.owner);
    }
    std::vector<char> is_done(owners.size());
    const auto out = for_each(owners.size(), [&](std::size_t at) {
        auto done = (owners[at]->*step)();
        is_done[at] = static_cast<char>(done.has_value());
        return done;
    });
    // That step destroys the uploads.
    for (std::size_t at = 0; step == &partition_objects::note_completed && at < owners.size();
         ++at) {
        const auto count = sealed_.size();
        if (is_done[at] != 0) withdraw(*owners[at]);
        published_count_ += count - sealed_.size();
    }
    return out;
}

result<> bucket_writer::publish() {
    sender_.collect();
    if (sealed_.empty()) return {};
    const auto for_files = [this](auto step, std::size_t threads_max) {
        const auto call = [&](std::size_t at) {
            return (sealed_[at].owner->*step)(*sealed_[at].upload);
        };
        return for_each(sealed_.size(), call, std::min(threads_max, requests_max));
    };
    std::size_t largest = 0;
    for (const auto& each : sealed_)
        largest = std::max(largest, each.upload->waiting_bytes());
    auto done = sender_.wait_for_all();
    if (done) done = for_files(&partition_objects::upload, parts_within(options_, largest));
    if (done) done = for_owners(&partition_objects::list_uploaded);
    if (done) done = for_files(&partition_objects::complete, requests_max);
    return done ? for_owners(&partition_objects::note_completed) : done;
}

void bucket_writer::report_removal(const result<>& removed) const {
    host_.set_problem(removed ? "" : removed.error().reason + "; keep needs s3:DeleteObject");
}

}  // namespace weir::connectors::file::sink
