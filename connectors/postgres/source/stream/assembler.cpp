#include "connectors/postgres/source/stream/assembler.hpp"

#include <utility>

namespace weir::connectors::postgres {
namespace {

std::unexpected<stream_error> broken(std::string text) {
    return std::unexpected(stream_error{.text = std::move(text)});
}

bool describes(char kind) {
    return kind == 'R' || kind == 'Y';
}

}  // namespace

void assembler::start(lsn from, std::optional<lsn> previous) {
    given_to_ = from;
    previous_ = previous;
    open_ = false;
    restart();
}

void assembler::restart() {
    log_.forget_all();
    inside_ = false;
    dropping_ = false;
    streaming_ = 0;
    replaying_ = false;
    repeats_ = open_;
}

void assembler::advance(lsn to) {
    if (is_between() && to > given_to_) given_to_ = to;
}

std::expected<stream_item, stream_error> assembler::take(lsn at, std::string_view bytes) {
    const auto kind = pgoutput::kind_of(bytes);
    if (streaming_ != 0 && kind != 'E' && kind != 'M') return keep(at, bytes);
    if (streaming_ != 0 && kind == 'M' && bytes.size() > 5 && (bytes[5] & 1) != 0)
        return keep(at, bytes);
    return decoded(at, bytes, streaming_ != 0);
}

std::expected<stream_item, stream_error> assembler::decoded(lsn at, std::string_view bytes,
                                                            bool in_stream) {
    auto what = decoder_.decode(bytes, in_stream);
    if (!what) return broken(std::move(what.error()));
    message_ = *what;
    if (pgoutput::has_part(pgoutput::kind_of(bytes))) return content(at);
    return control(at);
}

std::expected<stream_item, stream_error> assembler::keep(lsn at, std::string_view bytes) {
    const auto kind = pgoutput::kind_of(bytes);
    if (!pgoutput::has_part(kind) && kind != 'O')
        return broken("unexpected message between Stream Start and Stream Stop");
    // An origin has no part: it is the whole transaction's.
    const auto part = kind == 'O' ? streaming_ : pgoutput::part_of(bytes);
    if (auto kept = log_.add(streaming_, part, {at, bytes}, describes(kind)); !kept)
        return std::unexpected(stream_error{std::move(kept.error()), true});
    return stream_item();
}

std::expected<stream_item, stream_error> assembler::control(lsn at) {
    using namespace pgoutput;
    if (const auto* of = std::get_if<pgoutput::begin>(&message_)) {
        if (inside_) return broken("unexpected Begin within a transaction");
        return begin(of->transaction, of->commit, of->committed_us, at);
    }
    if (const auto* of = std::get_if<commit>(&message_)) {
        if (!inside_ || replaying_) return broken("unexpected Commit outside a transaction");
        return end(*of);
    }
    if (const auto* of = std::get_if<origin>(&message_)) {
        origin_ = of->name;
        in_.origin = origin_;
        in_.origin_lsn = of->at;
        return stream_item();
    }
    if (const auto* of = std::get_if<stream_start>(&message_)) {
        if (inside_ || of->transaction == 0)
            return broken("unexpected Stream Start within a transaction");
        streaming_ = of->transaction;
        return stream_item();
    }
    if (std::holds_alternative<stream_stop>(message_)) {
        if (streaming_ == 0) return broken("unexpected Stream Stop without a Stream Start");
        streaming_ = 0;
        return stream_item();
    }
    if (const auto* of = std::get_if<stream_abort>(&message_)) {
        if (auto gone = log_.abort(of->transaction, of->part); !gone)
            return std::unexpected(stream_error{std::move(gone.error()), true});
        return stream_item();
    }
    if (const auto* of = std::get_if<stream_commit>(&message_)) {
        if (inside_) return broken("unexpected Stream Commit within a transaction");
        return start_replay(stream_commit(*of), at);
    }
    return broken(
        "the server sent a prepared transaction that is not committed yet, because the slot was "
        "created with two_phase = true; use a slot without two_phase");
}

std::expected<stream_item, stream_error> assembler::begin(std::uint32_t transaction, lsn commit,
                                                          std::int64_t committed_us, lsn at) {
    inside_ = true;
    dropping_ = commit < given_to_;
    origin_.clear();
    in_ = {.id = transaction,
           .commit = commit,
           .committed_us = committed_us,
           .previous_commit = previous_};
    if (dropping_) return stream_item();
    if (repeats_) {
        // The one that was given in part comes first, since it was first.
        if (transaction != open_transaction_)
            return broken("transaction " + std::to_string(open_transaction_) +
                          " was partly delivered, but this server did not send it again");
        repeats_ = false;
        to_drop_ = given_;
        return stream_item();
    }
    open_ = true;
    open_transaction_ = transaction;
    given_ = 0;
    to_drop_ = 0;
    return stream_item{.is = stream_item::kind::begin, .in = &in_, .at = at};
}

stream_item assembler::end(const pgoutput::commit& how) {
    inside_ = false;
    if (std::exchange(dropping_, false)) return {};
    open_ = false;
    given_to_ = how.end;
    previous_ = how.end;
    return {.is = stream_item::kind::end, .in = &in_, .at = how.end, .end = how.end};
}

std::expected<stream_item, stream_error> assembler::start_replay(const pgoutput::stream_commit& of,
                                                                 lsn at) {
    replaying_ = true;
    replayed_ = of;
    log_.open(of.transaction);
    return begin(of.transaction, of.how.at, of.how.committed_us, at);
}

std::expected<stream_item, stream_error> assembler::next() {
    while (true) {
        auto logged = log_.next();
        if (!logged) return std::unexpected(stream_error{std::move(logged.error()), true});
        if (!*logged) break;
        auto item = decoded((*logged)->at, (*logged)->bytes, true);
        if (!item || item->is != stream_item::kind::nothing) return item;
    }
    replaying_ = false;
    log_.forget(replayed_.transaction);
    return end(replayed_.how);
}

bool assembler::is_to_be_given(const pgoutput::any& what) {
    if (std::holds_alternative<pgoutput::relation_message>(what) ||
        std::holds_alternative<pgoutput::type_message>(what))
        return true;
    if (dropping_) return false;
    ++given_;
    if (to_drop_ == 0) return true;
    --to_drop_;
    --given_;
    return false;
}

stream_item assembler::content(lsn at) {
    if (const auto* of = std::get_if<pgoutput::message>(&message_);
        of != nullptr && !of->of.transactional) {
        // It stands between transactions, wherever it is sent.
        if (of->at <= given_to_) return {};
        if (!open_ && !inside_) given_to_ = of->at;
        return {.is = stream_item::kind::content, .at = of->at, .end = of->at, .what = &message_};
    }
    if (!is_to_be_given(message_)) return {};
    return {.is = stream_item::kind::content,
            .in = inside_ ? &in_ : nullptr,
            .at = at,
            .what = &message_};
}

}  // namespace weir::connectors::postgres
