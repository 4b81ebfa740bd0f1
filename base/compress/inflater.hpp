// inflater: decoders of compressed data, fed piece by piece. Pure; the gateways of zlib, libzstd,
// liblzma and libbz2 are gzip.cpp, zstd.cpp, xz.cpp and bzip2.cpp. What comes in may be damaged:
// that is an outcome. Memory: zlib 48 KiB; zstd at most a window of 128 MiB, xz at most 256 MiB
// (what needs more is refused); bzip2 4 MiB.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string_view>

namespace weir::base {

struct inflated_step {
    std::size_t taken = 0;  // bytes of the input
    std::size_t made = 0;   // bytes of the output
    bool damaged = false;
    bool between = false;  // at the end of a member (frame): the file may end here
};

class inflater {
  public:
    virtual ~inflater() = default;
    // Takes of `from`, makes into `into`; does at least one of the two unless it needs more input
    // or is damaged. Members may follow each other; zeros behind the last one are padding.
    virtual inflated_step run(std::string_view from, char* into, std::size_t room) = 0;
};

// For libraries that decode one member at a time. Skips the zeros after each member.
class padded_inflater : public inflater {
  public:
    inflated_step run(std::string_view from, char* into, std::size_t room) final {
        std::size_t padding = 0;
        if (between_) {
            if (!first_) padding = std::min(from.find_first_not_of('\0'), from.size());
            if (padding == from.size()) return {.taken = padding, .between = !first_};
            if (!first_ && !restart()) return {.taken = padding, .damaged = true};
            first_ = false;
        }
        auto out = decode(from.substr(padding), into, room);
        out.taken += padding;
        between_ = out.between;
        return out;
    }

  private:
    // Prepares the decoder for the next member; false if that fails.
    virtual bool restart() = 0;
    // Like run(), but stops at the end of the member.
    virtual inflated_step decode(std::string_view from, char* into, std::size_t room) = 0;

    bool first_ = true;
    bool between_ = true;
};

// Null when there is no memory.
std::unique_ptr<inflater> make_gzip_inflater();
std::unique_ptr<inflater> make_deflate_inflater();  // without gzip's header
std::unique_ptr<inflater> make_zstd_inflater();
std::unique_ptr<inflater> make_xz_inflater();
std::unique_ptr<inflater> make_bzip2_inflater();

}  // namespace weir::base
