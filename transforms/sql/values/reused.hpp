// reused: a local string or vector that starts empty but has the capacity of an earlier one on the
// same thread. Functions build their results in it without allocating for every record.
#pragma once

#include <array>
#include <cstddef>

namespace weir::transforms::sql {

template <class Container>
class reused : public Container {
  public:
    reused() {
        auto& from = spares();
        if (from.count > 0) this->swap(from.items[--from.count]);
    }
    reused(const reused&) = delete;
    reused& operator=(const reused&) = delete;
    ~reused() {
        auto& to = spares();
        const auto bytes = this->capacity() * sizeof(typename Container::value_type);
        if (to.count == to.items.size() || bytes > kept_bytes_max) return;
        this->clear();
        this->swap(to.items[to.count++]);
    }

  private:
    static constexpr std::size_t kept_bytes_max = std::size_t{256} << 10;
    struct pool {
        std::array<Container, 4> items;
        std::size_t count = 0;
    };
    static pool& spares() {
        thread_local pool made;
        return made;
    }
};

}  // namespace weir::transforms::sql
