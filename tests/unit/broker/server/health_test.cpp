// Goal: /health names each log that cannot be written, with the reason and what ends it.
// Method: failures as the shards tell them.
#include "broker/server/health.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cerrno>

namespace weir::broker::server {
namespace {

replication::offline_partition offline(const std::string& directory, int code,
                                       const std::string& message) {
    return {.directory = directory, .reason = {.code = code, .message = message}};
}

TEST(health, says_nothing_while_all_logs_can_be_written) {
    EXPECT_EQ(describe({.data_directory = "/data"}), "");
}

TEST(health, names_log_directory_reason_and_remedy) {
    const auto text =
        describe({.data_directory = "/data",
                  .metadata_log = "write: No space left on device",
                  .partitions = {offline("t-0", ENOSPC, "write t-0/0.log: No space left on device"),
                                 offline("t-1", EIO, "read t-1/0.log: Input/output error")}});
    EXPECT_EQ(text,
              "the metadata log is offline: write: No space left on device\n"
              "partition t-0 in /data is offline: write t-0/0.log: No space left on device; it is "
              "reopened automatically when the cause is resolved\n"
              "partition t-1 in /data is offline: read t-1/0.log: Input/output error; repair the "
              "disk, then restart the broker\n");
}

TEST(health, does_not_hide_the_reason_behind_those_that_wait_for_it) {
    log_failures found;
    for (int count = 0; count < 50; ++count)
        found.partitions.push_back(offline("waits-" + std::to_string(count), ECANCELED, "waits"));
    found.partitions.push_back(offline("t-0", ENOSPC, "no space"));
    const auto text = describe(found);
    EXPECT_TRUE(text.starts_with("partition t-0 ")) << text;
    EXPECT_TRUE(text.ends_with("31 more partitions are offline\n")) << text;
    EXPECT_EQ(std::ranges::count(text, '\n'), 21);
}

}  // namespace
}  // namespace weir::broker::server
