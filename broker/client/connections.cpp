#include "broker/client/connections.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <deque>
#include <vector>

#include "base/endian.hpp"
#include "base/log.hpp"
#include "base/pages/discard.hpp"
#include "base/time/clock.hpp"
#include "broker/client/secure_socket.hpp"

namespace weir::broker::client {
namespace {

constexpr std::size_t prefix_size = 4;
constexpr std::size_t read_bytes = std::size_t{64} * 1024;
constexpr std::size_t answer_bytes_max = 100'000'000;

// A frame on its way out, as the pieces of memory it is made of.
struct outgoing_frame {
    send_frame frame;
    std::vector<base::bytes_view> pieces;
};

// A frame that is too large for the buffer is read to where it stays.
struct large_frame {
    std::shared_ptr<base::bytes> bytes;  // at least of that size
    std::size_t size = 0;
    std::size_t filled = 0;
};

struct borrowed_frame {
    std::unique_ptr<base::memory_loan> loan;
    base::bytes bytes;

    ~borrowed_frame() { base::discard_pages(bytes.data(), bytes.size()); }
};

std::vector<base::bytes_view> pieces_of(const protocol::writer& frame) {
    const base::bytes_view bytes = frame.buffer();
    std::vector<base::bytes_view> pieces;
    std::size_t done = 0;
    for (const auto& splice : frame.splices()) {
        if (splice.at > done) pieces.push_back(bytes.subspan(done, splice.at - done));
        pieces.push_back(splice.what.memory);
        done = splice.at;
    }
    if (done < bytes.size()) pieces.push_back(bytes.subspan(done));
    return pieces;
}

}  // namespace

struct connections::connection {
    secure_socket on;
    std::string host;
    std::uint16_t port = 0;
    std::size_t address = 0;  // which of the name's
    // When another one is tried, if there is another and nothing has come from this one.
    time_us answer_by = never;
    bool has_answered = false;
    bool connected = false;
    std::deque<outgoing_frame> waiting;
    std::size_t piece = 0;  // of the first one
    // Not zeroed, so that a connection with small responses touches only one page of it.
    std::array<std::byte, read_bytes> received;
    std::size_t filled = 0;
    large_frame large;
    // Not granted yet, for the frame that begins in `received`. The socket is not read meanwhile.
    std::unique_ptr<base::memory_loan> loan;

