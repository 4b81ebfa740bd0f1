// background_load: one load of a stored connector, on a thread of its own, because a file or a
// check may hang. The thread shares all that it uses, so it may outlive the member.
#pragma once

#include <future>

#include "connect/herder/local_component.hpp"

namespace weir::connect::herder {

class background_load {
  public:
    using loader_ptr = std::shared_ptr<const configs::connector_loader>;

    // If no thread can be started, the load runs here.
    background_load(definition_ptr stored, loader_ptr loader);

    bool await_end(milliseconds time_max) const;
    bool has_ended() const { return await_end(milliseconds(0)); }
    // Once, after the end. An exception in the load is a failure of the connector.
    std::shared_ptr<local_component> take();

    const definition_ptr& definition() const { return stored_; }
    const loader_ptr& loader() const { return loader_; }
    bool is_older_than(milliseconds age) const { return deadline::clock::now() - began_ > age; }

  private:
    definition_ptr stored_;
    loader_ptr loader_;
    deadline began_ = deadline::clock::now();
    std::future<std::shared_ptr<local_component>> result_;
};

}  // namespace weir::connect::herder
