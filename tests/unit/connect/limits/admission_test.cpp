// Goal: demands never take the reserve, and a refusal names the limit. Method: admissions against
// invented limits, and the real limit on descriptors.
#include "connect/limits/admission.hpp"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <fstream>
#include <list>

namespace weir::connect::limits {
namespace {

// Its reserve is 20.
limit thread_limit(std::int64_t used) {
    return {resource::threads, "pids.max", "TasksMax", 120, used};
}

TEST(admission, leaves_a_reserve_that_depends_on_the_priority) {
    const std::pair<priority, std::int64_t> most_used[] = {{priority::essential, 115},
                                                           {priority::running, 105},
                                                           {priority::first, 95},
                                                           {priority::extra, 75}};
    for (const auto& [rank, used] : most_used) {
        const limit fits[] = {thread_limit(used)};
        const limit full[] = {thread_limit(used + 1)};
        EXPECT_EQ(find_exceeded(fits, {.threads = 5}, rank), nullptr);
        EXPECT_EQ(find_exceeded(full, {.threads = 5}, rank), full);
    }
}

TEST(admission, counts_stacks_as_address_space_but_not_as_memory) {
    constexpr std::int64_t most = 1 << 30;
    const limit addresses[] = {{resource::address_space, "RLIMIT_AS", "", most, 0}};
    const limit memory[] = {{resource::memory, "memory.max", "", most, 0}};
    EXPECT_NE(find_exceeded(addresses, {.threads = 128}, priority::first), nullptr);
    EXPECT_EQ(find_exceeded(memory, {.threads = 128}, priority::first), nullptr);
}

TEST(admission, counts_a_demand_until_its_ticket_is_dropped) {
    std::int64_t used = 80;
    admission room([&] { return std::vector{thread_limit(used)}; });
    const demand wanted{.threads = 15};
    auto first = room.admit(wanted, priority::first, 0);
    ASSERT_TRUE(first);
    EXPECT_TRUE(room.admit(wanted, priority::first, 0).error().is_brief);

    used += wanted.threads;
    first->reset();
    const auto refused = room.admit(wanted, priority::first, 0).error();
    EXPECT_FALSE(refused.is_brief);
    EXPECT_TRUE(refused.reason.contains("short of threads: pids.max allows 120")) << refused.reason;
    EXPECT_TRUE(refused.reason.contains("raise TasksMax"));
    EXPECT_TRUE(is_shortage(refused.reason));

    used = 80;
    EXPECT_TRUE(room.admit(wanted, priority::first, 1000));
}

TEST(process_limits, explains_only_the_shortages_of_this_process) {
    EXPECT_FALSE(is_shortage("the server says: Too many open files"));
    EXPECT_TRUE(is_shortage(exception_text(std::bad_alloc())));
    EXPECT_FALSE(is_shortage(exception_text(std::length_error("vector"))));
    EXPECT_FALSE(is_shortage("status 400: std::bad_alloc"));
}

TEST(process_limits, sees_descriptors_run_out) {
    rlimit before{};
    ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &before), 0);
    const rlimit low{.rlim_cur = 128, .rlim_max = before.rlim_max};
    ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &low), 0);
    const auto fits = [](priority rank) {
        return find_exceeded(read_limits(), {.descriptors = 1}, rank) == nullptr;
    };
    EXPECT_TRUE(fits(priority::first));
    std::list<std::ifstream> files;
    while (!lacks_descriptors(priority::first))
        files.emplace_back("/dev/null");
    EXPECT_FALSE(fits(priority::first));
    EXPECT_TRUE(fits(priority::running));
    while (files.emplace_back("/dev/null").is_open()) {
    }
    EXPECT_FALSE(fits(priority::essential));
    const auto explained = explain_shortage("cannot open x: Too many open files");
    EXPECT_TRUE(explained.contains("RLIMIT_NOFILE allows 128")) << explained;
    EXPECT_EQ(explain_shortage(explained), explained);
    ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &before), 0);
}

}  // namespace
}  // namespace weir::connect::limits
