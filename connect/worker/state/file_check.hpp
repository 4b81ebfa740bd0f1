// file_check: verifies the pages of an LMDB file without LMDB, which crashes on damaged ones. It
// knows LMDB's data format 1 on 64-bit little-endian machines; any other file counts as damaged.
#pragma once

#include "connect/worker/state/format.hpp"

namespace weir::connect::state {

struct file_access {
    std::uint64_t size = 0;
    std::size_t page_bytes = 0;  // of this machine
    // Fills the buffer. False ends the check.
    std::function<bool(std::uint64_t position, std::string& buffer)> read;
    // These bytes will be read soon.
    std::function<void(std::uint64_t position, std::uint64_t size)> prefetch;
};

// The seal of a file whose structure and content are intact.
std::optional<file_seal> check_file(const file_access& file);

}  // namespace weir::connect::state
