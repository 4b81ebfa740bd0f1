// position_outbox: the changes of positions and watch marks that go to the host with the next
// batch. Pure. Owned by the tracker.
#pragma once

#include <span>
#include <string>
#include <utility>
#include <vector>

#include "connect/sdk/host.hpp"
#include "connectors/file/source/position.hpp"

namespace weir::connectors::file {

struct tracked;

class position_outbox {
  public:
    // Partitions and offsets in turn, which precede the next positions.
    void store_first(std::vector<std::string> texts) { first_texts_ = std::move(texts); }
    // The file's position is encoded by take(), as it is then.
    void store(tracked& file);
    void store(watch_mark mark) { marks_.push_back(std::move(mark)); }
    void erase(const position& at) { erased_.push_back(at); }
    // Must be called before a file is destroyed.
    void forget(const tracked& file);

    bool empty() const {
        return touched_.empty() && erased_.empty() && marks_.empty() && first_texts_.empty();
    }
    // The changes since the last call; the texts live until the next one.
    std::span<const weir_position> take();

  private:
    std::vector<std::string> first_texts_;
    std::vector<tracked*> touched_;
    std::vector<position> erased_;
    std::vector<watch_mark> marks_;
    std::vector<std::string> texts_;
    std::vector<weir_position> positions_;
};

}  // namespace weir::connectors::file
