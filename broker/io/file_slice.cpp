#include "broker/io/file_slice.hpp"

#include <fmt/format.h>

#include <cerrno>

namespace weir::broker::io {

disk_result<void> file_slice::read(base::mutable_bytes into) const {
    const auto done = from->read_at(position, into.first(length));
    if (!done) return std::unexpected(done.error());
    if (*done == length) return {};
    return std::unexpected(disk_error{
        .code = EIO,
        .message =
            fmt::format("{}: the file has only {} bytes; cannot read {} bytes at position {}",
                        from->path(), position + *done, length, position)});
}

}  // namespace weir::broker::io
