// reused_memory: buffers that somebody keeps for a while, and that are used again when nobody does:
// fresh pages cost as much as what is written into them. Pure.
#pragma once

#include <algorithm>
#include <memory>
#include <vector>

#include "base/bytes.hpp"

namespace weir::broker::client {

class reused_memory {
  public:
    // Has the size and the bytes of its last use.
    std::shared_ptr<base::bytes> take() {
        const auto found = std::ranges::find_if(buffers_, is_free);
        if (found != buffers_.end()) return *found;
        buffers_.push_back(std::make_shared<base::bytes>());
        return buffers_.back();
    }
    void let_go() { std::erase_if(buffers_, is_free); }
    void let_go_above(std::size_t bytes) {
        std::erase_if(buffers_, [&](const auto& each) { return each->size() > bytes; });
    }

  private:
    static bool is_free(const std::shared_ptr<base::bytes>& each) { return each.use_count() == 1; }

    std::vector<std::shared_ptr<base::bytes>> buffers_;
};

}  // namespace weir::broker::client
