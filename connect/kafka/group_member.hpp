// group_member: an interface for the part of a group_consumer that talks to the group's
// coordinator. librdkafka and the built-in client implement it.
#pragma once

#include <vector>

#include "connect/kafka/consumer.hpp"

namespace weir::connect::kafka {

class group_member {
  public:
    // Called from serve() and close(). They may call the other functions.
    struct events {
        std::function<void(const std::vector<assignment>&)> on_assigned;
        std::function<void(const std::vector<assignment>&, bool lost)> on_revoked;
        consumer::problem_function on_problem;
    };

    // Leaves the group without calling the events.
    virtual ~group_member() = default;
    group_member(const group_member&) = delete;
    group_member& operator=(const group_member&) = delete;

    virtual client_result<void> subscribe(const std::vector<std::string>& topics) = 0;
    // Does what the group asks for, without waiting.
    virtual void serve() = 0;
    // How soon serve() should be called again.
    virtual milliseconds patience() const = 0;

    // The group's offsets; -1 for a missing one. Partitions with an error are omitted.
    virtual client_result<std::vector<assignment>> committed(
        const std::vector<assignment>& partitions, milliseconds timeout) = 0;
    virtual client_result<void> commit(const std::vector<group_offset>& next, milliseconds timeout,
                                       const std::function<bool()>& gives_up) = 0;
    // Asks the leaders to replace each offset, which is from_beginning or from_end.
    virtual client_result<std::vector<assignment>> find_offsets(std::vector<assignment> partitions,
                                                                milliseconds timeout) = 0;

    virtual std::string id() const = 0;
    virtual std::int32_t generation() const = 0;
    virtual void close() = 0;

  protected:
    group_member() = default;
};

}  // namespace weir::connect::kafka
