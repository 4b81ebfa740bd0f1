#include "connectors/mysql/tables/table_book.hpp"

#include <algorithm>

namespace weir::connectors::mysql {

table_book::table_book(std::vector<table_state> stored) {
    for (auto& each : stored) {
        if (!each.reads.empty()) queue_.insert(each.name);
        const auto name = each.name;
        tables_.emplace(name, std::move(each));
    }
}

table_state* table_book::find(const table_name& name) {
    auto* table = find_known(name);
    return table != nullptr && table->is_present ? table : nullptr;
}

table_state* table_book::find_known(const table_name& name) {
    const auto found = tables_.find(name);
    return found == tables_.end() ? nullptr : &found->second;
}

// pt-online-schema-change adds underscores until the name is free.
table_state* table_book::find_shadowed(const table_name& name) {
    std::string_view rest = name.table;
    if (rest.starts_with("lhmn_")) return find({name.database, name.table.substr(5)});
    if (!rest.ends_with("_gho") && !rest.ends_with("_new")) return nullptr;
    for (rest.remove_suffix(4); rest.starts_with('_');) {
        rest.remove_prefix(1);
        if (auto* found = find({name.database, std::string(rest)})) return found;
    }
    return nullptr;
}

table_state& table_book::entry(const table_name& name) {
    return tables_.try_emplace(name, name, false).first->second;
}

void table_book::note_status(const table_state& table) {
    note_change(table);
    ++status_version_;
    if (table.reads.empty())
        queue_.erase(table.name);
    else
        queue_.insert(table.name);
}

void table_book::interrupt(table_state& table) {
    ++table.epoch;
    note_status(table);
}

void table_book::add_reread(table_state& table) {
    const pending_read reread = {.kind = read_kind::repair, .truncates = true};
    auto& reads = table.reads;
    const bool has_key = table.definition && !table.definition->key.empty();
    if (!table.awaits_required_read() || !has_key) return add_read(table, reread);
    if (reads.size() > 1 && reads[1].is_required()) return;
    reads.insert(reads.begin() + 1, reread);
    note_status(table);
}

void table_book::add_read(table_state& table, pending_read read) {
    auto& reads = table.reads;
    const auto is_runnable = [](const pending_read& each) {
        return each.kind != read_kind::paused;
    };
    if (read.kind == read_kind::definition) {
        // Any read of rows brings the definition too.
        if (std::ranges::none_of(reads, is_runnable)) reads.insert(reads.begin(), std::move(read));
        return interrupt(table);
    }
    has_new_load_ = true;
    // The result of a running read of the definition must not pass for that of the next read.
    const auto is_definition = [](const auto& each) { return each.kind == read_kind::definition; };
    if (is_runnable(read) && std::erase_if(reads, is_definition) > 0) ++table.epoch;
    if (read.is_required()) {
        // It replaces an unfinished one, whose rows may be outdated.
        if (table.awaits_required_read()) {
            read.truncates |= reads.front().truncates;
            read.added_at = reads.front().added_at;
            read.restarts += reads.front().restarts;
            if (reads.front().kind == read_kind::initial && !table.topic.has_records)
                read.kind = read_kind::initial;
            reads.erase(reads.begin());
        }
        reads.insert(reads.begin(), std::move(read));
        return interrupt(table);
    }
    // The first read may be under way.
    const auto is_same = [&](const pending_read& each) {
        return &each != reads.data() && each.kind == read.kind &&
               each.condition == read.condition && each.after.empty() &&
               (each.truncates || !read.truncates);
    };
    if (std::ranges::any_of(reads, is_same)) return note_status(table);
    const auto at = is_runnable(read) ? std::ranges::find_if_not(reads, is_runnable) : reads.end();
    if (at == reads.begin()) ++table.epoch;
    reads.insert(at, std::move(read));
    note_status(table);
}

}  // namespace weir::connectors::mysql
