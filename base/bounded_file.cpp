#include "base/bounded_file.hpp"

#include <array>
#include <cerrno>
#include <fstream>

namespace weir::base {

std::expected<std::string, std::string> read_bounded(const std::filesystem::path& path,
                                                     std::uintmax_t most) {
    std::error_code error;
    if (!std::filesystem::is_regular_file(path, error)) {
        return std::unexpected(error ? error.message() : "not a regular file");
    }
    std::ifstream in(path, std::ios::binary);
    if (!in)
        return std::unexpected("cannot open the file: " + std::generic_category().message(errno));
    std::string text;
    std::array<char, 4096> piece{};
    while (in && text.size() <= most) {
        in.read(piece.data(), piece.size());
        text.append(piece.data(), static_cast<std::size_t>(in.gcount()));
    }
    if (in.bad()) return std::unexpected("read error");
    if (text.size() > most)
        return std::unexpected("the file is larger than " + std::to_string(most) + " bytes");
    return text;
}

}  // namespace weir::base
