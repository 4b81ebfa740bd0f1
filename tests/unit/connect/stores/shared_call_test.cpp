// Goal: threads share a call only if it began after they arrived and was completed. Method: threads
// that arrive while the test's own call is running.
#include "connect/stores/shared_call.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <latch>
#include <thread>

namespace weir::connect::stores {
namespace {

struct shared_counts {
    int calls = 0;
    int served = 0;
};

// The first `incomplete` calls of the five threads serve nobody.
shared_counts arrive_during_a_call(int incomplete) {
    shared_call shared;
    std::atomic<int> calls = 0;
    std::atomic<int> served = 0;
    std::vector<std::jthread> threads(5);
    std::latch all_waiting(5);
    const auto arrive = [&] {
        bool is_waiting = false;
        const auto gives_up = [&] {
            if (!std::exchange(is_waiting, true)) all_waiting.count_down();
            return false;
        };
        if (shared.run([&] { return ++calls > incomplete; }, gives_up)) ++served;
    };
    shared.run([&] {
        for (auto& each : threads)
            each = std::jthread(arrive);
        all_waiting.wait();
        return true;
    });
    threads.clear();
    return {calls, served};
}

TEST(shared_calls, serve_all_waiting_threads_with_one_later_call) {
    const auto counts = arrive_during_a_call(0);
    EXPECT_EQ(counts.calls, 1);
    EXPECT_EQ(counts.served, 5);
}

TEST(shared_calls, are_taken_over_after_an_incomplete_call) {
    const auto counts = arrive_during_a_call(2);
    EXPECT_EQ(counts.calls, 3);
    EXPECT_EQ(counts.served, 3);
}

TEST(shared_calls, continue_after_a_call_has_thrown) {
    shared_call shared;
    EXPECT_THROW(shared.run([]() -> bool { throw std::bad_alloc(); }), std::bad_alloc);
    const auto yes = [] { return true; };
    EXPECT_TRUE(shared.run(yes, yes));
}

TEST(shared_calls, let_a_waiting_caller_give_up) {
    shared_call shared;
    const auto yes = [] { return true; };
    EXPECT_TRUE(shared.run([&] { return !shared.run(yes, yes); }));
}

}  // namespace
}  // namespace weir::connect::stores
