// member: the driver of group_core. Its owner calls serve() while it waits for records, and
// another thread calls keep_alive() for the times in between. Calls must not overlap.
#pragma once

#include <functional>
#include <memory>

#include "broker/client/core/group_types.hpp"

namespace weir::broker::client {

class member {
  public:
    member(client_settings settings, group_settings group);
    ~member();
    member(const member&) = delete;
    member& operator=(const member&) = delete;

    void subscribe(const std::vector<std::string>& topics);

    struct news {
        std::vector<group_problem> problems;
        std::optional<group_change> change;  // a revocation needs release()
    };
    // Does what is due, without waiting. Throws what keep_alive() has caught.
    news serve();
    void release();
    // How soon serve() should be called again.
    time_us patience() const;
    // Whether work is due and the owner is away.
    bool is_overdue() const;
    // Does what is overdue. It blocks to resolve a name or to get a token.
    void keep_alive() noexcept;

    // These block. `gives_up` may be empty.
    outcome<void> commit(offset_entries offsets, time_us timeout,
                         const std::function<bool()>& gives_up);
    // -1 for a missing offset. Partitions with an error are omitted.
    outcome<offset_entries> fetch_offsets(offset_entries partitions, time_us timeout);
    // Waits briefly for the coordinator to confirm.
    void leave();

    bool is_lost() const;
    std::string id() const;
    std::int32_t generation() const;

  private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace weir::broker::client
