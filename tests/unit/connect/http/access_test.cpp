// Goal: each class of route admits exactly the documented callers. Method: the pure decision.
// rest_test.cpp checks the class of every route.
#include "base/http/access.hpp"

#include <gtest/gtest.h>

#include "base/text/base64.hpp"
#include "connect/http/router.hpp"

namespace weir::connect::http {
namespace {

using base::http::caller;
using base::http::policy;

constexpr std::string_view all_allowed = "200 200 200 200 200";
constexpr std::string_view only_released = "200 200 403 200 403";

std::string statuses(const policy& rules, const caller& from) {
    std::string out;
    for (const auto each :
         {access::probe, access::view, access::records, access::control, access::change})
        out += " " + std::to_string(decide(rules, each, from).status);
    return out.substr(1);
}

TEST(http_access, guarded_routes_need_loopback_and_an_own_name) {
    for (const auto* host : {"localhost", "LOCALHOST:1", "127.0.0.1:8083", "[::1]:8083", "[::1]"}) {
        for (const auto* address : {"127.0.0.9", "::1", "::ffff:127.0.0.1"})
            EXPECT_EQ(statuses({}, {.address = address, .host = host}), all_allowed) << host;
        for (const auto* address : {"192.0.2.1", "::ffff:192.0.2.1", "127::1", ""})
            EXPECT_EQ(statuses({}, {.address = address, .host = host}), only_released) << address;
    }
    for (const auto* host : {"", ":1", "[", "other.test", "localhost.other.test",
                             "127.0.0.1.other.test:1", "localhost:1@other.test"})
        EXPECT_EQ(statuses({}, {.address = "::1", .host = host}), only_released) << host;
}

TEST(http_access, the_file_allows_names_and_other_machines_separately) {
    caller from{.address = "192.0.2.1", .local_address = "192.0.2.2", .host = "sink.test:80"};
    EXPECT_EQ(statuses({.hosts = {"*"}}, from), only_released);
    EXPECT_EQ(statuses({.allows_remote = true}, from), only_released);
    EXPECT_EQ(statuses({.hosts = {"Sink.test"}, .allows_remote = true}, from), all_allowed);
    from.host = "192.0.2.2:80";
    EXPECT_EQ(statuses({.allows_remote = true}, from), all_allowed);
}

TEST(http_access, the_browser_decides_the_origin_behind_a_proxy) {
    caller from{.address = "::1", .host = "localhost", .origin = "https://sink.test"};
    for (const auto* site : {"", "same-site", "cross-site", "none"}) {
        from.fetch_site = site;
        EXPECT_EQ(statuses({}, from), "200 200 403 403 403") << site;
    }
    from.fetch_site = "same-origin";
    EXPECT_EQ(statuses({}, from), all_allowed);
    from.host = "sink.test";
    EXPECT_EQ(statuses({}, from), only_released);
}

TEST(http_access, contents_are_guarded_and_can_be_turned_off) {
    const caller local{.address = "::1", .host = "localhost"};
    const policy off{.shows_records = false};
    EXPECT_EQ(decide({}, access::contents, local).status, 200);
    EXPECT_EQ(decide({}, access::contents, {.address = "192.0.2.1", .host = "localhost"}).status,
              403);
    EXPECT_EQ(decide(off, access::contents, local).status, 403);
    EXPECT_EQ(statuses(off, local), all_allowed);
}

TEST(http_access, a_login_replaces_the_guard_but_not_the_origin_check) {
    const policy rules{.users = {{"admin", "a:b", true}, {"guest", "c"}}};
    const auto log_in = [&rules](const char* login, std::optional<std::string_view> origin = {}) {
        const auto header = "basic " + base::to_base64(login);
        return statuses(rules, {.address = "192.0.2.1",
                                .host = "sink.test",
                                .origin = origin,
                                .authorization = header});
    };
    EXPECT_EQ(statuses(rules, {.address = "::1", .host = "localhost"}), "200 401 401 401 401");
    EXPECT_EQ(log_in("admin:a:b", "https://sink.test"), all_allowed);
    EXPECT_EQ(log_in("admin:a:b", "https://other.test"), "200 200 403 403 403");
    EXPECT_EQ(log_in("guest:c"), "200 200 200 403 403");
    for (const auto* login : {"", ":", "admin", "admin:", "admin:a", "admin:c", "nobody:a:b"})
        EXPECT_EQ(log_in(login), "401 401 401 401 401") << login;
}

TEST(http_access, a_tls_port_answers_only_local_probes_unencrypted) {
    policy rules;
    rules.tls.certificate.value = "cert.pem";
    EXPECT_EQ(statuses(rules, {.address = "::1"}), "200 400 400 400 400");
    EXPECT_EQ(statuses(rules, {.address = "192.0.2.1"}), "400 400 400 400 400");
}

}  // namespace
}  // namespace weir::connect::http
