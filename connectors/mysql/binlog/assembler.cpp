#include "connectors/mysql/binlog/assembler.hpp"

#include <algorithm>
#include <utility>

#include "base/compress/compressor.hpp"
#include "base/text/utf8.hpp"
#include "connectors/mysql/binlog/compression.hpp"
#include "connectors/mysql/binlog/rows.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::size_t checksum_size = 4;
constexpr std::size_t xa_commits_max = 1000;

// These change no rows, or only prepare a statement that follows them.
bool is_without_effect(event_type type) {
    using enum event_type;
    constexpr event_type all[] = {stop,          int_variable,   append_block,        delete_file,
                                  random_seed,   user_variable,  begin_load,          ignorable,
                                  rows_query,    previous_gtids, transaction_context, view_change,
                                  annotate_rows, checkpoint,     start_encryption};
    return std::ranges::count(all, type) > 0;
}

// The server ignores accents in these names, so a later savepoint may have replaced this one.
bool is_ambiguous(const std::map<std::string, std::uint32_t>& savepoints,
                  const std::pair<const std::string, std::uint32_t>& chosen) {
    const auto is_ascii = [](std::string_view name) {
        return base::ascii_size(name) == name.size();
    };
    return std::ranges::any_of(savepoints, [&](const auto& each) {
        return each.second > chosen.second && !(is_ascii(each.first) && is_ascii(chosen.first));
    });
}

}  // namespace

assembler::assembler(stream_start start, cdc::transaction_log& log, callbacks ask)
    : start_(std::move(start)),
      log_(log),
      ask_(std::move(ask)),
      cursor_(start_.from),
      delivered_(start_.delivered) {
    if (start_.prefers_places && !delivered_) delivered_ = start_.from;
    // Another server has other files, and announces the one in which it begins.
    if (start_.is_same_server) return;
    cursor_ = {.gtids = cursor_.gtids};
    if (delivered_) delivered_ = binlog_point{.gtids = delivered_->gtids};
}

assembler::~assembler() {
    log_.forget_all();
}

std::unexpected<error> assembler::damaged(const event& next) const {
    return fail("the binlog has a damaged event of type " +
                std::to_string(std::to_underlying(next.type)) + " at " + cursor_.file + ":" +
                std::to_string(event_offset_));
}

// A format description always has room for a checksum. The byte before it says if they are used.
result<std::string_view> assembler::without_checksum(std::string_view bytes) {
    const bool describes = bytes.size() > event_header_size + checksum_size &&
                           static_cast<event_type>(bytes[4]) == event_type::format_description;
    if (describes) has_checksums_ = bytes[bytes.size() - checksum_size - 1] == 1;
    if (!has_checksums_) return bytes;
    const auto content = bytes.substr(0, std::max(bytes.size(), checksum_size) - checksum_size);
    if (byte_reader(bytes.substr(content.size())).little(checksum_size) == base::crc32(content))
        return content;
    return fail("the binlog event after " + cursor_.file + ":" + std::to_string(offset_) +
                    " has a wrong checksum",
                error_kind::temporary);
}

// Events have only 32 bits for their end, and MariaDB 11.4 omits it within transactions.
void assembler::advance(const event& next) {
    constexpr auto span = std::uint64_t{1} << 32U;
    auto end = offset_ / span * span + next.end;
    if (next.end == 0)
        end = offset_ + (current_.log != 0 ? next.size : 0);
    else if (end + span / 2 < offset_)
        end += span;
    event_offset_ = end - std::min<std::uint64_t>(end, next.size);
    offset_ = std::max(offset_, end);
}

