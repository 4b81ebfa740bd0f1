#include "connect/files/spill_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

namespace weir::connect::files {
namespace {

constexpr std::size_t block_bytes = std::size_t{64} << 10;

off_t position_of(const std::vector<std::uint32_t>& blocks, std::size_t at) {
    return static_cast<off_t>(blocks[at / block_bytes] * block_bytes + at % block_bytes);
}

}  // namespace

spill_file::~spill_file() {
    if (descriptor_ >= 0) ::close(descriptor_);
}

std::unexpected<failure> spill_file::failed(int error) const {
    return retry_for("cannot use a temporary file in " + directory_ + ": " +
                     std::generic_category().message(error) +
                     "; free space there, or raise memory");
}

result<std::uint32_t> spill_file::take_block() {
    const std::scoped_lock lock(mutex_);
    if (descriptor_ < 0) {
        std::error_code error;
        std::filesystem::create_directories(directory_, error);
        auto path = directory_ + "/spill.XXXXXX";
        descriptor_ = ::mkostemp(path.data(), O_CLOEXEC);
        if (descriptor_ < 0) return failed(error ? error.value() : errno);
        ::unlink(path.c_str());
    }
    if (free_.empty()) return block_count_++;
    const auto block = free_.back();
    free_.pop_back();
    return block;
}

void spill_file::free_blocks(const std::vector<std::uint32_t>& blocks) {
    const std::scoped_lock lock(mutex_);
    free_.insert(free_.end(), blocks.begin(), blocks.end());
    if (free_.size() < block_count_ || ::ftruncate(descriptor_, 0) != 0) return;
    free_.clear();
    block_count_ = 0;
}

result<> spilled_bytes::append(std::string_view data) {
    auto at = size_;
    while (!data.empty()) {
        if (at == blocks_.size() * block_bytes) {
            const auto block = file_.take_block();
            if (!block) return std::unexpected(block.error());
            blocks_.push_back(*block);
        }
        const auto size = std::min(data.size(), block_bytes - at % block_bytes);
        const auto done = ::pwrite(file_.descriptor_, data.data(), size, position_of(blocks_, at));
        if (done <= 0) return file_.failed(done < 0 ? errno : ENOSPC);
        at += static_cast<std::size_t>(done);
        data.remove_prefix(static_cast<std::size_t>(done));
    }
    size_ = at;
    return {};
}

result<> spilled_bytes::append_to(std::string& out) const {
    const auto begin = out.size();
    out.resize(begin + size_);
    for (std::size_t at = 0; at < size_;) {
        const auto size = std::min(size_ - at, block_bytes - at % block_bytes);
        const auto done =
            ::pread(file_.descriptor_, &out[begin + at], size, position_of(blocks_, at));
        if (done <= 0) return restart_for(file_.failed(done < 0 ? errno : EIO).error().reason);
        at += static_cast<std::size_t>(done);
    }
    return {};
}

void spilled_bytes::clear() {
    if (!blocks_.empty()) file_.free_blocks(std::exchange(blocks_, {}));
    size_ = 0;
}

}  // namespace weir::connect::files
