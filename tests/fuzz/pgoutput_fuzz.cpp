// What the stream of a Postgres server may bring: copy messages with messages of pgoutput, in any
// order; and stored positions. Input: a kind; then pieces that are messages, or a position's texts.
// Nothing is read beyond a message, each transaction that
// began ends before the next one begins, and positions that are taken come back the same.
#include <map>
#include <string>

#include "connectors/postgres/database/copy_message.hpp"
#include "connectors/postgres/source/pgoutput/relation_cache.hpp"
#include "connectors/postgres/source/slot/position.hpp"
#include "connectors/postgres/source/slot/verdict.hpp"
#include "connectors/postgres/source/stream/assembler.hpp"
#include "tests/fuzz/target.hpp"

namespace weir::fuzz {
namespace {

using namespace connectors::postgres;

class memory_files : public spill_files {
  public:
    spill_result append(std::uint32_t transaction, std::string_view bytes) override {
        files_[transaction] += bytes;
        return {};
    }
    spill_result cut(std::uint32_t transaction, std::uint64_t size) override {
        require(size <= files_[transaction].size());
        files_[transaction].resize(size);
        return {};
    }
    spill_result read(std::uint32_t transaction, std::uint64_t offset,
                      std::span<char> into) override {
        const auto& from = files_[transaction];
        require(offset + into.size() <= from.size());
        from.copy(into.data(), into.size(), offset);
        return {};
    }
    void remove(std::uint32_t transaction) override { files_.erase(transaction); }

  private:
    std::map<std::uint32_t, std::string> files_;
};

class stream_check {
  public:
    explicit stream_check(std::uint64_t budget) : by_(files_, budget) { by_.start({}, {}); }
    // False when the stream is over.
    bool take(std::string_view message) {
        const auto copied = parse_copy_message(message);
        if (!copied) return true;
        const auto* data = std::get_if<log_data>(&*copied);
        if (data == nullptr) {
            if (by_.is_between()) by_.advance(std::get<keepalive>(*copied).sent);
            return true;
        }
        if (!see(by_.take(data->at, data->body))) return false;
        while (by_.is_replaying()) {
            if (!see(by_.next())) return false;
        }
        return true;
    }
    void restart() {
        by_.restart();
        cache_.forget();
    }

  private:
    bool see(const std::expected<stream_item, stream_error>& item) {
        if (!item) return false;
        if (item->is == stream_item::kind::begin) {
            require(!open_);
            open_ = true;
        }
        if (item->is == stream_item::kind::end) {
            require(open_);
            open_ = false;
            require(by_.given_to() == item->end);
        }
        if (item->is == stream_item::kind::content) {
            if (const auto* of = std::get_if<pgoutput::relation_message>(item->what))
                require(cache_.find(cache_.update(*of, {}).id) != nullptr);
        }
        require(by_.is_open() == open_);
        return true;
    }

    memory_files files_;
    assembler by_;
    pgoutput::relation_cache cache_;
    bool open_ = false;
};

void check_stream(input& in) {
    stream_check check(in.take_uint8() * std::uint64_t{8});
    for (int count = 0; !in.empty() && count < 1000; ++count) {
        const auto piece = text_of(in.take_piece());
        if (piece.empty()) {
            check.restart();
        } else if (!check.take(piece)) {
            return;
        }
    }
}

void check_position(input& in) {
    const auto partition = text_of(in.take_piece());
    const auto offset = text_of(in.take_rest());
    stored_position at;
    (void)timeline_end_in(offset, 1);
    const auto taken = take_position(partition, offset, at);
    if (!taken || !*taken) return;
    stored_position again;
    if (at.log) require(take_position(log_partition, offset_of(*at.log), again).value());
    require(take_position(columns_partition, offset_of(at.columns), again).value());
    if (at.tables) require(take_position(tables_partition, offset_of(*at.tables), again).value());
    require(at == again);
}

}  // namespace

std::vector<base::bytes> seeds() {
    using namespace std::string_view_literals;
    const auto put = [](output& out, std::string_view body) {
        std::string message(25, '\0');
        message[0] = 'w';
        out.put_piece(base::to_bytes(message.append(body)));
    };
    output direct;
    direct.put(std::uint8_t{0}).put(std::uint8_t{9});
    put(direct, "B\0\0\0\0\x01\x92\xd7\xc8\0\x03\x04\x88\xc5\x83\x2d\xa8\0\0\x02\xdb"sv);
    put(direct, "R\0\0\x40\x07public\0t\0d\0\x01\x01id\0\0\0\0\x17\xff\xff\xff\xff"sv);
    put(direct, "I\0\0\x40\x07N\0\x02t\0\0\0\x01x\x6e"sv);
    put(direct, "U\0\0\x40\x07O\0\x01nN\0\x01u"sv);
    put(direct, "D\0\0\x40\x07K\0\x01n"sv);
    put(direct, "T\0\0\0\x01\0\0\0\x40\x07"sv);
    put(direct, "M\x01\0\0\0\0\x01\x92\xec\xd8pre\0\0\0\0\x01x"sv);
    put(direct,
        "C\0\0\0\0\0\x01\x92\xd7\xc8\0\0\0\0\x01\x92\xd7\xf8\0\x03\x04\x88\xc5\x83\x2d\xa8"sv);
    output pieces;
    pieces.put(std::uint8_t{0}).put(std::uint8_t{2});
    put(pieces, "S\0\0\x02\xdb\x01"sv);
    put(pieces, "R\0\0\x02\xdc\0\0\x40\x07public\0t\0d\0\x01\x01id\0\0\0\0\x17\xff\xff\xff\xff"sv);
    put(pieces, "I\0\0\x02\xdc\0\0\x40\x07N\0\x01t\0\0\0\x01x"sv);
    put(pieces, "E"sv);
    put(pieces, "A\0\0\x02\xdb\0\0\x02\xdc"sv);
    put(pieces,
        "c\0\0\x02\xdb\0\0\0\0\0\x01\x92\xd7\xc8\0\0\0\0\x01\x92\xd7\xf8\0\0\0\0\0\0\0\0"sv);
    output stored;
    stored.put(std::uint8_t{1});
    stored.put_piece(base::to_bytes(log_partition));
    stored.put_bytes(base::to_bytes(offset_of(position{.at = {16},
                                                       .transaction = 7,
                                                       .system_id = 9,
                                                       .timeline = 1,
                                                       .slot = "s\"",
                                                       .backfill = "b"})));
    return {direct.take(), pieces.take(), stored.take()};
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    weir::fuzz::input in(data, size);
    if (in.take_uint8() % 2 == 0) {
        weir::fuzz::check_stream(in);
    } else {
        weir::fuzz::check_position(in);
    }
    return 0;
}
