// Goal: what is secret in a pipeline file is found, however it is written, and what is none stays
// readable. Method: texts as people write them; what is hidden of each.
#include "config/secrets.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "config/substitution.hpp"

namespace weir::config {
namespace {

using testing::HasSubstr;
using testing::Not;

std::string web(std::string_view rest) {
    return "http:" + std::string("//") + std::string(rest);
}

substitution_sources sources() {
    return {.environment = [](const std::string& name) -> std::optional<std::string> {
                if (name == "HOST") return "db.internal";
                if (name == "ES_URL") return web("es:9200");
                if (name == "HOOK") return web("hooks/T01/B02/q8Zr2kPw0LmN4vXy7TbD");
                if (name == "DATABASE_URL") return "postgresql://weir:sesame@db.internal:5432/shop";
                if (name.ends_with("PASSWORD") || name.ends_with("KEY")) return "sesame";
                return std::nullopt;
            },
            .file = [](const std::string&) -> std::expected<std::string, std::string> {
                return "sesame\n";
            }};
}

// What a message with the option's whole text shows of it.
std::string shown(const std::string& option, const std::string& written) {
    document_value value{.kind = value_kind::text, .text = written};
    std::vector<problem> errors;
    substitute_all(value, "sink.hook." + option, sources(), errors);
    EXPECT_TRUE(errors.empty());
    return without_secrets(value.text, value.secrets);
}

TEST(secrets, of_a_url_or_dsn_the_password_is_hidden_and_the_rest_is_shown) {
    EXPECT_EQ(shown("url", web("me:sesame@host:9200/in")), web("me:****@host:9200/in"));
    EXPECT_EQ(shown("dsn", "host=${env:HOST} user=me password=${env:PGPASSWORD} dbname=shop"),
              "host=db.internal user=me **** dbname=shop");
    EXPECT_EQ(shown("dsn", R"(host=h password = 'it\'s sesame' user=me)"), "host=h **** user=me");
    EXPECT_EQ(shown("dsn", "${env:DATABASE_URL}"), "postgresql://weir:****@db.internal:5432/shop");
    EXPECT_EQ(shown("url", "${env:ES_URL}/in"), web("es:9200/in"));
    for (const auto& each : std::vector<std::string>{
             web("me:ses/ame@host/in"), web("me:ses#ame@host"), web("me:se@s/ame@host/in"),
             web("me:ses?ame@host"), web("me:${env:PASSWORD}/x@host"), web("h/?token=sesame"),
             web("h/in?a=b&key=sesame"), "host=h sslpassword=sesame"}) {
        EXPECT_THAT(shown("url", each), Not(HasSubstr("ame"))) << each;
    }
}

TEST(secrets, of_json_the_value_of_a_secret_name_is_hidden) {
    const std::string_view text = R"({"team":"a", "api_key": "ses\"ame", "token":"", "rows":[)";
    const auto spans = secrets_within(text);
    ASSERT_EQ(spans.size(), 1U);
    EXPECT_EQ(text.substr(spans[0].begin, spans[0].size), R"(ses\"ame)");
    for (const auto* each : {R"({"api_key" : "471100","rows":[)", R"({"password":471100)",
                             R"({"tokens":["a", "471100"])"})
        EXPECT_THAT(shown("prefix", each), Not(HasSubstr("471100"))) << each;
}

TEST(secrets, names_say_what_is_one) {
    for (const auto* each : {"auth.password", "headers.Authorization", "headers.X-Api-Key",
                             "sasl.jaas.config", "ssl.key.password", "client_secret", "token"}) {
        EXPECT_TRUE(names_secret(each)) << each;
        EXPECT_THAT(shown(each, "Bearer sesame"), Not(HasSubstr("sesame"))) << each;
    }
    for (const auto* each : {"auth.token_url", "url", "message.key.columns", "key_converter",
                             "topic", "idempotency_header", "ssl.truststore.location"}) {
        EXPECT_FALSE(names_secret(each)) << each;
        EXPECT_EQ(shown(each, "abc"), "abc") << each;
    }
}

TEST(secrets, a_header_is_one_more_easily) {
    EXPECT_EQ(shown("headers.X-Auth", "sesame"), "****");
    EXPECT_EQ(shown("headers.X-Partition-Key", "{key}"), "{key}");
    EXPECT_EQ(shown("headers.Accept", "text/plain"), "text/plain");
}

TEST(secrets, what_comes_out_of_a_variable_is_one_if_its_name_or_its_looks_say_so) {
    EXPECT_EQ(shown("headers.X-From", "${env:HOST}"), "db.internal");
    EXPECT_EQ(shown("headers.X-From", "${env:PASSWORD}"), "****");
    EXPECT_EQ(shown("headers.X-From", "a${env:API_KEY}"), "****");
    EXPECT_EQ(shown("headers.X-From", "${file:/run/secrets/db}"), "****");
    EXPECT_EQ(shown("headers.X-From", "${env:NONE:-plain}"), "plain");
    EXPECT_EQ(shown("headers.X-From", "${file:from}"), "****");
    EXPECT_EQ(shown("topic", "${file:from}"), "sesame");
    EXPECT_THAT(shown("url", "${env:HOOK}"), Not(HasSubstr("q8Zr2kPw0LmN4vXy7TbD")));
    EXPECT_THAT(shown("url", "${env:HOOK}"), HasSubstr(web("hooks/T01")));
}

TEST(secrets, a_password_that_ends_its_url_has_to_be_encoded) {
    EXPECT_THAT(unencoded_password(web("me:pa#ss@127.0.0.1:9200/in")).value_or(""),
                HasSubstr("write %23"));
    EXPECT_THAT(unencoded_password("postgresql://me:pa/ss@h:5432/db").value_or(""),
                HasSubstr("write %2F"));
    EXPECT_THAT(unencoded_password("postgresql://me:pa@ss@h:5432/db").value_or(""),
                HasSubstr("write %40"));
    EXPECT_THAT(unencoded_password(web("me:pa?ss@h")).value_or(""), HasSubstr("write %3F"));
    EXPECT_THAT(unencoded_password(web("me:pa ss@h")).value_or(""), HasSubstr("write %20"));
    // These look like hosts with a port.
    EXPECT_THAT(unencoded_password(web("me:12#ss@h/in")).value_or(""), HasSubstr("write %23"));
    EXPECT_THAT(unencoded_password(web("me:#ss@h")).value_or(""), HasSubstr("write %23"));
    EXPECT_THAT(unencoded_password(web("me:12/ss@h:80/in")).value_or(""), HasSubstr("write %2F"));
    EXPECT_THAT(unencoded_password(web("me:12?ss@h:80")).value_or(""), HasSubstr("write %3F"));
    for (const auto& each : std::vector<std::string>{
             web("h:9200/in?mail=a@b.c"), web("h/@a:b"), web("[::1]:80/a@b"), web("me:x@h/@a"),
             web("me:pa%23ss@h"), web("me:pa@ss@h"), "postgresql://me:pa#ss@h/db", "no url: a/b@c",
             "postgresql://a:5432,b:5433/db?application_name=a@b", "postgresql:///db?host=/tmp",
             "host=h password=a/b@c", "SASL_SSL://a:9092,SASL_SSL://b:9092", ""}) {
        EXPECT_EQ(unencoded_password(each), std::nullopt) << each;
    }
}

TEST(secrets, short_words_are_hidden_where_they_stand_alone) {
    EXPECT_EQ(without_secrets("opened open, open_file 12 in 123", {"open", "123"}),
              "opened ****, open_file 12 in ****");
    EXPECT_EQ(without_secrets("xk2!yz xk2!y", {"k2!y"}), "x****z x****");
}

}  // namespace
}  // namespace weir::config
