#include "connectors/file/source/text_encoding.hpp"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <utility>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"

namespace weir::connectors::file {
namespace {

constexpr std::string_view replacement = "\xef\xbf\xbd";  // U+FFFD

// Names that iconv does not have, or has for something else. Without case, hyphens and underlines.
struct alias {
    std::string_view name;
    std::string_view of;
};
constexpr auto aliases = std::to_array<alias>({
    {"plain", "UTF-8"},
    {"utf8", "UTF-8"},
    {"utf8bom", "UTF-8"},
    {"ascii", "UTF-8"},
    {"usascii", "UTF-8"},
    {"utf16", "UTF-16LE"},
    {"utf16le", "UTF-16LE"},
    {"utf16be", "UTF-16BE"},
    {"utf16bom", "UTF-16LE"},
    {"utf16lebom", "UTF-16LE"},
    {"utf16bebom", "UTF-16BE"},
    {"unicode", "UTF-16LE"},
    {"latin1", "ISO-8859-1"},
    {"iso88591", "ISO-8859-1"},
    {"latin2", "ISO-8859-2"},
    {"latin9", "ISO-8859-15"},
    {"koi8r", "KOI8-R"},
    {"koi8u", "KOI8-U"},
    {"shiftjis", "CP932"},
    {"sjis", "CP932"},
    {"gb2312", "GBK"},
    {"big5", "BIG5-HKSCS"},
    {"ibm866", "CP866"},
    {"macintosh", "MACINTOSH"},
    {"xmaccyrillic", "MAC-CYRILLIC"},
});

std::string plain_name(std::string_view name) {
    std::string out;
    for (const auto each : name) {
        if (each == '-' || each == '_' || each == ' ') continue;
        out += base::lower(each);
    }
    return out;
}

// As iconv has them: "windows-1252" is CP1252, "iso8859-5" ISO-8859-5.
std::string iconv_name(std::string_view name) {
    const auto plain = plain_name(name);
    const auto* const found = std::ranges::find(aliases, plain, &alias::name);
    if (found != aliases.end()) return std::string(found->of);
    for (const std::string_view begin : {"windows", "cp", "win"}) {
        if (plain.starts_with(begin)) return "CP" + plain.substr(begin.size());
    }
    if (plain.starts_with("iso8859")) return "ISO-8859-" + plain.substr(7);
    return std::string(name);
}

void* open_converter(const std::string& name) {
    // An empty name is the locale's encoding for iconv, a slash begins a wish of other kinds.
    if (name.empty() || name.find('/') != std::string::npos) return nullptr;
    auto* made = ::iconv_open("UTF-8", name.c_str());
    return std::bit_cast<std::intptr_t>(made) == -1 ? nullptr : made;
}

}  // namespace

text_encoding::text_encoding(std::string_view name) : name_(name) {
    const auto known = iconv_name(name);
    if (known == "UTF-8") return;
    ends_ = known == "UTF-16LE"   ? line_ends::utf16le
            : known == "UTF-16BE" ? line_ends::utf16be
                                  : line_ends::bytes;
    converter_ = open_converter(known);
    known_ = converter_ != nullptr;
    if (!known_ || ends_ != line_ends::bytes) return;
    // Lines are found by their bytes: a line break has to be one.
    std::string out;
    append(out, "a\n");
    known_ = out == "a\n";
}

text_encoding::~text_encoding() {
    if (converter_ != nullptr) ::iconv_close(converter_);
}
text_encoding::text_encoding(text_encoding&& other) noexcept
    : converter_(std::exchange(other.converter_, nullptr)),
      ends_(other.ends_),
      name_(std::move(other.name_)),
      known_(other.known_) {}
text_encoding& text_encoding::operator=(text_encoding&& other) noexcept {
    std::swap(converter_, other.converter_);
    std::swap(ends_, other.ends_);
    std::swap(name_, other.name_);
    std::swap(known_, other.known_);
    return *this;
}

std::string text_encoding::problem() const {
    if (known_) return {};
    return "\"" + name_ +
           "\" is not a supported encoding; use utf-8, utf-16le, utf-16be, latin1 (iso-8859-1) to "
           "iso-8859-16, windows-1250 to windows-1258, koi8-r, koi8-u, shift-jis, euc-jp, euc-kr, "
           "gbk, gb18030, big5, or another one that `iconv -l` lists";
}

void text_encoding::append(std::string& out, std::string_view text) const {
    if (converter_ == nullptr) {
        out += text;
        return;
    }
    (void)::iconv(converter_, nullptr, nullptr, nullptr, nullptr);
    auto* from = const_cast<char*>(text.data());
    auto left = text.size();
    while (left > 0) {
        const auto used = out.size();
        out.resize(used + left * 2 + 16);
        auto* to = out.data() + used;
        auto room = out.size() - used;
        const auto done = ::iconv(converter_, &from, &left, &to, &room);
        const auto error = errno;
        out.resize(out.size() - room);
        if (done != static_cast<std::size_t>(-1) || error == E2BIG) continue;
        // A part of a character at the end, or what is none.
        out += replacement;
        const auto unit = std::min<std::size_t>(ends_ == line_ends::bytes ? 1 : 2, left);
        from += unit;
        left = error == EINVAL ? 0 : left - unit;
    }
}

text_mark mark_of(std::string_view first) {
    using namespace std::string_view_literals;
    if (first.starts_with(base::byte_order_mark)) return {.encoding = "utf-8", .size = 3};
    if (first.starts_with("\xff\xfe")) return {.encoding = "utf-16le", .size = 2};
    if (first.starts_with("\xfe\xff")) return {.encoding = "utf-16be", .size = 2};
    // What goes on where a file with a mark was copied and truncated: two letters of ASCII.
    const auto is_letter = [&](std::size_t at) { return first[at] >= ' ' && first[at] <= '~'; };
    if (first.size() < 4) return {};
    if (is_letter(0) && first[1] == 0 && is_letter(2) && first[3] == 0)
        return {.encoding = "utf-16le"};
    if (first[0] == 0 && is_letter(1) && first[2] == 0 && is_letter(3))
        return {.encoding = "utf-16be"};
    return {};
}

}  // namespace weir::connectors::file
