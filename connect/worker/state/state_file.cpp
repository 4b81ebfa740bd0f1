// The part of state_file that uses LMDB.
#include "connect/worker/state/state_file.hpp"

#include <fmt/format.h>
#include <lmdb.h>

#include <utility>

#include "base/prng.hpp"

namespace weir::connect::state {
namespace {

// More than a transaction adds. The map can grow only between transactions.
constexpr std::size_t map_reserve_bytes = std::size_t{256} << 20;

MDB_val lmdb_value(std::string_view bytes) {
    return {bytes.size(), const_cast<char*>(bytes.data())};
}

std::string_view view_of(const MDB_val& value) {
    return {static_cast<const char*>(value.mv_data), value.mv_size};
}

}  // namespace

bool state_file::succeeds(int code) {
    if (code == 0) return true;
    // LMDB reports a short write as EIO.
    fail({store_errc::disk,
          fmt::format("cannot write the state file {}: {}{}", path_, mdb_strerror(code),
                      code == EIO ? "; the disk may be full" : "")});
    return false;
}

void state_file::open_database() {
    if (failure_ || !succeeds(mdb_env_create(&environment_))) return;
    // The path may already name a successor's file.
    const auto locked = fmt::format("/proc/self/fd/{}", descriptor_);
    constexpr unsigned flags = MDB_NOSUBDIR | MDB_NOLOCK | MDB_NOSYNC | MDB_NORDAHEAD;
    if (!succeeds(mdb_env_set_mapsize(environment_, map_reserve_bytes))) return;
    if (succeeds(mdb_env_open(environment_, locked.c_str(), flags, 0600))) begin();
}

void state_file::close_database() {
    mdb_txn_abort(std::exchange(transaction_, nullptr));
    mdb_env_close(std::exchange(environment_, nullptr));
}

void state_file::begin() {
    MDB_envinfo info{};
    MDB_stat tree{};
    mdb_env_info(environment_, &info);
    mdb_env_stat(environment_, &tree);
    const auto needed = info.me_last_pgno * page_bytes_ + map_reserve_bytes;
    if (needed > info.me_mapsize && !succeeds(mdb_env_set_mapsize(environment_, 2 * needed)))
        return;
    is_counted_.reset();
    dirty_bytes_ = 0;
    clean_branches_ = tree.ms_branch_pages;
    MDB_dbi cells = 0;
    if (!succeeds(mdb_txn_begin(environment_, nullptr, 0, &transaction_))) return;
    if (!succeeds(mdb_dbi_open(transaction_, nullptr, 0, &cells))) return;
    succeeds(mdb_cursor_open(transaction_, cells, &cursor_));
}

void state_file::commit() {
    if (failure_) return;
    const auto seal = write_seal(seal_);
    auto key = lmdb_value(seal_key);
    auto value = lmdb_value(seal);
    if (!succeeds(mdb_cursor_put(cursor_, &key, &value, 0))) return;
    if (succeeds(mdb_txn_commit(std::exchange(transaction_, nullptr)))) begin();
}

std::optional<data::state_entry> state_file::move_cursor(std::string_view key, int operation) {
    if (!proceed()) return std::nullopt;
    auto found = lmdb_value(key);
    MDB_val value{};
    const int code = mdb_cursor_get(cursor_, &found, &value, static_cast<MDB_cursor_op>(operation));
    if (code == MDB_NOTFOUND || !succeeds(code)) return std::nullopt;
    return data::state_entry{view_of(found), view_of(value)};
}

// A cursor searches its current page first, which makes nearby keys cheap.
optional_bytes state_file::get(std::string_view key) {
    const auto found = move_cursor(key, MDB_SET);
    return found ? optional_bytes(found->value) : std::nullopt;
}

std::optional<data::state_entry> state_file::seek(std::string_view key) {
    return move_cursor(key, MDB_SET_RANGE);
}

std::optional<data::state_entry> state_file::next() {
    return move_cursor({}, MDB_NEXT);
}

void state_file::write(std::string_view key, optional_bytes value) {
    const auto stored = move_cursor(key, MDB_SET_KEY);
    const auto previous = stored ? optional_bytes(stored->value) : std::nullopt;
    if (failure_ || previous == value) return;
    seal_.digest += cell_hash(key, value) - cell_hash(key, previous);
    if (!value) {
        if (stored) count_dirty(stored->key.data());
        succeeds(mdb_cursor_del(cursor_, 0));
        return;
    }
    auto name = lmdb_value(key);
    auto room = lmdb_value(*value);
    const bool is_same_size = previous && previous->size() == value->size();
    const unsigned flags = MDB_RESERVE | (is_same_size ? MDB_CURRENT : 0);
    if (!succeeds(mdb_cursor_put(cursor_, &name, &room, flags))) return;
    value->copy(static_cast<char*>(room.mv_data), value->size());
    count_dirty(room.mv_data);
    // Growth splits pages, and a large value has a page apart from its leaf.
    if (!is_same_size || value->size() > page_bytes_ / 4)
        dirty_bytes_ += key.size() + value->size();
}

// LMDB does not report its dirty pages, so this estimates them from the addresses that are written.
void state_file::count_dirty(const void* address) {
    const auto page = reinterpret_cast<std::uintptr_t>(address) & ~(page_bytes_ - 1);
    auto is_counted = is_counted_[base::prng(page).next() % is_counted_.size()];
    if (is_counted) return;
    is_counted = true;
    dirty_bytes_ += page_bytes_;
    if (clean_branches_ == 0) return;
    --clean_branches_;
    dirty_bytes_ += page_bytes_;
}

}  // namespace weir::connect::state
