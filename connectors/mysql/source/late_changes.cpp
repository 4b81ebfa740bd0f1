#include "connectors/mysql/source/late_changes.hpp"

#include <algorithm>
#include <ranges>

#include "connectors/mysql/binlog/table_map.hpp"
#include "connectors/mysql/server/binlog_feed.hpp"
#include "connectors/mysql/server/catalog.hpp"

namespace weir::connectors::mysql {
namespace {

// As CREATE INDEX and OPTIMIZE TABLE do.
bool keeps_rows(const statement& parsed) {
    return (parsed.is == verb::alter || parsed.is == verb::rebuild) &&
           parsed.effect == row_effect::none && parsed.renames.empty() &&
           parsed.added_columns.empty() && parsed.dropped_columns.empty() &&
           parsed.dropped_constraints.empty() && parsed.foreign_keys.empty();
}

void note_missed(task_state& task, const gtid& missed) {
    task.note_doubt(
        "the topics may lack changes, because " + task.server->address().text() +
        " had transactions before the failover that the former server lacked, such as " +
        missed.text() + "; `weir verify` shows whether they do");
}

class order_scan {
  public:
    // With a history, it also reports the transactions that MariaDB skips.
    order_scan(task_state& task, cdc::transaction_log& log, const gtid_set& delivered,
               const gtid_history* history = nullptr)
        : task_(task), log_(log), delivered_(delivered), history_(history) {}

    result<> run() {
        const auto first = find_first_undelivered();
        if (!first) return pass(first);
        if (!*first) return {};
        for (const auto& [name, table] : task_.tables.all()) {
            if (!table.foreign_keys.empty()) children_.insert(name);
        }
        task_.host.info("checking the order of transactions on " + task_.server->address().text() +
                        ", from " + (*first)->text());
        auto done = read_from(**first);
        report();
        return done;
    }

  private:
    result<std::unique_ptr<session>> request(const binlog_point& from, bool by_gtid) const {
        auto server = task_.open_session();
        if (!server) return server;
        const auto done =
            request_binlog(**server, {.from = from, .by_gtid = by_gtid, .waits = false});
        if (!done) return pass(done);
        return server;
    }

    assembler make_stream(const gtid_history* history = nullptr) {
        const auto note_table =
            [this](std::string_view body) -> result<std::shared_ptr<const table_interest>> {
            const auto name = read_mapped_name(body);
            if (name && !is_system_database(name->database)) written_.insert(*name);
            return std::make_shared<const table_interest>();
        };
        const auto to_utf8 = [this](std::string text, std::uint32_t collation) {
            return task_.charsets.to_utf8(*task_.server, std::move(text), collation);
        };
        return {{.history = history == nullptr ? gtid_history() : *history,
                 .finds_missed = history != nullptr,
                 .is_mariadb = task_.facts.is_mariadb},
                log_,
                {note_table, to_utf8}};
    }

    result<std::optional<binlog_point>> find_first_undelivered() {
        const auto server = request({delivered_}, true);
        if (!server) return pass(server);
        auto stream = make_stream(history_);
        while (true) {
            const auto bytes = (*server)->next_event();
            if (!bytes) return pass(bytes);
            const auto next = read_event(*bytes);
            if (!next) return std::nullopt;
            if (begins_transaction(next->type)) return place_of(*next, stream.cursor().file);
            if (auto added = stream.add(*bytes); !added) return pass(added);
            report_missed(task_, stream);
        }
    }

    // An event has only 32 bits for its end, and may omit it.
    binlog_point place_of(const event& first, const std::string& file) const {
        const auto found = std::ranges::find(task_.facts.files, file, &binlog_file::name);
        const bool is_exact =
            first.end > first.size && found != task_.facts.files.end() && found->size <= UINT32_MAX;
        return {{}, file, is_exact ? first.end - first.size : first_event_offset};
    }

    result<> read_from(const binlog_point& first) {
        const auto server = request(first, false);
        if (!server) return pass(server);
        auto stream = make_stream();
        for (auto file = first.file; stream.place() < task_.facts.end.place();) {
            if (task_.is_stopping) return fail("the task is stopping", error_kind::temporary);
            const auto bytes = (*server)->next_event();
            if (!bytes && is_torn_tail(bytes.error())) return read_after(file);
            if (!bytes) return pass(bytes);
            if (bytes->empty()) break;
            if (auto added = stream.add(*bytes); !added) return added;
            if (const auto* committed = stream.committed()) {
                follow(*committed);
                stream.finish();
            }
            if (stream.cursor().file.empty() || stream.cursor().file == file) continue;
            file = stream.cursor().file;
            const auto before = read_gtids_before(*task_.server, file);
            if (!before) return pass(before);
            if (before->contains(delivered_)) break;
        }
        return {};
    }

    result<> read_after(const std::string& torn_file) {
        written_.clear();
        const auto* next = task_.facts.file_after(torn_file);
        if (next == nullptr) return {};
        const auto before = read_gtids_before(*task_.server, next->name);
        if (!before) return pass(before);
        return before->contains(delivered_) ? result<>()
                                            : read_from({{}, next->name, first_event_offset});
    }

