#include "connectors/file/sink/appended_file.hpp"

#include <algorithm>

namespace weir::connectors::file::sink {
namespace {

constexpr std::size_t piece_bytes = std::size_t{1} << 20;

std::string columns_path_of(const std::string& path) {
    const auto name_at = path.rfind('/') + 1;
    return path.substr(0, name_at) + "." + path.substr(name_at) + ".columns";
}

result<> store_columns(disk& on, const std::string& path, const std::string& list) {
    const auto file = on.open(path, {});
    if (!file) return std::unexpected(file.error());
    if (auto done = (*file)->append(list); !done) return done;
    return (*file)->sync();
}

// The header alone cannot tell a renamed column from a name that the user has spelled differently.
result<> check_columns(disk& on, const std::string& path, const row_options& rows,
                       const sdk::host& host) {
    const auto head = on.read(path, 0, piece_bytes);
    if (!head) return std::unexpected(head.error());
    const auto list_path = columns_path_of(path);
    const auto earlier = on.read(list_path, 0, piece_bytes).value_or("");
    // A first row that a crash has torn is removed later.
    const bool has_rows = head->contains('\n');
    if (has_rows &&
        (contradicts_header(rows, *head) || contradicts_earlier_columns(rows, {*head, earlier}))) {
        const std::string why = rows.header
                                    ? "its header does not fit `columns`; correct the header, "
                                    : "its rows have another order or number of columns; ";
        return std::unexpected(failure{
            .reason =
                path + ": " + why + "move the file away, choose another path, or undo the edit",
            .heals = true});
    }
    const auto list = column_list(rows);
    if (list == earlier) return {};
    // The sink may have the right to write the file, but not its directory.
    if (const auto stored = store_columns(on, list_path, list); !stored)
        host.warn(stored.error().reason + "; an edit of `columns` may go unnoticed");
    return {};
}

}  // namespace

result<std::unique_ptr<writable>> open_appended(disk& on, const std::string& path,
                                                const row_options& rows, const sdk::host& host) {
    auto opened = on.open(path, {.empty = false, .exclusive = true});
    if (!opened && opened.error().is_locked) {
        opened.error().reason +=
            "; if its process is frozen, end it: only a path with {offset} is taken over";
    }
    if (!opened) return opened;
    auto& at = **opened;
    if (rows.format == row_format::csv) {
        const auto checked = check_columns(on, path, rows, host);
        if (!checked) return std::unexpected(checked.error());
    }
    // A crash may have torn the last row. CSV has to be read from its beginning, since a line break
    // may be within quotes; else from as far back as a row ends.
    const bool all = rows.format == row_format::csv;
    std::uint64_t back = all ? at.size_bytes() : piece_bytes;
    std::uint64_t end = 0;
    while (at.size_bytes() > 0) {
        const auto from = at.size_bytes() - std::min(back, at.size_bytes());
        row_end_finder finder(rows);
        for (auto next = from; next < at.size_bytes();) {
            const auto piece = on.read(path, next, piece_bytes);
            if (!piece) return std::unexpected(piece.error());
            if (piece->empty()) break;
            finder.take(*piece);
            next += piece->size();
        }
        end = finder.end() == 0 ? 0 : from + finder.end();
        if (end > 0 || from == 0) break;
        back *= 2;
    }
    if (end < at.size_bytes() && rows.is_java_text) {
        // FileStreamSink only appends, and the last line may be the user's.
        const auto ended = at.append(rows.delimiter);
        if (!ended) return std::unexpected(ended.error());
    } else if (end < at.size_bytes()) {
        host.warn(path + ": removed an incomplete row from the end of the file");
        if (const auto cut = at.cut(end); !cut) return std::unexpected(cut.error());
    }
    return opened;
}

}  // namespace weir::connectors::file::sink
