// shared_member: a group member that its task and the heartbeat thread use in turn. Thread safe.
#pragma once

#include <mutex>

#include "broker/client/member.hpp"

namespace weir::connect::kafka::builtin {

class shared_member {
  public:
    class access {
      public:
        access(std::unique_lock<std::mutex> lock, broker::client::member& member)
            : lock_(std::move(lock)), member_(member) {}
        explicit operator bool() const { return lock_.owns_lock(); }
        broker::client::member* operator->() const { return &member_; }

      private:
        std::unique_lock<std::mutex> lock_;
        broker::client::member& member_;
    };

    shared_member(broker::client::client_settings settings, broker::client::group_settings group)
        : member_(std::move(settings), std::move(group)) {}

    access lock() { return {std::unique_lock(mutex_), member_}; }
    // The result is false while another thread uses the member.
    access try_lock() { return {std::unique_lock(mutex_, std::try_to_lock), member_}; }

  private:
    std::mutex mutex_;
    broker::client::member member_;
};

}  // namespace weir::connect::kafka::builtin