result<> assembler::add(std::string_view bytes) {
    const auto content = without_checksum(bytes);
    if (!content) return pass(content);
    const auto next = read_event(*content);
    if (!next || next->size != bytes.size()) return damaged(next.value_or(event()));
    if (next->type == event_type::rotate) {
        byte_reader body(next->body);
        offset_ = body.little(8);
        // The rest of a transaction that a crash has cut off never comes.
        discard();
        if (cursor_.file != body.rest()) cursor_.file_time = 0;
        cursor_.file = body.rest();
        file_ = file_number(cursor_.file);
    } else if (next->type != event_type::heartbeat) {
        advance(*next);
        if (auto done = dispatch(*content, *next); !done) return done;
        if (is_committed_ && start_.takeover && !current_.facts.takeover)
            return fail("the transaction at " + start_.from.text() +
                            " lacks the event at which Debezium has stopped",
                        error_kind::gap);
    } else if (current_.log == 0 && next->body == cursor_.file) {
        advance(*next);
    }
    is_accepted_ |= next->type == event_type::heartbeat;
    if (current_.log != 0) return {};
    cursor_.offset = offset_;
    if (skips_by_place() && file_ != 0) forget_delivered();
    return {};
}

result<> assembler::dispatch(std::string_view bytes, const event& next) {
    using enum event_type;
    switch (next.type) {
        case format_description:
            cursor_.file_time = next.time;
            return {};
        case gtid:
        case anonymous_gtid:
        case tagged_gtid:
        case domain_gtid: {
            auto first = read_gtid(next);
            if (!first) return damaged(next);
            begin(std::move(*first), next);
            return {};
        }
        case gtid_list:
            return add_gtid_list(next);
        case incident:
            if (current_.log == 0) begin({}, next);
            current_.facts.missing.insert(
                {std::nullopt, "is an incident: the server could not log some changes"});
            commit();
            return {};
        case compressed_transaction:
            return for_each_inner_event(next.body, [&](std::string_view inner) -> result<> {
                if (is_committed_) return damaged(next);
                return add_content(inner, *read_event(inner));
            });
        default:
            return add_content(bytes, next);
    }
}

// MariaDB sends a list at the start of each file, and after the transactions that it has skipped.
result<> assembler::add_gtid_list(const event& next) {
    const auto list = read_gtid_list(next);
    if (!list) return damaged(next);
    for (const auto& each : *list) {
        if (each.is_set() && !start_.history.contains(each)) missed_ = each;
        start_.history.add(each);
    }
    return {};
}

// Finds the event at which Debezium has stopped.
result<> assembler::count_event(const event& next) {
    if (current_.log == 0 || current_.events++ != start_.takeover->events) return {};
    const auto place = start_.from.place();
    const bool lacks_rows = start_.takeover->rows > 0 && !is_rows_event(next.type);
    if (lacks_rows || place < current_.facts.begin || place > binlog_place{file_, event_offset_})
        return fail("Debezium has stopped within a transaction at " + start_.from.text() +
                        ", but this server has other events there",
                    error_kind::gap);
    current_.facts.takeover = {current_.kept_events, start_.takeover->rows};
    return {};
}

result<> assembler::add_content(std::string_view bytes, const event& next) {
    using enum event_type;
    // Debezium's offset is that of BEGIN, which follows the event that begins a transaction.
    if (current_.log == 0 && next.type == query && next.body.ends_with("BEGIN")) begin({}, next);
    if (auto counted = start_.takeover ? count_event(next) : result<>(); !counted) return counted;
    const bool is_query =
        next.type == query || next.type == compressed_query || next.type == execute_load;
    const bool is_rows = is_rows_event(next.type);
    if (!is_rows && !is_query && next.type != table_map && next.type != xid &&
        next.type != xa_prepare) {
        if (next.is_ignorable || is_without_effect(next.type)) return {};
        return fail("the binlog has an event of the unknown type " +
                    std::to_string(std::to_underlying(next.type)) + " at " + cursor_.file + ":" +
                    std::to_string(event_offset_) +
                    ", which may change rows; a newer Weir is needed");
    }
    if (current_.log == 0)
        return fail("the position " + cursor_.text() + " is within a transaction", error_kind::gap);
    if (is_rows) return add_rows(bytes, next);
    if (is_query) return add_query(next);
    if (next.type == table_map) return add_table_map(bytes, next);
    if (next.type == xa_prepare) return prepare(next);
    commit();
    return {};
}

