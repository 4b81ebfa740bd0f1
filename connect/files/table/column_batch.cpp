#include "connect/files/table/column_batch.hpp"

#include <cstring>

namespace weir::connect::files {
namespace {

void save_size(std::uint64_t size, std::string& out) {
    out.append(reinterpret_cast<const char*>(&size), sizeof(size));
}

std::uint64_t restore_size(std::string_view& saved) {
    std::uint64_t size = 0;
    std::memcpy(&size, saved.data(), sizeof(size));
    saved.remove_prefix(sizeof(size));
    return size;
}

}  // namespace

void column_batch::save(std::string& out) const {
    save_size(row_count, out);
    for (const auto& leaf : leaves) {
        for (const auto* each : {&leaf.levels, &leaf.values}) {
            save_size(each->size(), out);
            out += *each;
        }
    }
}

void column_batch::restore(std::string_view saved) {
    while (!saved.empty()) {
        row_count += restore_size(saved);
        for (auto& leaf : leaves) {
            for (auto* each : {&leaf.levels, &leaf.values}) {
                const auto size = restore_size(saved);
                each->append(saved.substr(0, size));
                saved.remove_prefix(size);
            }
        }
    }
}

void column_batch::clear() {
    leaves = std::vector<leaf_values>(leaves.size());
    row_count = 0;
}

}  // namespace weir::connect::files
