// memory_loan: permission to allocate a buffer from a budget that several threads share.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

namespace weir::base {

// Destroying it repays the loan, or withdraws the request.
class memory_loan {
  public:
    memory_loan() = default;
    virtual ~memory_loan() = default;
    memory_loan(const memory_loan&) = delete;
    memory_loan& operator=(const memory_loan&) = delete;

    // Does not block. Once true, it stays true.
    virtual bool is_granted() = 0;
};

using borrow_function = std::function<std::unique_ptr<memory_loan>(std::size_t bytes)>;

}  // namespace weir::base
