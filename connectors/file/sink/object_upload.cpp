#include "connectors/file/sink/object_upload.hpp"

namespace weir::connectors::file::sink {

void part_sender::send(std::shared_ptr<upload_part> part) {
    auto& added = under_way_.emplace_back(std::move(part));
    try {
        added.etag = std::async(std::launch::async, [&store = store_, copy = *added.part] {
            return store.upload_part(copy.upload, copy.number, copy.body);
        });
    } catch (const std::system_error&) {
        return;  // without a thread, wait_until() sends it
    }
}

void part_sender::collect() {
    while (!under_way_.empty() && under_way_.front().etag.valid()) {
        auto& [part, etag] = under_way_.front();
        if (etag.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return;
        auto sent = etag.get();
        if (!sent) return;
        part->etag = std::move(*sent);
        if (part->body) spare_ = std::move(*std::exchange(part->body, nullptr));
        under_way_.pop_front();
    }
}

result<> part_sender::wait_until(std::size_t count) {
    for (collect(); under_way_.size() > count; collect()) {
        auto& [part, etag] = under_way_.front();
        if (etag.valid()) {
            etag.wait();
            continue;
        }
        if (part->body) {
            auto sent = store_.upload_part(part->upload, part->number, part->body);
            if (!sent) return std::unexpected(sent.error());
            part->etag = std::move(*sent);
            part->body.reset();
        }
        under_way_.pop_front();
    }
    return {};
}

object_upload::~object_upload() {
    for (const auto& each : parts_)
        each->body.reset();
}

void object_upload::add(std::string_view data) {
    const auto size = buffer_.size() + data.size();
    const auto part_bytes = store_.options().part_bytes;
    if (size > buffer_.capacity() && size > part_bytes / 16) {
        sender_.collect();
        auto larger = sender_.take_spare();
        if (!larger.empty() || size > part_bytes / 4) {
            larger.clear();
            larger.reserve(std::max(size, part_bytes + part_bytes / 8));
            buffer_.swap(larger.append(buffer_));
        }
    }
    buffer_ += data;
}

result<> object_upload::spill() {
    if (auto done = spilled_.append(buffer_); !done) return done;
    std::string().swap(buffer_);
    return {};
}

// All parts but the last have the same size, which some stores require.
result<> object_upload::cut_part() {
    std::string body;
    if (spilled_.size() > 0) {
        body.reserve(waiting_bytes());
        if (auto done = spilled_.append_to(body); !done) return done;
        spilled_.clear();
        body += buffer_;
    } else {
        body.swap(buffer_);
    }
    const auto size = std::min(body.size(), store_.options().part_bytes);
    std::string(body, size).swap(buffer_);
    body.resize(size);
    if (buffer_.size() > size / 4) body.shrink_to_fit();
    parts_.push_back(std::make_shared<upload_part>(name, parts_.size() + 1,
                                                   std::make_shared<std::string>(std::move(body))));
    return {};
}

result<> object_upload::send_full_parts() {
    while (has_full_part()) {
        if (auto done = sender_.make_room(); !done) return done;
        if (auto done = cut_part(); !done) return done;
        sender_.send(parts_.back());
    }
    return {};
}

result<> object_upload::send_rest() {
    while (waiting_bytes() > 0 || parts_.empty() || parts_.back()->body) {
        if (parts_.empty() || !parts_.back()->body) {
            if (auto done = cut_part(); !done) return done;
        }
        auto& part = *parts_.back();
        auto sent = store_.upload_part(name, part.number, part.body);
        if (!sent) return std::unexpected(sent.error());
        part.etag = std::move(*sent);
        part.body.reset();
    }
    return {};
}

std::vector<std::string> object_upload::etags() const {
    std::vector<std::string> out;
    out.reserve(parts_.size());
    for (const auto& each : parts_)
        out.push_back(each->etag);
    return out;
}

}  // namespace weir::connectors::file::sink
