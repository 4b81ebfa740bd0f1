#include "broker/io/write_behind.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <mutex>
#include <optional>

namespace weir::broker::io {
namespace {

constexpr std::uint64_t kept_max = std::uint64_t{64} << 10;
// Larger writes gain less than their copy costs.
constexpr std::uint64_t small_max = std::uint64_t{16} << 10;

class gathering_file : public file {
  public:
    explicit gathering_file(std::shared_ptr<file> of) : file_(std::move(of)) {}

    disk_result<std::size_t> read_at(std::uint64_t position,
                                     base::mutable_bytes into) const override {
        const auto kept = read_kept(position, into);
        const auto rest = into.first(into.size() - kept.wanted);
        if (rest.empty()) return kept.copied;
        const auto read = file_->read_at(position, rest);
        if (!read || *read < rest.size()) return read;
        return rest.size() + kept.copied;
    }

    disk_result<void> write_at(std::uint64_t position,
                               std::span<const base::bytes_view> pieces) override {
        const std::lock_guard held(mutex_);
        if (auto written = write_kept(); !written) return written;
        return file_->write_at(position, pieces);
    }

    disk_result<void> write_behind(std::uint64_t position,
                                   std::span<const base::bytes_view> pieces) override {
        std::uint64_t size = 0;
        for (const auto& piece : pieces)
            size += piece.size();
        if (size > small_max) return write_at(position, pieces);
        const std::lock_guard held(mutex_);
        if (position != begin_ + kept_.size() || kept_.size() + size > kept_max) {
            if (auto written = write_kept(); !written) return written;
            begin_ = position;
        }
        if (failed_) return std::unexpected(*failed_);
        for (const auto& piece : pieces)
            kept_.insert(kept_.end(), piece.begin(), piece.end());
        return {};
    }

    disk_result<void> write_out() override {
        const std::lock_guard held(mutex_);
        return write_kept();
    }

    void give_up_writing() override {
        const std::lock_guard held(mutex_);
        if (failed_) return;
        failed_ = disk_error{.code = ECANCELED,
                             .message = "write " + path() + ": buffered data was discarded"};
    }

    disk_result<void> sync() override {
        if (auto written = write_out(); !written) return written;
        return file_->sync();
    }
    disk_result<void> truncate(std::uint64_t size) override {
        if (auto written = write_out(); !written) return written;
        return file_->truncate(size);
    }
    disk_result<void> reserve(std::uint64_t size) override { return file_->reserve(size); }
    void drop_cached(std::uint64_t position) override { file_->drop_cached(position); }

    disk_result<std::uint64_t> size() const override {
        const std::lock_guard held(mutex_);
        const auto size = file_->size();
        if (!size || kept_.empty()) return size;
        return std::max(*size, begin_ + kept_.size());
    }

    int descriptor() const override {
        const std::lock_guard held(mutex_);
        // sendfile would not find the end of the file otherwise.
        return write_kept() ? file_->descriptor() : -1;
    }
    const std::string& path() const override { return file_->path(); }

  private:
    struct kept_part {
        std::size_t wanted = 0;  // of the bytes that are asked for, the file has not these
        std::size_t copied = 0;
    };

    kept_part read_kept(std::uint64_t position, base::mutable_bytes into) const {
        const std::lock_guard held(mutex_);
        const auto end = position + into.size();
        if (kept_.empty() || end <= begin_) return {};
        const auto first = std::max(position, begin_);
        const auto last = std::min(end, begin_ + kept_.size());
        if (last <= first) return {.wanted = end - first};
        std::memcpy(into.data() + (first - position), kept_.data() + (first - begin_),
                    last - first);
        return {.wanted = end - first, .copied = last - first};
    }

    // With the mutex held.
    disk_result<void> write_kept() const {
        if (failed_) return std::unexpected(*failed_);
        if (kept_.empty()) return {};
        const base::bytes_view pieces[] = {kept_};
        if (auto written = file_->write_at(begin_, pieces); !written) {
            failed_ = written.error();
            return written;
        }
        begin_ += kept_.size();
        base::bytes().swap(kept_);  // idle files must not keep their buffers
        return {};
    }

    const std::shared_ptr<file> file_;
    mutable std::mutex mutex_;  // of all that follows
    mutable base::bytes kept_;
    mutable std::uint64_t begin_ = 0;  // of `kept_` in the file
    mutable std::optional<disk_error> failed_;
};

}  // namespace

std::shared_ptr<file> gather_writes(std::shared_ptr<file> of) {
    return std::make_shared<gathering_file>(std::move(of));
}

}  // namespace weir::broker::io
