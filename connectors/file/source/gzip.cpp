// gzip: the gateway of zlib. Members follow each other; what follows the last one and is not one
// is padding if it is zeros, and else damage.
#include <zlib.h>

#include <algorithm>
#include <limits>

#include "connectors/file/source/inflate.hpp"

namespace weir::connectors::file {
namespace {

class gzip_inflater : public padded_inflater {
  public:
    ~gzip_inflater() override {
        if (ready_) ::inflateEnd(&stream_);
    }
    bool begin() {
        ready_ = ::inflateInit2(&stream_, 15 + 16) == Z_OK;
        return ready_;
    }

  private:
    bool restart() override { return ::inflateReset(&stream_) == Z_OK; }

    inflated_step decode(std::string_view from, char* into, std::size_t room) override {
        constexpr std::size_t limit = std::numeric_limits<uInt>::max();
        const auto given = std::min(from.size(), limit);
        const auto space = std::min(room, limit);
        stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(from.data()));
        stream_.avail_in = static_cast<uInt>(given);
        stream_.next_out = reinterpret_cast<Bytef*>(into);
        stream_.avail_out = static_cast<uInt>(space);
        const int status = ::inflate(&stream_, Z_NO_FLUSH);
        inflated_step out;
        out.taken = given - stream_.avail_in;
        out.made = space - stream_.avail_out;
        out.between = status == Z_STREAM_END;
        out.damaged = status != Z_OK && status != Z_STREAM_END && status != Z_BUF_ERROR;
        return out;
    }

    z_stream stream_ = {};
    bool ready_ = false;
};

}  // namespace

std::unique_ptr<inflater> make_gzip_inflater() {
    auto out = std::make_unique<gzip_inflater>();
    if (!out->begin()) return nullptr;
    return out;
}

}  // namespace weir::connectors::file
