#include "connectors/postgres/source/slot_mark.hpp"

#include <charconv>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <system_error>

#include "connect/sdk/format_version.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr const char* file_name = "/slot-in-the-making";
// Before the mark, in every version; a file without it is of the first.
constexpr std::string_view version_label = "version ";
constexpr std::int64_t format_version = 1;

struct found_mark {
    std::int64_t version = format_version;
    std::string text;
};

found_mark read_mark(const std::string& path) {
    std::ifstream from(path, std::ios::binary);
    found_mark out{.text = std::string((std::istreambuf_iterator<char>(from)), {})};
    if (!out.text.starts_with(version_label)) return out;
    const auto* end = out.text.data() + out.text.size();
    (void)std::from_chars(out.text.data() + version_label.size(), end, out.version);
    out.text.erase(0, out.text.find('\n') + 1);
    return out;
}

}  // namespace

slot_mark::slot_mark(const source_settings& settings)
    : folder_(settings.data_dir), slot_(settings.slot.name) {}

std::string slot_mark::text_of(std::uint64_t system_id, lsn stored) const {
    return slot_ + " " + std::to_string(system_id) + " " + to_text(stored) + "\n";
}

std::string slot_mark::unknown_format() const {
    const auto path = folder_ + file_name;
    const auto version = read_mark(path).version;
    return version <= format_version ? "" : sdk::unknown_format(path, version, format_version);
}

bool slot_mark::is_set(std::uint64_t system_id, lsn stored) const {
    return read_mark(folder_ + file_name).text == text_of(system_id, stored);
}

void slot_mark::clear() const {
    std::error_code ignored;
    std::filesystem::remove(folder_ + file_name, ignored);
}

}  // namespace weir::connectors::postgres
