// zstd: the gateway of libzstd. Frames follow each other; skippable ones are skipped by the
// library.
#include <zstd.h>

#include "base/compress/compressor.hpp"
#include "base/compress/inflater.hpp"

namespace weir::base {
namespace {

constexpr int window_log_max = 27;

constexpr std::size_t zstd_growth_bytes = std::size_t{64} << 10;

class zstd_compressor final : public compressor {
  public:
    zstd_compressor() : context_(::ZSTD_createCCtx()) {}
    ~zstd_compressor() override { ::ZSTD_freeCCtx(context_); }
    zstd_compressor(const zstd_compressor&) = delete;
    zstd_compressor& operator=(const zstd_compressor&) = delete;

    static std::unique_ptr<compressor> make(int level) {
        auto out = std::make_unique<zstd_compressor>();
        if (out->context_ == nullptr) return nullptr;
        ::ZSTD_CCtx_setParameter(out->context_, ZSTD_c_compressionLevel, level);
        ::ZSTD_CCtx_setParameter(out->context_, ZSTD_c_checksumFlag, 1);
        return out;
    }
    bool append(std::string_view data, std::string& out) override {
        return run(data, ZSTD_e_continue, out);
    }
    bool finish(std::string& out) override { return run({}, ZSTD_e_end, out); }

  private:
    bool run(std::string_view data, ZSTD_EndDirective directive, std::string& out) {
        ZSTD_inBuffer from = {data.data(), data.size(), 0};
        while (true) {
            const auto before = out.size();
            out.resize(before + zstd_growth_bytes);
            ZSTD_outBuffer to = {out.data() + before, zstd_growth_bytes, 0};
            const auto left = ::ZSTD_compressStream2(context_, &to, &from, directive);
            out.resize(before + to.pos);
            if (::ZSTD_isError(left) != 0) return false;
            const bool done = directive == ZSTD_e_end ? left == 0 : from.pos == from.size;
            if (done) return true;
        }
    }

    ZSTD_CCtx* context_;
};

class zstd_inflater : public inflater {
  public:
    zstd_inflater() : stream_(::ZSTD_createDStream()) {
        if (stream_ != nullptr)
            ::ZSTD_DCtx_setParameter(stream_, ::ZSTD_d_windowLogMax, window_log_max);
    }
    ~zstd_inflater() override { ::ZSTD_freeDStream(stream_); }
    zstd_inflater(const zstd_inflater&) = delete;
    zstd_inflater& operator=(const zstd_inflater&) = delete;
    bool is_ready() const { return stream_ != nullptr; }

    inflated_step run(std::string_view from, char* into, std::size_t room) override {
        ::ZSTD_inBuffer in = {from.data(), from.size(), 0};
        ::ZSTD_outBuffer made = {into, room, 0};
        const auto status = ::ZSTD_decompressStream(stream_, &made, &in);
        inflated_step out;
        out.taken = in.pos;
        out.made = made.pos;
        out.damaged = ::ZSTD_isError(status) != 0;
        // After the end of a frame nothing is asked for; without input it stays as it was.
        if (in.pos > 0 || made.pos > 0) between_ = status == 0;
        out.between = between_;
        return out;
    }

  private:
    ::ZSTD_DStream* stream_;
    bool between_ = false;
};

}  // namespace

std::unique_ptr<compressor> make_zstd_compressor(int level) {
    return zstd_compressor::make(level);
}

std::unique_ptr<inflater> make_zstd_inflater() {
    auto out = std::make_unique<zstd_inflater>();
    if (!out->is_ready()) return nullptr;
    return out;
}

}  // namespace weir::base
