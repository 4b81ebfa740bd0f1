#include "broker/controller/metadata_loader.hpp"

#include <cerrno>

#include "broker/controller/core/features.hpp"

namespace weir::broker::controller {

metadata_loader::metadata_loader(raft::quorum& quorum, std::int64_t snapshot_bytes)
    : quorum_(quorum),
      snapshot_bytes_(snapshot_bytes),
      published_(std::make_shared<metadata_image>()),
      tasks_(quorum.home()) {
    begin_image();
}

void metadata_loader::start() {
    tasks_.spawn(run());
}

io::task<void> metadata_loader::stop() {
    is_stopping_ = true;
    changed().notify_all();
    co_await tasks_.join();
}

io::task<void> metadata_loader::subscribe(metadata_publisher publish) {
    publish_ = std::move(publish);
    owes_everything_ = true;
    changed().notify_all();
    while (owes_everything_ && !is_stopping_)
        co_await changed().wait();
}

bool metadata_loader::is_caught_up() const {
    const auto committed = quorum_.core().leaders_high_watermark();
    return committed && end() >= *committed && image().feature_level(metadata_version_feature) > 0;
}

io::task<void> metadata_loader::wait_for(offset end, io::time_point deadline) {
    while (this->end() < end && !is_stopping_ && quorum_.home().now() < deadline)
        (void)co_await changed().wait_until(deadline);
}

void metadata_loader::begin_image() {
    image_ = {};
    replay_.emplace([this](const metadata_record& record) { return take(record); });
}

std::expected<void, std::string> metadata_loader::take(const metadata_record& record) {
    if (!image_.fits(record)) {
        return std::unexpected("metadata log: duplicate topic, or partition records out of order");
    }
    if (publish_) {
        delta_.add(record, image_);
    } else if (const auto* removal = std::get_if<protocol::remove_topic_record>(&record)) {
        removed_topics_.insert(removal->topic_id);
    }
    image_.apply(record);
    return {};
}

std::expected<void, std::string> metadata_loader::load_next() {
    auto& log = quorum_.log();
    const auto from = image_.applied_offset + 1;
    is_replaced_ = log.snapshot() && (from == offset(0) || from < log.records().start_offset());
    if (is_replaced_) begin_image();
    const auto each = [this](base::bytes_view value) {
        unsaved_bytes_ += std::ssize(value);
        return replay_->take(value);
    };
    const auto end =
        is_replaced_ ? log.replay_snapshot(each) : log.replay(from, quorum_.high_watermark(), each);
    if (!end) return std::unexpected(end.error());
    if (is_replaced_) unsaved_bytes_ = 0;
    image_.applied_offset = *end - 1;
    image_.applied_epoch =
        is_replaced_ ? log.snapshot()->epoch : log.records().epochs().epoch_of(*end - 1);
    return {};
}

io::task<void> metadata_loader::run() {
    while (!is_stopping_) {
        const bool has_news = end() < quorum_.high_watermark() && !quorum_.log().is_offline();
        const bool is_first = owes_everything_;
        if (!has_news && !is_first) {
            co_await changed().wait();
            continue;
        }
        // A subscriber starts with the image that it has seen in image().
        if (auto loaded = is_first ? std::expected<void, std::string>() : load_next(); !loaded) {
            quorum_.log().fail({.code = EBADMSG, .message = loaded.error()});
            continue;
        }
        auto next = std::make_shared<const metadata_image>(image_);
        auto delta = std::exchange(delta_, {});
        if (is_first) delta = metadata_delta::between({}, image_);
        if (std::exchange(is_replaced_, false)) delta = metadata_delta::between(image(), image_);
        if (publish_) co_await publish_(next, std::move(delta));
        published_ = std::move(next);
        if (is_first) owes_everything_ = false;
        changed().notify_all();
        if (unsaved_bytes_ >= snapshot_bytes_ && !is_saving_ && !is_in_transaction()) {
            tasks_.spawn(save_snapshot());
        }
        if (end() < quorum_.high_watermark()) co_await io::next_turn(quorum_.home());
    }
}

io::task<void> metadata_loader::save_snapshot() {
    is_saving_ = true;
    unsaved_bytes_ = 0;
    auto make_values = [image = published_, foreign = replay_->foreign_values()] {
        const auto level = image->feature_level(metadata_version_feature);
        std::vector<base::bytes> values;
        for (const auto& record : image->to_records())
            values.push_back(encode_metadata_record(record, level));
        values.insert(values.end(), foreign.begin(), foreign.end());
        return values;
    };
    const raft::snapshot_id id{.end = end(), .epoch = image().applied_epoch};
    auto saving = quorum_.log().save_snapshot(id, std::move(make_values));
    co_await std::move(saving);
    is_saving_ = false;
}

}  // namespace weir::broker::controller
