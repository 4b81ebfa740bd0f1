#include "connectors/iceberg/rows/key_index.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <filesystem>

#include "connectors/iceberg/storage/random_id.hpp"

namespace weir::connectors::iceberg {
namespace {

constexpr std::size_t slots_min = 200;

// Zeroed. The file's blocks are allocated, because a full disk would crash a write to its pages.
result<void*> map_file(const std::string& directory, std::size_t bytes) {
    std::error_code ignored;
    std::filesystem::create_directories(directory, ignored);
    auto path = directory + "/index.XXXXXX";
    const int file = ::mkostemp(path.data(), O_CLOEXEC);
    int error = file < 0 ? errno : 0;
    void* mapped = MAP_FAILED;
    if (file >= 0) {
        ::unlink(path.c_str());
        error = ::posix_fallocate(file, 0, static_cast<off_t>(bytes));
        if (error == 0)
            mapped = ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        if (error == 0 && mapped == MAP_FAILED) error = errno;
        ::close(file);
    }
    if (error == 0) return mapped;
    return restart_for("cannot keep the key index (" + std::to_string(bytes >> 20) + " MiB) in " +
                       directory + ": " + std::generic_category().message(error));
}

}  // namespace

bool row_identity::has_key(sink_row row) const {
    const auto is_given = [row](std::size_t each) { return row[each].is == cell_state::text; };
    return !key.empty() && (columns.empty() || std::ranges::all_of(key, is_given));
}

key_hash row_identity::hash_of(sink_row row) const {
    static const auto seed = static_cast<std::uint64_t>(random_number());
    const auto& chosen = has_key(row) ? key : columns;
    XXH128_hash_t hash = {};
    if (chosen.size() == 1 && row[chosen[0]].is == cell_state::text) {
        hash = XXH3_128bits_withSeed(row[chosen[0]].data, row[chosen[0]].size, seed);
    } else {
        thread_local std::string joined;
        joined.clear();
        for (const auto each : chosen)
            append_sized(row[each].text(), joined += static_cast<char>(row[each].is));
        hash = XXH3_128bits_withSeed(joined.data(), joined.size(), ~seed);
    }
    return {{static_cast<std::uint32_t>(hash.low64 >> 32), static_cast<std::uint32_t>(hash.low64),
             static_cast<std::uint32_t>(hash.high64)}};
}

// Homes are in the order of the hashes, so a rebuild reads and writes from front to back.
std::size_t key_index::home_of(const key_hash& hash) const {
    return static_cast<std::size_t>(
        static_cast<unsigned __int128>(hash.leading()) * slots_.size() >> 64);
}

key_index::slot& key_index::slot_for(const key_hash& hash) {
    auto at = home_of(hash);
    while (slots_[at].place.file != 0 && slots_[at].hash != hash)
        at = at + 1 == slots_.size() ? 0 : at + 1;
    return slots_[at];
}

void key_index::release(std::span<slot> slots, bool is_in_memory) {
    if (!slots.empty()) ::munmap(slots.data(), slots.size_bytes());
    if (is_in_memory) room_.memory_bytes_left += slots.size_bytes();
}

result<> key_index::reserve(std::size_t more) {
    if (added_duplicates_ > kept_duplicates_ + slots_min) drop_dead_duplicates();
    if ((used_ + more) * 5 < slots_.size() * 4) return {};
    const auto is_kept = [this](const slot& each) { return is_live(each.place); };
    const auto live = static_cast<std::size_t>(std::ranges::count_if(slots_, is_kept));
    const auto count = std::max({slots_min, (live + more) * 3 / 2, live * 5 / 2});
    const auto bytes = count * sizeof(slot);
    void* mapped = bytes > room_.memory_bytes_left ? MAP_FAILED
                                                   : ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE,
                                                            MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    const bool is_in_memory = mapped != MAP_FAILED;
    const auto memory = is_in_memory ? mapped : map_file(room_.directory, bytes);
    if (!memory) return std::unexpected(memory.error());
    if (is_in_memory) room_.memory_bytes_left -= bytes;
    const auto former = std::exchange(slots_, {static_cast<slot*>(*memory), count});
    for (const auto& each : former) {
        if (is_kept(each)) slot_for(each.hash) = each;
    }
    release(former, std::exchange(is_in_memory_, is_in_memory));
    used_ = live;
    return {};
}

void key_index::drop_dead_duplicates() {
    added_duplicates_ = kept_duplicates_ = 0;
    for (auto& [hash, places] : duplicates_) {
        std::erase_if(places, [this](row_place each) { return !is_live(each); });
        kept_duplicates_ += places.size();
    }
    std::erase_if(duplicates_, [](const auto& each) { return each.second.empty(); });
}

void key_index::prefetch(const key_hash& hash) const {
    if (!slots_.empty()) __builtin_prefetch(&slots_[home_of(hash)]);
}

void key_index::insert(const key_hash& hash, row_place place) {
    auto& found = slot_for(hash);
    if (is_live(found.place)) {
        duplicates_[hash].push_back(place);
        ++added_duplicates_;
        return;
    }
    if (found.place.file == 0) ++used_;
    found = {hash, place};
}

row_place* key_index::live_place(const key_hash& hash) {
    if (slots_.empty()) return nullptr;
    if (auto& found = slot_for(hash); is_live(found.place)) return &found.place;
    const auto others = duplicates_.empty() ? duplicates_.end() : duplicates_.find(hash);
    if (others == duplicates_.end()) return nullptr;
    auto& places = others->second;
    while (!places.empty() && !is_live(places.back()))
        places.pop_back();
    if (!places.empty()) return &places.back();
    duplicates_.erase(others);
    return nullptr;
}

std::optional<row_place> key_index::find(const key_hash& hash) {
    const auto* place = live_place(hash);
    return place != nullptr ? std::optional(*place) : std::nullopt;
}

std::optional<row_place> key_index::take(const key_hash& hash) {
    auto* place = live_place(hash);
    return place != nullptr ? std::optional(std::exchange(*place, {removed, 0})) : std::nullopt;
}

void key_index::retire(std::uint32_t file) {
    if (file >= retired_.size()) retired_.resize(file + 1);
    retired_[file] = true;
}

}  // namespace weir::connectors::iceberg
