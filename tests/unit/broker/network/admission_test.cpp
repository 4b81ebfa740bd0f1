// Goal: no more connections than max.connections and max.connections.per.ip say, and nothing is
// kept of addresses that have none. Method: connections enter and leave by name.
#include "broker/network/admission.hpp"

#include <gtest/gtest.h>

namespace weir::broker::network {
namespace {

TEST(admission, counts_all_and_those_of_each_address) {
    admission counted({.all = 3, .per_ip = 2});
    EXPECT_TRUE(counted.enter("a"));
    EXPECT_TRUE(counted.enter("a"));
    EXPECT_EQ(counted.enter("a").error(), "max.connections.per.ip");
    EXPECT_TRUE(counted.enter("b"));
    EXPECT_EQ(counted.enter("c").error(), "max.connections");
}

TEST(admission, an_override_also_matches_a_mapped_ipv4_address) {
    admission counted({.per_ip = 0, .by_ip = {{"127.0.0.2", 1}}});
    EXPECT_TRUE(counted.enter("::ffff:127.0.0.2"));
    EXPECT_EQ(counted.enter("::ffff:127.0.0.2").error(), "max.connections.per.ip.overrides");
}

TEST(admission, spaces_connections_evenly_after_a_burst) {
    using std::chrono::milliseconds;
    admission counted({.per_second = 2});
    const admission::time_point now;
    for (const int delay : {0, 0, 500, 1000})
        EXPECT_EQ(counted.reserve_turn(now), now + milliseconds(delay));
    const auto later = now + std::chrono::hours(1);
    for (const int delay : {0, 0, 500})
        EXPECT_EQ(counted.reserve_turn(later), later + milliseconds(delay));
}

TEST(admission, who_leaves_makes_room) {
    admission counted({.all = 2, .per_ip = 1});
    EXPECT_TRUE(counted.enter("a"));
    EXPECT_TRUE(counted.enter("b"));
    counted.leave("a");
    EXPECT_EQ(counted.enter("b").error(), "max.connections.per.ip");
    EXPECT_TRUE(counted.enter("a"));
}

TEST(admission, remembers_no_address_that_was_refused_or_left) {
    admission counted({.all = 1, .per_ip = 1});
    EXPECT_TRUE(counted.enter("a"));
    EXPECT_FALSE(counted.enter("b"));
    EXPECT_EQ(counted.addresses(), 1U);
    counted.leave("a");
    EXPECT_EQ(counted.addresses(), 0U);

    admission closed({.all = 1, .per_ip = 0});
    EXPECT_FALSE(closed.enter("a"));
    EXPECT_EQ(closed.addresses(), 0U);
}

TEST(admission, lets_brokers_in_when_clients_have_all_connections) {
    admission limits({.all = 1, .per_ip = 2});
    EXPECT_TRUE(limits.enter("a").has_value());
    EXPECT_FALSE(limits.enter("a").has_value());
    EXPECT_TRUE(limits.enter("a", true).has_value());
    EXPECT_EQ(limits.enter("a", true).error(), "max.connections.per.ip");
}

}  // namespace
}  // namespace weir::broker::network
