// Goal: a call that hangs costs one thread and delays no call of another key. Method: calls that
// wait for a promise.
#include "connect/limits/timed_call.hpp"

#include <gtest/gtest.h>

#include <future>
#include <thread>

namespace weir::connect::limits {
namespace {

constexpr std::chrono::milliseconds at_once{1};
constexpr std::chrono::minutes patiently{1};

class hung_calls {
  public:
    ~hung_calls() {
        release_.set_value();
        while (has_running_calls())
            std::this_thread::yield();
    }
    std::string add(const std::string& key) {
        return run_timed(key, at_once, [released = released_] { released.wait(); }).error();
    }

  private:
    std::promise<void> release_;
    std::shared_future<void> released_ = release_.get_future();
};

int answer() {
    return 42;
}

TEST(timed_call, does_not_repeat_a_call_while_it_hangs) {
    {
        hung_calls calls;
        EXPECT_EQ(calls.add("hung"), "has not finished in 1 s");
        EXPECT_TRUE(has_running_calls());
        EXPECT_FALSE(timed_call("hung", patiently, answer));
        EXPECT_EQ(timed_call("other", patiently, answer), 42);
    }
    EXPECT_EQ(timed_call("hung", patiently, answer), 42);
}

TEST(timed_call, bounds_the_threads_that_hang) {
    hung_calls calls;
    for (std::size_t index = 0; index < hung_calls_max; ++index)
        EXPECT_EQ(calls.add(std::to_string(index)), "has not finished in 1 s");
    EXPECT_TRUE(calls.add("one more").starts_with("was not started"));
}

TEST(timed_call, passes_an_exception_to_the_caller) {
    EXPECT_THROW((void)run_timed("key", patiently, [] { throw std::bad_alloc(); }), std::bad_alloc);
    EXPECT_FALSE(has_running_calls());
}

}  // namespace
}  // namespace weir::connect::limits
