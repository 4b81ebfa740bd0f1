// Goal: each URL gets the proxy that the environment names. Method: tables; nothing is sent.
#include "connect/http/client/proxy.hpp"

#include <gtest/gtest.h>

namespace weir::connect::http::client {
namespace {

bool is_proxied(const std::string& place, const std::string& excluded = "") {
    const auto to = parse_url("http://" + place);
    return proxy_for({.http = "127.0.0.1:3128", .excluded = excluded}, *to)->has_value();
}

TEST(proxy, depends_on_the_scheme) {
    const proxy_settings settings = {.https = "me:p%40w@127.0.0.1:3128"};
    EXPECT_FALSE(*proxy_for(settings, {.host = "a.test"}));
    const auto found = **proxy_for(settings, {.tls = true, .host = "a.test"});
    EXPECT_EQ(found.origin(), "http://127.0.0.1:3128");
    EXPECT_EQ(found.password, "p@w");
}

TEST(proxy, is_never_used_for_loopback) {
    for (const auto* place : {"localhost", "LocalHost.:1", "a.localhost", "127.0.0.1", "127.9.8.7",
                              "127.1", "[::1]", "[::ffff:127.0.0.1]", "0.0.0.0", "[::]"})
        EXPECT_FALSE(is_proxied(place)) << place;
    for (const auto* place : {"localhost.test", "127.0.0.1.test", "192.0.2.1", "[2001:db8::1]"})
        EXPECT_TRUE(is_proxied(place)) << place;
}

TEST(proxy, is_not_used_for_hosts_in_no_proxy) {
    const auto* list = "A.test, .b.test,,c.test:81,192.0.2.0/25,2001:db8::/32,198.51.100.1,::/999";
    for (const auto* place : {"a.test", "x.a.test", "b.test", "x.y.b.test", "c.test:81",
                              "192.0.2.127", "[2001:db8::5]", "198.51.100.1"})
        EXPECT_FALSE(is_proxied(place, list)) << place;
    for (const auto* place : {"xa.test", "xb.test", "c.test", "192.0.2.128", "198.51.100.10"})
        EXPECT_TRUE(is_proxied(place, list)) << place;
    EXPECT_FALSE(is_proxied("a.test", "*"));
}

TEST(proxy, an_invalid_url_is_reported_without_its_text) {
    for (const auto* text : {"socks5://me:hidden@localhost", "me:1/hidden@localhost", "hid den"}) {
        const auto found = proxy_for({.http = text}, {.host = "a.test"});
        ASSERT_FALSE(found) << text;
        EXPECT_TRUE(found.error().contains("http_proxy") && !found.error().contains("hid"));
    }
}

}  // namespace
}  // namespace weir::connect::http::client
