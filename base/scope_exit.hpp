// scope_exit: calls a function when a scope ends, also if an exception ends it.
#pragma once

#include <utility>

namespace weir::base {

template <class Call>
class scope_exit {
  public:
    explicit scope_exit(Call call) : call_(std::move(call)) {}
    ~scope_exit() { call_(); }
    scope_exit(const scope_exit&) = delete;
    scope_exit& operator=(const scope_exit&) = delete;

  private:
    Call call_;
};

}  // namespace weir::base