void assembler::begin(gtid_event first, const event& next) {
    discard();
    is_accepted_ = true;
    current_.facts = {.id = std::move(first.id),
                      .committed_us = first.committed_us != 0 ? first.committed_us
                                                              : std::int64_t{next.time} * 1'000'000,
                      .server_id = next.server_id,
                      .begin = {file_, event_offset_}};
    current_.has_begun = first.opens_transaction;
    current_.is_uncommitted_alter = first.is_uncommitted_alter;
    current_.events = first.opens_transaction ? 1 : 0;
    last_number_ = std::max(last_number_ + 1, 1U);
    current_.log = current_.part = last_number_;
}

result<> assembler::add_query(const event& next) {
    auto query = read_query(next);
    if (!query) return damaged(next);
    current_.facts.thread = query->thread;
    if (query->text == "BEGIN") return add_statement({verb::begin});
    if (current_.is_uncommitted_alter) return add_statement({verb::other});
    const auto logged_size = query->text.size();
    const auto text = ask_.to_utf8(std::move(query->text), query->collation);
    if (!text) return pass(text);
    const token_reader::dialect syntax = {start_.is_mariadb, text->size() != logged_size};
    auto parsed = read_statement(token_reader(*text, query->sql_mode, query->database, syntax));
    constexpr std::uint64_t strict_modes = 3U << 21U;  // STRICT_TRANS_TABLES, STRICT_ALL_TABLES
    parsed.is_strict = (query->sql_mode & strict_modes) != 0;
    parsed.may_be_temporary = next.is_thread_specific;
    return add_statement(std::move(parsed));
}

result<> assembler::add_statement(statement parsed) {
    constexpr std::string_view logged_statement =
        "was logged as a statement, because its session had another binlog_format than ROW";
    switch (parsed.is) {
        case verb::begin:
            current_.has_begun = true;
            return {};
        case verb::rollback:
            // Rows of tables without transactions have been logged before, with a COMMIT.
            log_.forget(current_.log);
            [[fallthrough]];
        case verb::commit:
            current_.has_begun = false;
            break;
        case verb::savepoint:
            current_.part = current_.savepoints[parsed.name] = ++last_number_;
            return keep({});
        case verb::rollback_to: {
            const auto found = current_.savepoints.find(parsed.name);
            if (found == current_.savepoints.end() || is_ambiguous(current_.savepoints, *found)) {
                current_.facts.missing.insert(
                    {std::nullopt, "was rolled back to a savepoint that Weir cannot identify"});
                return {};
            }
            current_.part = found->second;
            if (auto undone = log_.abort(current_.log, current_.part); !undone)
                return fail(undone.error(), error_kind::temporary);
            return keep({});
        }
        case verb::xa_commit:
        case verb::xa_rollback:
            end_prepared(parsed);
            break;
        case verb::write:
            for (auto& each : parsed.tables)
                current_.facts.missing.insert(
                    {std::move(each), std::string(logged_statement), true});
            break;
        case verb::call:
            current_.facts.missing.insert({std::nullopt, std::string(logged_statement)});
            break;
        case verb::other:
            break;
        default:
            current_.facts.ddl.push_back(std::move(parsed));
    }
    if (!current_.has_begun) commit();
    return {};
}

result<> assembler::add_table_map(std::string_view bytes, const event& next) {
    if (next.body.size() < table_map_prefix) return damaged(next);
    auto found = ask_.find_table(next.body.substr(table_map_prefix));
    if (!found) return pass(found);
    const auto& table = tables_[byte_reader(next.body).little(table_id_size)] = std::move(*found);
    return table->is_wanted && table->obstacle.empty() ? keep(bytes) : result<>();
}

