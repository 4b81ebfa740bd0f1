#include "connectors/iceberg/core/file_set.hpp"

#include <algorithm>
#include <unordered_map>

namespace weir::connectors::iceberg {
namespace {

struct snapshot_files {
    std::vector<const manifest_entry*> data;
    std::unordered_multimap<std::string_view, file_pointer> own_deletes;  // by data file
    std::multimap<std::pair<int, partition_values>, const manifest_entry*> shared_deletes;

    // A vector has all deletes of its data file.
    std::vector<file_pointer> deletes_of(const manifest_entry& entry) const {
        std::vector<file_pointer> out;
        for (auto [each, end] = own_deletes.equal_range(entry.file->path); each != end; ++each)
            out.push_back(each->second);
        if (shared_deletes.empty() || std::ranges::any_of(out, &content_file::is_vector))
            return out;
        for (auto [each, end] =
                 shared_deletes.equal_range({entry.file->spec_id, entry.file->partition});
             each != end; ++each) {
            if (each->second->sequence >= entry.sequence) out.push_back(each->second->file);
        }
        return out;
    }
};

result<snapshot_files> files_in(const manifest_list& manifests) {
    snapshot_files out;
    for (const auto& each : manifests) {
        for (const auto& entry : each->entries) {
            const auto& file = *entry.file;
            if (!entry.is_live()) continue;
            if (file.content == file_content::equality_deletes)
                return refuse(
                    "it has equality deletes, which Weir cannot read; rewrite its data files with "
                    "another engine");
            if (file.format != "PARQUET" && !file.is_vector())
                return refuse(file.path +
                              " is not Parquet; rewrite the table's files with another engine");
            if (file.content == file_content::data)
                out.data.push_back(&entry);
            else if (file.data_path.empty())
                out.shared_deletes.emplace(std::pair(file.spec_id, file.partition), &entry);
            else
                out.own_deletes.emplace(file.data_path, entry.file);
        }
    }
    return out;
}

bool are_same_files(const std::vector<file_pointer>& left, const std::vector<file_pointer>& right) {
    return std::ranges::is_permutation(left, right, [](const auto& one, const auto& other) {
        return one->path == other->path && one->content_offset == other->content_offset;
    });
}

}  // namespace

live_file& file_set::add(file_pointer file) {
    has_changes_ = true;
    ++last_number_;
    return *(files_[last_number_] = std::make_shared<live_file>(std::move(file), last_number_));
}

void file_set::delete_row(live_file& from, std::uint32_t position) {
    has_changes_ = true;
    from.deleted.add(position);
    from.new_deletes.add(position);
}

void file_set::drop(std::uint32_t number) {
    const auto dropped = files_.extract(number).mapped();
    dropped->is_gone = has_changes_ = true;
    if (dropped->is_committed) dropped_.push_back(dropped);
}

void file_set::remove_deletes(const live_file& file, file_changes& from) {
    for (const auto& each : file.delete_files) {
        if (!each->data_path.empty()) from.removed.insert(each.get());
    }
}

void file_set::remove(const live_file& file, file_changes& from) {
    remove_deletes(file, from);
    if (file.is_committed)
        from.removed.insert(file.file.get());
    else
        std::erase(from.added, file.file);
}

file_changes file_set::changes() const {
    file_changes out;
    for (const auto& each : dropped_)
        remove(*each, out);
    for (const auto& [number, each] : files_) {
        if (!each->is_committed) out.added.push_back(each->file);
    }
    return out;
}

void file_set::remove_unused_deletes(file_changes& from) const {
    std::set<const content_file*> needed;
    for (const auto& [number, each] : files_) {
        if (from.removed.contains(each->file.get())) continue;
        for (const auto& deletes : each->delete_files)
            needed.insert(deletes.get());
    }
    for (const auto& each : manifests_) {
        for (const auto& entry :
             each->has_deletes ? each->entries : std::span<const manifest_entry>()) {
            if (entry.is_live() && !needed.contains(entry.file.get()))
                from.removed.insert(entry.file.get());
        }
    }
}

result<file_set::difference> file_set::adopt(manifest_list manifests, bool is_own) {
    const auto found = files_in(manifests);
    if (!found) return std::unexpected(found.error());
    std::unordered_map<std::string, live_pointer> known;
    for (const auto& [number, each] : files_) {
        if (each->is_committed || is_own) known.emplace(each->file->path, each);
    }
    difference out;
    std::unordered_map<const content_file*, std::int64_t> users;
    for (const auto* entry : found->data) {
        auto former = known.extract(entry->file->path);
        if (!former)
            out.appeared.push_back(std::make_shared<live_file>(entry->file, ++last_number_));
        auto& file = *(former ? former.mapped() : files_[last_number_] = out.appeared.back());
        auto deletes = found->deletes_of(*entry);
        if (!(former && is_own) && !are_same_files(deletes, file.delete_files))
            file.has_read_deletes = false;
        for (const auto& each : deletes)
            ++users[each.get()];
        file.delete_files = std::move(deletes);
        file.file = entry->file;
        file.is_committed = true;
        if (is_own && file.new_deletes.size() > 0) file.new_deletes.clear();
    }
    for (auto& [path, each] : known) {
        each->is_gone = true;
        files_.erase(each->number);
        out.vanished.push_back(std::move(each));
    }
    for (const auto& [number, each] : files_) {
        each->estimated_deletes = 0;
        for (const auto& deletes : each->delete_files)
            each->estimated_deletes += deletes->rows / users.at(deletes.get());
    }
    manifests_ = std::move(manifests);
    if (is_own) dropped_.clear();
    has_changes_ &= !is_own;
    return out;
}

}  // namespace weir::connectors::iceberg
