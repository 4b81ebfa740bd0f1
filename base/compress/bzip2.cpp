// bzip2: the gateway of libbz2. Streams follow each other, as pbzip2 makes them; zeros behind the
// last one are padding.
#include <bzlib.h>

#include <algorithm>
#include <limits>

#include "base/compress/inflater.hpp"

namespace weir::base {
namespace {

class bzip2_inflater : public padded_inflater {
  public:
    ~bzip2_inflater() override { end(); }
    bool begin() {
        end();
        stream_ = {};
        ready_ = ::BZ2_bzDecompressInit(&stream_, 0, 0) == BZ_OK;
        return ready_;
    }

  private:
    bool restart() override { return begin(); }

    inflated_step decode(std::string_view from, char* into, std::size_t room) override {
        constexpr std::size_t limit = std::numeric_limits<unsigned>::max();
        const auto given = std::min(from.size(), limit);
        const auto space = std::min(room, limit);
        stream_.next_in = const_cast<char*>(from.data());
        stream_.avail_in = static_cast<unsigned>(given);
        stream_.next_out = into;
        stream_.avail_out = static_cast<unsigned>(space);
        const int status = ::BZ2_bzDecompress(&stream_);
        inflated_step out;
        out.taken = given - stream_.avail_in;
        out.made = space - stream_.avail_out;
        out.between = status == BZ_STREAM_END;
        out.damaged = status != BZ_OK && status != BZ_STREAM_END;
        return out;
    }

    void end() {
        if (ready_) ::BZ2_bzDecompressEnd(&stream_);
        ready_ = false;
    }

    bz_stream stream_ = {};
    bool ready_ = false;
};

}  // namespace

std::unique_ptr<inflater> make_bzip2_inflater() {
    auto out = std::make_unique<bzip2_inflater>();
    if (!out->begin()) return nullptr;
    return out;
}

}  // namespace weir::base
