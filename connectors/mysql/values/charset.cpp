#include "connectors/mysql/values/charset.hpp"

#include <utility>

#include "base/text/utf8.hpp"
#include "connectors/mysql/model/bytes.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::uint32_t ambiguous_bit = 1U << 31U;
constexpr std::uint32_t lost_bit = 1U << 30U;
constexpr std::uint32_t substitute_bits = ambiguous_bit | lost_bit;
constexpr std::uint32_t unknown_character = std::uint32_t{'?'} | substitute_bits;
constexpr std::uint32_t replacement_character = 0xfffdU | substitute_bits;
constexpr std::uint32_t code_point_max = 0x10ffff;

// GB 18030 counts the characters from U+10000 in four bytes, beginning at 90 30 81 30.
std::uint32_t gb18030_supplementary(std::string_view bytes) {
    const auto at = [&](std::size_t index) { return static_cast<unsigned char>(bytes[index]); };
    const auto index =
        (((at(0) - 0x90U) * 10 + at(1) - 0x30U) * 126 + at(2) - 0x81U) * 10 + at(3) - 0x30U;
    return at(0) >= 0x90 && index <= code_point_max - 0x10000 ? 0x10000 + index : unknown_character;
}

}  // namespace

charset::charset(std::string name, std::uint32_t bytes_max)
    : name_(std::move(name)),
      bytes_max_(std::max(bytes_max, 1U)),
      form_(name_.starts_with("utf8") || is_binary() ? form::utf8
            : name_ == "utf16" || name_ == "ucs2"    ? form::utf16_big
            : name_ == "utf16le"                     ? form::utf16_little
            : name_ == "utf32"                       ? form::utf32
                                                     : form::table) {
    singles_.fill(unknown_character);
}

void charset::add(std::string_view bytes, std::uint32_t code_point, bool is_reversible) {
    const auto first = static_cast<unsigned char>(bytes.front());
    // An ASCII byte counts as reversible, although the server converts the backslash back to a
    // two-byte character in Shift JIS.
    const bool is_unique = code_point < 0x80 && keeps_ascii_ ? code_point == first : is_reversible;
    const bool is_substitute = code_point == '?' || code_point == 0xfffd;
    auto entry = code_point;
    if (!is_unique) entry |= is_substitute ? substitute_bits : ambiguous_bit;
    if (bytes.size() == 1) {
        singles_[first] = entry;
        keeps_ascii_ &= first >= 0x80 || code_point == first;
        return;
    }
    is_lead_[first] = true;
    sequences_[static_cast<std::uint32_t>(byte_reader(bytes).big(bytes.size()))] = entry;
}

std::uint32_t charset::take_unicode(std::string_view& text) const {
    byte_reader from(text);
    const auto unit = [&](byte_reader& reader) {
        return static_cast<std::uint32_t>(form_ == form::utf16_little
                                              ? reader.little(2)
                                              : reader.big(form_ == form::utf32 ? 4 : 2));
    };
    auto code = unit(from);
    if (auto next = from; base::is_surrogate(code) && bytes_max_ > 2 && form_ != form::utf32) {
        if (const auto joined = base::join_surrogates(code, unit(next))) {
            code = *joined;
            from = next;
        }
    }
    text = from.rest();
    const bool is_valid = !from.has_failed() && !base::is_surrogate(code) && code <= code_point_max;
    return is_valid ? code : replacement_character;
}

std::uint32_t charset::take_from_table(std::string_view& text) const {
    const auto first = static_cast<unsigned char>(text.front());
    const auto most = is_lead_[first] ? std::min<std::size_t>(bytes_max_, text.size()) : 0;
    for (std::size_t size = 2; size <= most; ++size) {
        const auto found = sequences_.find(static_cast<std::uint32_t>(byte_reader(text).big(size)));
        if (found == sequences_.end()) continue;
        text.remove_prefix(size);
        return found->second;
    }
    const auto whole = std::exchange(text, text.substr(most == 4 ? 4 : 1));
    return most == 4 ? gb18030_supplementary(whole) : singles_[first];
}

std::uint32_t charset::take(std::string_view& text) const {
    return form_ == form::table ? take_from_table(text) : take_unicode(text);
}

bool charset::is_ambiguous(std::string_view text) const {
    if (form_ == form::utf8) return !base::is_utf8(text);
    while (!text.empty()) {
        if ((take(text) & ambiguous_bit) != 0) return true;
    }
    return false;
}

std::string_view charset::to_utf8(std::string_view text, arena& memory, bool* is_lossy) const {
    // MySQL's utf8 accepts surrogates.
    if (form_ == form::utf8) {
        if (base::is_utf8(text)) return text;
        if (is_lossy != nullptr) *is_lossy = true;
        return memory.copy(base::to_valid_utf8(text));
    }
    if (text.empty() ||
        (form_ == form::table && keeps_ascii_ && base::ascii_size(text) == text.size()))
        return text;
    char* const begin = memory.take_text(text.size() * 4);
    char* end = begin;
    while (!text.empty()) {
        const auto code = take(text);
        if ((code & lost_bit) != 0 && is_lossy != nullptr) *is_lossy = true;
        end = base::write_utf8(code & ~substitute_bits, end);
    }
    memory.shrink(end);
    return {begin, end};
}

}  // namespace weir::connectors::mysql