    connection(socket from, const client_settings& settings, const server_address& where)
        : on(std::move(from), settings, where.host), host(where.host), port(where.port) {}
};

connections::connections(cluster_core& core, step_function on_step)
    : core_(core), on_step_(std::move(on_step)), now_(base::steady_us()) {}
connections::~connections() = default;

time_us connections::look_at_clock() {
    now_ = base::steady_us();
    return now_;
}

void connections::limit_frames(std::size_t bytes, const base::borrow_function& borrow) {
    frame_bytes_max_ = bytes;
    borrow_ = borrow;
    memory_.let_go_above(bytes);
}

// Effects may come out of effects: a connection that cannot be opened is closed at once.
void connections::carry_out(effects& what, const std::shared_ptr<const void>& frame) {
    on_step_(what, frame);
    for (auto& each : std::exchange(what.actions, {})) {
        if (const auto* opening = std::get_if<open_link>(&each)) {
            open(*opening);
        } else if (const auto* closing = std::get_if<close_link>(&each)) {
            drop(closing->link);
        } else {
            send(std::get<send_frame>(each));
        }
    }
}

void connections::open(const open_link& what) {
    const auto addresses = socket::look_up(what.where);
    if (!addresses) return lose(what.link, addresses.error());
    const auto count = addresses->size();
    auto& turns = turns_[what.where.host];
    std::string why;
    for (std::size_t tries = 0; tries < count; ++tries) {
        const auto next = turns.next(count);
        auto made = socket::connect((*addresses)[next]);
        if (!made) {
            why = made.error();
            turns.failed(next);
            continue;
        }
        auto opened = std::make_unique<connection>(std::move(*made), core_.settings(), what.where);
        opened->address = next;
        const auto patience_ms = turns.patience_ms(what.setup_timeout / us_per_ms, count);
        if (count > 1) opened->answer_by = now_ + patience_ms * us_per_ms;
        connections_.insert_or_assign(what.link, std::move(opened));
        return;
    }
    lose(what.link, why);
}

void connections::drop(link_id link) {
    const auto found = connections_.find(link);
    if (found == connections_.end()) return;
    if (!found->second->has_answered) turns_[found->second->host].failed(found->second->address);
    connections_.erase(found);
}

// An address that hangs has had its part of the time; the core opens the link again.
void connections::lose_silent() {
    std::vector<link_id> silent;
    for (const auto& [link, each] : connections_) {
        if (each->answer_by <= now_) silent.push_back(link);
    }
    for (const auto link : silent) {
        if (connections_.contains(link)) lose(link, "the connection attempt timed out");
    }
}

void connections::lose(link_id link, const std::string& why) {
    drop(link);
    effects out;
    core_.closed(link, why, now_, out);
    carry_out(out);
}

// The socket of `link` has returned an error.
void connections::fail(link_id link, const std::string& why) {
    const auto& failed = *connections_.at(link);
    if (failed.on.cause() != failure_kind::unreachable) {
        refusal_ = {.kind = failed.on.cause(),
                    .text = fmt::format("{}:{}: {}", failed.host, failed.port, why),
                    .retriable = true};
        // A producer that is at work would otherwise only report a timeout, minutes later.
        if (std::exchange(was_accepted_, false))
            base::log_warn("{}: {}", core_.settings().client_id, refusal_->text);
    }
    lose(link, why);
}

outcome<void> connections::await(time_us timeout, const std::function<bool()>& done) {
    refusal_.reset();
    bool is_done = false;
    (void)drive(timeout, [&] {
        is_done = done();
        return is_done || (refusal_ && !core_.has_ready_link());
    });
    if (is_done) return {};
    return std::unexpected(refusal_.value_or(core_.timeout_failure()));
}

void connections::send(send_frame& what) {
    const auto link = what.link;
    const auto found = connections_.find(link);
    if (found == connections_.end()) return;
    auto& to = *found->second;
    to.waiting.push_back({.frame = std::move(what), .pieces = {}});
    // The bytes have moved to where they stay.
    to.waiting.back().pieces = pieces_of(to.waiting.back().frame.bytes);
    if (to.connected && to.waiting.size() == 1) write_some(link);
}

// False when the connection is lost.
bool connections::write_some(link_id link) {
    auto& to = *connections_.at(link);
    while (!to.waiting.empty()) {
        auto& frame = to.waiting.front();
        std::span<base::bytes_view> left = std::span(frame.pieces).subspan(to.piece);
        const auto wrote = to.on.write(left);
        if (!wrote) {
            fail(link, wrote.error());
            return false;
        }
        auto taken = *wrote;
        if (taken == 0) return true;
        while (!left.empty() && taken >= left.front().size()) {
            taken -= left.front().size();
            left = left.subspan(1);
            ++to.piece;
        }
        if (!left.empty()) {
            left.front() = left.front().subspan(taken);
            continue;
        }
        to.waiting.pop_front();
        to.piece = 0;
    }
    return true;
}

// False when the connection is lost.
bool connections::read_some(link_id link) {
    for (;;) {
        auto& from = *connections_.at(link);
        if (from.loan) return true;
        auto& large = from.large;
        const auto room =
            large.bytes ? base::mutable_bytes(*large.bytes).first(large.size).subspan(large.filled)
                        : base::mutable_bytes(from.received).subspan(from.filled);
        const auto came = from.on.read(room);
        if (!came) {
            fail(link, came.error());
            return false;
        }
        if (*came > 0 && !from.has_answered) {
            from.has_answered = true;
            was_accepted_ = true;
            from.answer_by = never;
            turns_[from.host].answered(from.address);
        }
        const bool all = *came < room.size();
        if (large.bytes) {
            large.filled += *came;
            if (large.filled == large.size) {
                const auto whole = std::exchange(large, {});
                if (!give(link, from, whole.bytes, whole.size)) return false;
            }
        } else {
            from.filled += *came;
            if (*came > 0 && !take_frames(link, from)) return false;
        }
        if (all) return true;
    }
}

// Null while the frame waits for its loan.
std::shared_ptr<base::bytes> connections::large_buffer(connection& from, std::size_t size) {
    if (!from.loan && size <= frame_bytes_max_) return memory_.take();
    if (!from.loan) from.loan = borrow_(size);
    if (!from.loan->is_granted()) return nullptr;
    const auto frame = std::make_shared<borrowed_frame>();
    frame->loan = std::move(from.loan);
    return {frame, &frame->bytes};
}

// Continues the frames whose loans have been granted. Returns whether there was one.
bool connections::read_granted() {
    std::vector<link_id> granted;
    for (const auto& [link, each] : connections_) {
        if (each->loan && each->loan->is_granted()) granted.push_back(link);
    }
    for (const auto link : granted) {
        const auto found = connections_.find(link);
        if (found != connections_.end() && take_frames(link, *found->second)) (void)read_some(link);
    }
    return !granted.empty();
}

// Gives whole frames to the core. False when the connection is no more.
bool connections::take_frames(link_id link, connection& from) {
    std::size_t at = 0;
    while (from.filled - at >= prefix_size) {
        const auto said = base::load_be<std::int32_t>(from.received.data() + at);
        if (said < 4 || static_cast<std::size_t>(said) > answer_bytes_max) {
            lose(link, "the response has an invalid size");
            return false;
        }
        const auto size = static_cast<std::size_t>(said);
        const auto here = std::min(from.filled - at - prefix_size, size);
        const bool large = prefix_size + size > from.received.size();
        if (here < size && !large) break;
        // Whose answers are small has what there is.
        if (!large) memory_.let_go();
        auto frame = large ? large_buffer(from, size) : std::make_shared<base::bytes>();
        if (!frame) break;
        if (frame->size() < size) frame->resize(size);
        std::memcpy(frame->data(), from.received.data() + at + prefix_size, here);
        at += prefix_size + here;
        if (here < size) {
            from.large = {.bytes = std::move(frame), .size = size, .filled = here};
        } else if (!give(link, from, frame, size)) {
            return false;
        }
    }
    std::copy(from.received.begin() + static_cast<std::ptrdiff_t>(at),
              from.received.begin() + static_cast<std::ptrdiff_t>(from.filled),
              from.received.begin());
    from.filled -= at;
    return true;
}

bool connections::give(link_id link, connection& from, const std::shared_ptr<base::bytes>& frame,
                       std::size_t size) {
    effects out;
    core_.received(link, base::mutable_bytes(*frame).first(size), now_, out);
    carry_out(out, frame);
    const auto found = connections_.find(link);
    return found != connections_.end() && found->second.get() == &from;
}

void connections::settle() {
    effects out;
    core_.pump(now_, out);
    carry_out(out);
}

bool connections::wait(time_us at_most, int wake) {
    if (read_granted()) at_most = 0;
    std::vector<waited_for> waits;
    std::vector<link_id> links;
    auto wake_at = core_.wake_at();
    for (const auto& [link, each] : connections_) {
        if (each->loan) continue;
        wake_at = std::min(wake_at, each->answer_by);
        waits.push_back(each->on.wanted(each->waiting.empty() ? 0 : prefix_size));
        links.push_back(link);
    }
    if (wake >= 0) waits.push_back({.number = wake});
    const auto until_wake = wake_at == never ? never : std::max<time_us>(0, wake_at - now_);
    wait_for(waits, std::min(at_most, until_wake));
    look_at_clock();
    for (std::size_t at = 0; at < links.size(); ++at) {
        if (waits[at].ready) work(links[at]);
    }
    lose_silent();
    return wake >= 0 && waits.back().ready;
}

// One that is ready to be read or written, or broken.
void connections::work(link_id link) {
    const auto found = connections_.find(link);
    if (found == connections_.end()) return;
    auto& each = *found->second;
    if (each.connected) {
        if (!each.waiting.empty() && !write_some(link)) return;
        (void)read_some(link);
        return;
    }
    const auto connected = each.on.finish_connect();
    if (!connected) return fail(link, connected.error());
    if (!*connected) return;
    each.connected = true;
    effects out;
    core_.opened(link, now_, out);
    carry_out(out);
}

}  // namespace weir::broker::client
