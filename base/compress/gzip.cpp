// gzip: the gateway of zlib. Members follow each other; what follows the last one and is not one
// is padding if it is zeros, and else damage.
#include <zlib.h>

#include <algorithm>
#include <limits>

#include "base/compress/compressor.hpp"
#include "base/compress/inflater.hpp"

namespace weir::base {
namespace {

constexpr std::size_t gzip_growth_bytes = std::size_t{64} << 10;

class gzip_compressor final : public compressor {
  public:
    static std::unique_ptr<compressor> make(int level) {
        auto out = std::make_unique<gzip_compressor>();
        constexpr int gzip_window = MAX_WBITS + 16;  // with gzip's header
        out->ready_ = ::deflateInit2(&out->stream_, level, Z_DEFLATED, gzip_window, 8,
                                     Z_DEFAULT_STRATEGY) == Z_OK;
        if (!out->ready_) return nullptr;
        return out;
    }
    ~gzip_compressor() override {
        if (ready_) ::deflateEnd(&stream_);
    }
    bool append(std::string_view data, std::string& out) override {
        return run(data, Z_NO_FLUSH, out);
    }
    bool finish(std::string& out) override { return run({}, Z_FINISH, out); }

  private:
    bool run(std::string_view data, int flush, std::string& out) {
        stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(data.data()));
        stream_.avail_in = static_cast<uInt>(data.size());
        while (true) {
            const auto before = out.size();
            out.resize(before + gzip_growth_bytes);
            stream_.next_out = reinterpret_cast<Bytef*>(out.data() + before);
            stream_.avail_out = static_cast<uInt>(gzip_growth_bytes);
            const int code = ::deflate(&stream_, flush);
            out.resize(out.size() - stream_.avail_out);
            if (code == Z_STREAM_END) return true;
            if (code != Z_OK && code != Z_BUF_ERROR) return false;
            const bool taken = stream_.avail_in == 0 && stream_.avail_out > 0;
            if (taken && flush == Z_NO_FLUSH) return true;
        }
    }

    z_stream stream_ = {};
    bool ready_ = false;
};

class gzip_inflater : public padded_inflater {
  public:
    ~gzip_inflater() override {
        if (ready_) ::inflateEnd(&stream_);
    }
    bool begin(int window) {
        ready_ = ::inflateInit2(&stream_, window) == Z_OK;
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

std::unique_ptr<compressor> make_gzip_compressor(int level) {
    return gzip_compressor::make(level);
}

std::unique_ptr<inflater> make_gzip_inflater() {
    auto out = std::make_unique<gzip_inflater>();
    if (!out->begin(MAX_WBITS + 16)) return nullptr;
    return out;
}

std::unique_ptr<inflater> make_deflate_inflater() {
    auto out = std::make_unique<gzip_inflater>();
    if (!out->begin(-MAX_WBITS)) return nullptr;
    return out;
}

}  // namespace weir::base
