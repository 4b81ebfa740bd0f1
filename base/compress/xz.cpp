// xz: the gateway of liblzma. Streams follow each other, with zeros between them as padding.
#include <lzma.h>

#include "base/compress/inflater.hpp"

namespace weir::base {
namespace {

// `xz -9` needs 65 MiB; a dictionary for which this is not enough is refused.
constexpr std::uint64_t memory_max = 256ULL << 20;

class xz_inflater : public padded_inflater {
  public:
    ~xz_inflater() override { ::lzma_end(&stream_); }
    bool begin() { return ::lzma_stream_decoder(&stream_, memory_max, 0) == LZMA_OK; }

  private:
    // The decoder keeps its memory when it is initialized again.
    bool restart() override { return begin(); }

    inflated_step decode(std::string_view from, char* into, std::size_t room) override {
        stream_.next_in = reinterpret_cast<const std::uint8_t*>(from.data());
        stream_.avail_in = from.size();
        stream_.next_out = reinterpret_cast<std::uint8_t*>(into);
        stream_.avail_out = room;
        const auto status = ::lzma_code(&stream_, LZMA_RUN);
        inflated_step out;
        out.taken = from.size() - stream_.avail_in;
        out.made = room - stream_.avail_out;
        out.between = status == LZMA_STREAM_END;
        out.damaged = status != LZMA_OK && status != LZMA_STREAM_END && status != LZMA_BUF_ERROR;
        return out;
    }

    lzma_stream stream_ = LZMA_STREAM_INIT;
};

}  // namespace

std::unique_ptr<inflater> make_xz_inflater() {
    auto out = std::make_unique<xz_inflater>();
    if (!out->begin()) return nullptr;
    return out;
}

}  // namespace weir::base