result<> assembler::add_rows(std::string_view bytes, const event& next) {
    const auto rows = read_rows_event(next);
    if (!rows) return damaged(next);
    const auto found = tables_.find(rows->table_id);
    const auto table = found == tables_.end() ? nullptr : found->second;
    if (rows->ends_statement) tables_.clear();
    // An event without rows may end a statement.
    if (!table) return rows->rows.empty() && rows->ends_statement ? result<>() : damaged(next);
    if (!table->is_wanted) return {};
    if (!table->obstacle.empty())
        current_.facts.missing.insert({table->name, table->obstacle});
    else if (rows->has_all_columns || !table->is_captured)
        return keep(bytes);
    else
        current_.facts.missing.insert(
            {table->name,
             "has partial rows, because its session had another binlog_row_image than FULL"});
    return {};
}

result<> assembler::keep(std::string_view bytes) {
    current_.kept_events += bytes.empty() ? 0 : 1;
    const auto kept = log_.add(current_.log, current_.part, {{event_offset_}, bytes}, false);
    return kept ? result<>() : fail(kept.error(), error_kind::temporary);
}

result<> assembler::prepare(const event& next) {
    auto prepared = read_xa_prepare(next);
    if (!prepared) return damaged(next);
    if (!prepared->is_one_phase) {
        std::erase(xa_commits_, prepared->xid);
        current_.before = cursor_;
        // Its own GTID is delivered as an empty transaction.
        open_transaction empty = {.facts = {.id = current_.facts.id}, .log = ++last_number_};
        prepared_.emplace_back(std::move(prepared->xid), std::exchange(current_, std::move(empty)));
    }
    commit();
    return {};
}

void assembler::end_prepared(const statement& parsed) {
    const auto found =
        std::ranges::find(prepared_, parsed.name, &decltype(prepared_)::value_type::first);
    current_.has_begun = false;
    current_.facts.xid = parsed.name;
    if (parsed.is == verb::xa_commit) xa_commits_.push_back(parsed.name);
    if (xa_commits_.size() > xa_commits_max) xa_commits_.pop_front();
    if (found == prepared_.end()) {
        current_.facts.lacks_prepare = parsed.is == verb::xa_commit;
        return;
    }
    if (parsed.is == verb::xa_commit) {
        current_.log = found->second.log;
        current_.facts.missing = std::move(found->second.facts.missing);
    } else {
        log_.forget(found->second.log);
    }
    // The transaction is still needed until finish().
    current_.before = std::move(found->second.before);
    prepared_.erase(found);
}

void assembler::commit() {
    auto& facts = current_.facts;
    facts.end = {file_, offset_};
    is_committed_ = true;
    log_.open(current_.log);
    if (delivered_ && (skips_by_place() ? facts.end <= delivered_->place()
                                        : delivered_->gtids.contains(facts.id)))
        finish();
}

result<std::optional<cdc::logged_message>> assembler::next_event() {
    while (true) {
        const auto next = log_.next();
        if (!next) return fail(next.error(), error_kind::temporary);
        // An empty message marks a savepoint.
        if (!*next || !(*next)->bytes.empty()) return *next;
    }
}

void assembler::finish() {
    const auto& id = current_.facts.id;
    start_.takeover.reset();
    start_.history.add(id);
    cursor_.gtids.add(id);
    cursor_.offset = offset_;
    if (delivered_ && !skips_by_place() && !delivered_->gtids.contains(id))
        delivered_->gtids.add(id);
    forget_delivered();
    discard();
}

void assembler::forget_delivered() {
    if (!delivered_) return;
    if (skips_by_place() ? cursor_.place() >= delivered_->place()
                         : cursor_.gtids.contains(delivered_->gtids))
        delivered_.reset();
}

void assembler::discard() {
    if (current_.log != 0) log_.forget(current_.log);
    current_ = {};
    is_committed_ = false;
    tables_.clear();
}

const binlog_point* assembler::earlier_start() const {
    const binlog_point* out = delivered_ ? &cursor_ : nullptr;
    if (!prepared_.empty()) out = &prepared_.front().second.before;
    const auto& ending = current_.before;
    if (!ending.file.empty() && (out == nullptr || ending.place() < out->place())) out = &ending;
    return out;
}

}  // namespace weir::connectors::mysql