    void follow(const transaction& committed) {
        const auto written = std::exchange(written_, {});
        // DDL can move rows between tables or link them, so it counts for all tables.
        const bool has_ddl = !std::ranges::all_of(committed.ddl, keeps_rows);
        if (!has_ddl && written.empty()) return;
        if (!delivered_.contains(committed.id))
            return note_undelivered(committed.id, written, has_ddl);
        // The first undelivered transaction of one domain may precede a skipped one of another.
        if (!missed_ && task_.facts.is_mariadb && history_ != nullptr &&
            !history_->contains(committed.id))
            missed_ = committed.id;
        if (!reordered_ddl_) reordered_ddl_ = has_ddl && !late_ddl_ ? first_late_ : late_ddl_;
        overtaken_.merge(cascaded_);
        for (const auto& each : written) {
            if (undelivered_.contains(each)) overtaken_.insert(each);
        }
    }

    void note_undelivered(const gtid& id, const std::set<table_name>& written, bool has_ddl) {
        if (!first_late_) first_late_ = id;
        if (has_ddl && !late_ddl_) late_ddl_ = id;
        for (const auto& each : written) {
            if (!undelivered_.try_emplace(each, id).second || !children_.contains(each)) continue;
            // A cascade may pass through this table to any other child.
            for (const auto& child : children_) {
                undelivered_.try_emplace(child, id);
                cascaded_.insert(child);
            }
        }
    }

    void note_doubt(const std::string& topics, const gtid& late, std::string_view later) {
        const auto cause = task_.stored.server.empty()
                               ? "the offset's gtids lack the transaction " + late.text()
                               : task_.server->address().text() + " had the transaction " +
                                     late.text() + " before the failover";
        task_.note_doubt(topics + " may have outdated rows, because " + cause +
                         ", and the source delivers it " + std::string(later) +
                         "; `weir verify` lists such rows");
    }

    void report() {
        if (missed_) note_missed(task_, *missed_);
        if (reordered_ddl_)
            note_doubt("any topic", *reordered_ddl_, "out of order with a change of a schema");
        for (const auto& name : overtaken_) {
            const bool is_unlisted = !task_.stored.has_surveyed && task_.settings.captures(name);
            if (is_unlisted || task_.tables.find(name) != nullptr)
                note_doubt("the topic of " + name.text(), undelivered_.at(name),
                           "after later ones");
        }
    }

    task_state& task_;
    cdc::transaction_log& log_;
    const gtid_set& delivered_;
    const gtid_history* history_;
    std::optional<gtid> missed_;              // the first that only seems to be delivered
    std::set<table_name> written_;            // by the current transaction
    std::map<table_name, gtid> undelivered_;  // with the first such transaction
    std::set<table_name> overtaken_;          // a delivered one has followed
    std::set<table_name> children_;           // any transaction may change them by a cascade
    std::set<table_name> cascaded_;           // those among the undelivered
    // The first undelivered transaction that changes anything, and the first that has DDL.
    std::optional<gtid> first_late_;
    std::optional<gtid> late_ddl_;
    std::optional<gtid> reordered_ddl_;  // a delivered one has followed, and either has DDL
};

// The stream meets a gap or a damaged event too, and reports it. A handover may be purged.
bool can_retry(const result<>& scanned) {
    return !scanned && scanned.error().kind == error_kind::temporary &&
           scanned.error().code != server_code::binlog_unreadable;
}

}  // namespace

result<> report_late_changes(task_state& task, cdc::transaction_log& log) {
    auto& stored = task.stored;
    const auto is_to_here = [&](const handover& each) {
        return each.server_id == task.facts.server_id;
    };
    for (const auto& each : stored.handovers | std::views::filter(is_to_here)) {
        if (auto done = order_scan(task, log, each.gtids, &each.history).run(); can_retry(done))
            return done;
    }
    std::erase_if(stored.handovers, is_to_here);
    const auto done = order_scan(task, log, stored.reached->gtids).run();
    return can_retry(done) ? done : result<>();
}

void report_missed(task_state& task, assembler& stream) {
    if (const auto missed = stream.take_missed()) note_missed(task, *missed);
}

void note_handover(task_state& task, const assembler& stream) {
    constexpr std::size_t handovers_max = 8;
    auto& stored = task.stored;
    const auto id = stream.committed()->server_id;
    if (std::exchange(stored.last_server_id, id) == id) return;
    if (id == task.facts.server_id || !stored.by_gtid) return;
    auto& all = stored.handovers;
    // The first and the last of each server stay, however often two servers take turns.
    if (const auto first = std::ranges::find(all, id, &handover::server_id); first != all.end()) {
        const auto last = std::ranges::find(first + 1, all.end(), id, &handover::server_id);
        if (last != all.end()) all.erase(last);
    }
    if (all.size() >= handovers_max) all.erase(all.begin());
    all.push_back({id, stream.reached().gtids, stream.history()});
}

}  // namespace weir::connectors::mysql
