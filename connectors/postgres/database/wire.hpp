// wire: reads big-endian integers and texts from bytes that come from outside. What is not there
// reads as zero or empty and is remembered: ask ok() once at the end. Pure.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace weir::connectors::postgres {

class wire_reader {
  public:
    explicit wire_reader(std::string_view bytes)
        : at_(bytes.data()), end_(bytes.data() + bytes.size()) {}

    bool ok() const { return !short_; }
    std::size_t left() const { return static_cast<std::size_t>(end_ - at_); }

    template <class Integer>
    Integer take() {
        Integer out = 0;
        if (left() < sizeof(Integer)) {
            fail();
            return out;
        }
        std::memcpy(&out, at_, sizeof(Integer));
        at_ += sizeof(Integer);
        if constexpr (sizeof(Integer) > 1 && std::endian::native == std::endian::little)
            out = std::byteswap(out);
        return out;
    }
    char take_char() { return take<char>(); }
    std::string_view take_bytes(std::size_t size) {
        if (left() < size) {
            fail();
            return {};
        }
        const std::string_view out(at_, size);
        at_ += size;
        return out;
    }
    // Up to a zero byte, which is taken, too.
    std::string_view take_text() {
        const auto* zero = static_cast<const char*>(std::memchr(at_, 0, left()));
        if (left() == 0 || zero == nullptr) {
            fail();
            return {};
        }
        const std::string_view out(at_, static_cast<std::size_t>(zero - at_));
        at_ = zero + 1;
        return out;
    }
    std::string_view rest() const { return {at_, left()}; }

  private:
    void fail() {
        short_ = true;
        at_ = end_;
    }

    const char* at_;
    const char* end_;
    bool short_ = false;
};

}  // namespace weir::connectors::postgres
