// connections: the sockets of a core: carries out what it asks for, gives it what comes, and waits
// for more. Works only while one of its functions runs, on its owner's thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/memory_loan.hpp"
#include "base/time/attempts.hpp"
#include "broker/client/core/cluster_core.hpp"
#include "broker/client/core/reused_memory.hpp"

namespace weir::broker::client {

class connections {
  public:
    // Hears of each step of the core, before its actions are carried out. `frame` is the memory of
    // the answer that the step took, if it took one: who keeps it may keep views into it.
    using step_function =
        std::function<void(effects& step, const std::shared_ptr<const void>& frame)>;
    // `core` outlives it.
    connections(cluster_core& core, step_function on_step);
    ~connections();
    connections(const connections&) = delete;
    connections& operator=(const connections&) = delete;

    // The time as of the last look at the clock: one for all that happens together.
    time_us now() const { return now_; }
    time_us look_at_clock();

    // A frame of more than `bytes` is read only when `borrow` has granted it. The loan lasts as
    // long as the frame is kept.
    void limit_frames(std::size_t bytes, const base::borrow_function& borrow);

    void carry_out(effects& what, const std::shared_ptr<const void>& frame = {});
    // Lets the core do what can be done now.
    void settle();
    // Waits for the network, for the time at which the core has more to do, or until there is
    // something to read from the descriptor `wake`; true then.
    bool wait(time_us at_most, int wake = -1);

    // Works until `done` or the time is over; false then.
    template <class Done>
    bool drive(time_us timeout, Done done) {
        look_at_clock();
        const auto end = timeout > never - now_ ? never : now_ + timeout;
        for (;;) {
            settle();
            if (done()) return true;
            if (now_ >= end) return false;
            wait(end - now_);
        }
    }

    // The last failure of TLS or of a login, once. The core retries as after any lost connection.
    std::optional<failure> take_refusal() { return std::exchange(refusal_, std::nullopt); }
    // Like drive(), but a refusal ends the wait unless another broker has accepted the client.
    outcome<void> await(time_us timeout, const std::function<bool()>& done);

  private:
    struct connection;

    void open(const open_link& what);
    void lose(link_id link, const std::string& why);
    void fail(link_id link, const std::string& why);
    void drop(link_id link);
    void lose_silent();
    void send(send_frame& what);
    bool write_some(link_id link);
    bool read_some(link_id link);
    bool take_frames(link_id link, connection& from);
    std::shared_ptr<base::bytes> large_buffer(connection& from, std::size_t size);
    bool read_granted();
    bool give(link_id link, connection& from, const std::shared_ptr<base::bytes>& frame,
              std::size_t size);
    void work(link_id link);

    cluster_core& core_;
    step_function on_step_;
    std::map<link_id, std::unique_ptr<connection>> connections_;
    std::map<std::string, base::address_turns> turns_;  // by name, among its addresses
    reused_memory memory_;                              // of large frames
    std::size_t frame_bytes_max_ = SIZE_MAX;
    base::borrow_function borrow_;
    std::optional<failure> refusal_;
    bool was_accepted_ = false;  // since the last refusal
    time_us now_;
};

}  // namespace weir::broker::client
