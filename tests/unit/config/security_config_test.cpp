// Goal: security settings mean what they mean in Kafka and its images, and a mistake never leaves a
// broker open in silence. Method: files and variables as text; the typed result and its messages.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "config/broker_config.hpp"
#include "config/external_settings.hpp"
#include "config/jaas.hpp"
#include "config/security_config.hpp"
#include "config/substitution.hpp"

namespace weir::config {
namespace {

using text_map = std::map<std::string, std::string>;

const std::string plain_module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
const std::string scram_module = "org.apache.kafka.common.security.scram.ScramLoginModule required";
const std::string sasl_listener =
    "listeners=A://127.0.0.1:1\nlistener.security.protocol.map=a:sasl_plaintext\n";
const std::string scram_listener = sasl_listener + "sasl.enabled.mechanisms=SCRAM-SHA-256\n";
const std::string two_voters = "node.id=1\ncontroller.quorum.voters=1@127.0.0.1:2,2@127.0.0.1:3\n";

struct secured {
    explicit secured(const std::string& text, const text_map& variables = {},
                     const text_map& files = {}) {
        settings written;
        text.starts_with('[') ? read_toml(text, "f.toml", written)
                              : read_properties(text, "f", written);
        for (const auto& [name, value] : variables) {
            const auto entry = std::string(name).append("=").append(value);
            const char* const environment[] = {entry.c_str(), nullptr};
            read_environment(environment, written);
        }
        const auto variable = [&](const std::string& name) {
            return variables.contains(name) ? std::optional(variables.at(name)) : std::nullopt;
        };
        const auto file = [&](const std::string& path) -> std::expected<std::string, std::string> {
            if (files.contains(path)) return files.at(path);
            return std::unexpected("no such file");
        };
        resolve_external(written, {.environment = variable, .file = file});
        config = make_broker_config(written);
        for (const auto& each : written.errors)
            errors += each.text() + "\n";
        for (const auto& each : written.warnings)
            warnings += each.text() + "\n";
    }

    const listener_config& on(const char* name) const { return *config.security->find(name); }
    const text_map& users(const char* name) const { return on(name).mechanisms.at(0).users; }
    const std::string& value(const char* name) const {
        return config.written.values.at(name).value;
    }

    broker_config config;
    std::string errors;
    std::string warnings;
};

TEST(jaas, reads_quotes_escapes_and_comments) {
    const auto entry = parse_jaas(R"(a.M Required /* x */ a="b\"; //" c = 'd\101\t' e=f; // end)");
    ASSERT_TRUE(entry);
    EXPECT_EQ(entry->options, (text_map{{"a", "b\"; //"}, {"c", "dA\t"}, {"e", "f"}}));
    for (const auto* each : {"", "M sesame;", "M required a=\"sesame\"", "M required a=\"sesame;",
                             "M required sesame;", "M required; sesame required;"}) {
        ASSERT_FALSE(parse_jaas(each)) << each;
        EXPECT_FALSE(parse_jaas(each).error().contains("sesame"));
    }
}

TEST(security_config, a_plain_broker_has_none_and_reads_no_file) {
    const secured made("", {{"KAFKA_OPTS", "-Djava.security.auth.login.config=missing"}});
    EXPECT_EQ(made.errors + made.warnings, "");
    EXPECT_FALSE(made.config.security);
}

TEST(security_config, the_most_specific_name_wins) {
    const secured made(sasl_listener +
                       "listener.name.a.sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512\n"
                       "connections.max.reauth.ms=1\nlistener.name.a.connections.max.reauth.ms=2\n"
                       "listener.name.a.scram-sha-512.connections.max.reauth.ms=3\n");
    ASSERT_EQ(made.errors + made.warnings, "");
    EXPECT_EQ(made.on("A").mechanisms.at(0).session_ms_max, 2);
    EXPECT_EQ(made.on("A").mechanisms.at(1).session_ms_max, 3);
}

TEST(security_config, a_bare_client_auth_applies_only_to_ssl_listeners) {
    const std::string text =
        "listeners=SSL://:1,SASL_SSL://:2\nweir.users.a=b\nssl.keystore.location=k\n"
        "ssl.truststore.location=t\nssl.client.auth=required\n";
    const secured made(text);
    ASSERT_EQ(made.errors + made.warnings, "");
    EXPECT_TRUE(made.on("SSL").requires_certificate());
    EXPECT_FALSE(made.on("SASL_SSL").requires_certificate());
    const secured both(text + "listener.name.sasl_ssl.ssl.client.auth=REQUIRED");
    EXPECT_TRUE(both.on("SASL_SSL").requires_certificate());
}

TEST(security_config, what_cannot_be_honoured_is_an_error) {
    const text_map cases = {
        {sasl_listener, "GSSAPI, which is not supported"},
        {sasl_listener + "sasl.enabled.mechanisms=OAUTHBEARER", "no unsigned tokens"},
        {"listeners=SASL_PLAINTEXT://:1\nsasl.enabled.mechanisms=PLAIN",
         "KAFKA_LISTENER_NAME_SASL__PLAINTEXT_PLAIN_SASL_JAAS_CONFIG"},
        {scram_listener + "principal.builder.class=my.DefaultKafkaPrincipalBuilder", "who gets in"},
        {scram_listener + "listener.name.a.scram-sha-256.sasl.server.callback.handler.class=my.H",
         "my.H is not supported"},
        {scram_listener + "listener.name.a.scram-sha-256.sasl.jaas.config=my.Ldap required;",
         "my.Ldap is not supported"},
        {scram_listener + "config.providers=v\nweir.users.a=${v:x:y}", "was not resolved"},
        {scram_listener + "weir.users.a=${env:A}", "was not resolved"},
        {scram_listener + two_voters, "nodes cannot log in on listener A"},
        {two_voters + "listener.security.protocol.map=CONTROLLER:TLS", "not a security protocol"},
        {"authorizer.class.name=kafka.security.authorizer.AclAuthorizer", "StandardAuthorizer"},
        {"[broker]\nusers = {a = ''}", "the password is empty"},
        {"[broker]\nusers = {}", "needs users"},
        {"[broker]\nusers = {a = 'b'}\nlisten = 'PLAINTEXT://:1'", "no listener uses SASL"},
        {"[broker]\ntls = {cert = 'c', key = 'k', client_auth = 'required'}", "no trust store"},
        {"[broker]\ntls.cret = 'c'", "did you mean tls.cert?"}};
    for (const auto& [text, expected] : cases)
        EXPECT_TRUE(secured(text).errors.contains(expected)) << text << secured(text).errors;
}

TEST(security_config, an_option_without_effect_warns) {
    for (const std::string name : {"ssl.keystore.password", "sasl.jaas.config", "super.users",
                                   "listener.name.sasl.ssl.plain.sasl.jaas.config"}) {
        const secured made(scram_listener + name + "=sesame");
        EXPECT_EQ(made.errors, "");
        EXPECT_TRUE(made.warnings.contains(name + ": has no effect")) << made.warnings;
        EXPECT_FALSE(made.warnings.contains("sesame"));
    }
}

TEST(security_config, likely_mistakes_warn_without_quoting_a_key) {
    const text_map cases = {
        {"ssl.keystore.key=-----BEGIN X-----\nsesame\n-----END X-----", "needs a backslash"},
        {"listener.name.a.plain.sasl.jaas.config=M required\npassword=\n'sesame';", "[hidden]"},
        {"ssl.keystore.key=\n-----BEGIN X-----\nsesame", "needs a backslash"},
        {scram_listener + "listener.name.A.connections.max.reauth.ms=1", "lower case"},
        {"[broker]\nsuper_users = ['CN=a, O=b']", "remove the spaces"},
        {"[broker]\nsuper_users = []", "is empty"}};
    for (const auto& [text, expected] : cases) {
        const auto warnings = secured(text).warnings;
        EXPECT_TRUE(warnings.contains(expected) && !warnings.contains("sesame")) << warnings;
    }
}

TEST(security_config, a_misspelt_option_after_a_secret_is_named) {
    const auto jaas = "listener.name.a.plain.sasl.jaas.config=" + plain_module + ";\n";
    EXPECT_TRUE(secured(jaas + "authorizer.class=a").warnings.contains("authorizer.class: unk"));
    EXPECT_TRUE(secured(jaas + "authorizer=a").warnings.contains("authorizer: unk"));
    EXPECT_TRUE(secured("ssl.key.password=a\nmy.option=b").warnings.contains("my.option: unk"));
}

TEST(security_config, an_error_in_the_users_is_the_only_error) {
    const secured bitnami(sasl_listener, {{"KAFKA_CLIENT_USERS", "a,b"}});
    const secured toml("[broker]\nlisten = 'SASL_PLAINTEXT://:1'\nusers = 'a'");
    for (const auto& errors : {bitnami.errors, toml.errors})
        EXPECT_EQ(std::ranges::count(errors, '\n'), 1) << errors;
}

TEST(security_config, a_user_is_not_a_table) {
    for (const auto* text :
         {"[broker]\nusers = { a = { password = 'x' } }", "[broker]\nusers.a = { word = 'x' }",
          "[broker.users.a]\nword = 'x'", "[broker]\nusers = { a = {} }",
          "[node]\nhttp_users.a.password = 'x'", "[node]\nhttp_viewers = { a = { pw = 'x' } }"}) {
        const auto errors = secured(text).errors;
        EXPECT_TRUE(errors.contains("must be the password itself")) << text << errors;
        EXPECT_FALSE(errors.contains("GSSAPI")) << errors;
    }
    const secured dotted("[broker]\nusers = { a.b = 'x', a.c.d = 'y', 'e.password' = 'z' }");
    EXPECT_EQ(dotted.errors, "");
    EXPECT_EQ(dotted.users("SASL_PLAINTEXT"),
              (text_map{{"a.b", "x"}, {"a.c.d", "y"}, {"e.password", "z"}}));
}

TEST(external_settings, a_reference_is_expanded_or_rejected) {
    const auto plain = sasl_listener + "sasl.enabled.mechanisms=PLAIN\n";
    const auto entry = plain_module + " user_a=\"${a.word}\";";
    const text_map files = {{"j", "KafkaServer { " + entry + " };"}};
    const std::string options = "-Djava.security.auth.login.config=j";
    const secured made(plain, {{"KAFKA_OPTS", options + " -Da.word=file:b"}}, files);
    EXPECT_EQ(made.errors, "");
    EXPECT_EQ(made.users("A"), (text_map{{"a", "file:b"}}));
    EXPECT_TRUE(secured(plain, {{"KAFKA_OPTS", options}}, files).errors.contains("${a.word}"));
    const auto inline_entry = plain + "listener.name.a.plain.sasl.jaas.config=" + entry;
    for (const auto& each : {secured(inline_entry), secured(plain + "weir.users.a=x${word}"),
                             secured("weir.http.users.a=${v:word}"),
                             secured(plain, {{"KAFKA_CLIENT_PASSWORDS", "${word}"}})}) {
        EXPECT_TRUE(each.errors.contains("was not resolved")) << each.errors;
        EXPECT_FALSE(each.errors.contains("word}"));
    }
    for (const auto* each : {"${a/b}", "${ a }", "${A?unset}", "${a[0].b}", "${{ a.B }}"}) {
        EXPECT_TRUE(secured(fmt::format("{}weir.users.a={}", plain, each))
                        .errors.contains("was not resolved"));
        const text_map with = {
            {"j", fmt::format(R"(KafkaServer {{ {} user_a="x{}"; }};)", plain_module, each)}};
        EXPECT_TRUE(
            secured(plain, {{"KAFKA_OPTS", options}}, with).errors.contains("not resolved"));
    }
    EXPECT_EQ(secured(plain + "weir.users.a=k${7#}x").errors, "");
}

TEST(external_settings, revocation_checks_are_rejected) {
    const secured made("listeners=SSL://:1\nssl.keystore.location=k",
                       {{"KAFKA_OPTS", "-Dcom.sun.net.ssl.checkRevocation=true"}});
    EXPECT_TRUE(made.errors.contains("revoked certificates"));
}

TEST(security_config, the_short_form_secures_both_listeners_of_a_cluster) {
    const secured made(
        "[broker]\ntls = {cert = 'c', key = 'k'}\nusers = {app = 'a', root = 'r'}\n"
        "super_users = ['CN=x,O=y', 'root']\nvoters = ['1@127.0.0.1:2', '2@127.0.0.1:3']");
    ASSERT_EQ(made.errors, "");
    EXPECT_TRUE(made.warnings.ends_with("User:CN=x,O=y is not in broker.users\n"));
    EXPECT_TRUE(made.config.security->is_super_user("CN=x,O=y"));
    EXPECT_EQ(made.on("CONTROLLER").protocol, security_protocol::sasl_ssl);
    EXPECT_EQ(made.users("SASL_SSL").size(), 2U);
    EXPECT_EQ(made.users("CONTROLLER"), (text_map{{"root", "r"}}));
    EXPECT_EQ(made.config.security->to_controllers.username, "root");
}

TEST(security_config, scram_takes_only_the_nodes_own_login_from_jaas) {
    const secured made(scram_listener + "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256\n" +
                       "listener.name.a.scram-sha-256.sasl.jaas.config=" + scram_module +
                       " username=n password=p user_x=y;");
    EXPECT_EQ(made.users("A"), (text_map{{"n", "p"}}));
}

TEST(external_settings, apaches_image_has_a_jaas_file_and_a_directory_of_secrets) {
    const secured made("listeners=SASL_SSL://:1,SASL_PLAINTEXT://:2\nsasl.enabled.mechanisms=PLAIN",
                       {{"KAFKA_OPTS", "-Xmx1g -Djava.security.auth.login.config=j -Dx"},
                        {"KAFKA_SSL_KEYSTORE_FILENAME", "k"},
                        {"KAFKA_SSL_KEY_CREDENTIALS", "p"}},
                       {{"j", "KafkaServer {" + plain_module + " user_a=b;};\n" +
                                  "sasl_ssl.KafkaServer {" + plain_module + " user_c=d;};"},
                        {"/etc/kafka/secrets/p", "sesame\n"}});
    ASSERT_EQ(made.errors + made.warnings, "");
    EXPECT_EQ(made.users("SASL_PLAINTEXT"), (text_map{{"a", "b"}}));
    EXPECT_EQ(made.users("SASL_SSL"), (text_map{{"c", "d"}}));
    EXPECT_EQ(made.value("ssl.keystore.location"), "/etc/kafka/secrets/k");
    EXPECT_EQ(made.value("ssl.key.password"), "sesame");
}

TEST(external_settings, bitnamis_image_has_users_but_no_default_passwords) {
    const std::string certs = "/opt/bitnami/kafka/config/certs/kafka.";
    text_map variables = {{"KAFKA_CFG_LISTENERS", "SASL_SSL://:1,SSL://:4"},
                          {"KAFKA_CLIENT_USERS", "a,b"},
                          {"KAFKA_CLIENT_PASSWORDS_FILE", "p"},
                          {"KAFKA_INTER_BROKER_USER", "i"},
                          {"KAFKA_INTER_BROKER_PASSWORD", "3"},
                          {"KAFKA_CONTROLLER_PASSWORD", "4"}};
    const text_map files = {
        {"p", "1,2\n"}, {certs + "keystore.jks", ""}, {certs + "truststore.jks", ""}};
    const auto text = two_voters + "listener.security.protocol.map=CONTROLLER:SASL_PLAINTEXT";
    const secured made(text, variables, files);
    ASSERT_EQ(made.errors + made.warnings, "");
    EXPECT_EQ(made.users("SASL_SSL"), (text_map{{"a", "1"}, {"b", "2"}, {"i", "3"}}));
    EXPECT_EQ(made.users("CONTROLLER"), (text_map{{"controller_user", "4"}}));
    EXPECT_TRUE(made.on("SSL").requires_certificate());
    variables.erase("KAFKA_CLIENT_PASSWORDS_FILE");
    EXPECT_TRUE(secured(text, variables, files).errors.contains("no default passwords"));
}

TEST(external_settings, bitnamis_clients_cannot_log_in_on_a_second_controller_listener) {
    const secured made(
        two_voters +
            "controller.listener.names=OLD,NEXT\nsasl.mechanism.controller.protocol=PLAIN\n"
            "listener.security.protocol.map=OLD:PLAINTEXT,NEXT:SASL_PLAINTEXT",
        {{"KAFKA_CFG_LISTENERS", "PLAINTEXT://127.0.0.1:1,OLD://127.0.0.1:2,NEXT://127.0.0.1:4"},
         {"KAFKA_CLIENT_USERS", "a"},
         {"KAFKA_CLIENT_PASSWORDS", "1"},
         {"KAFKA_CONTROLLER_PASSWORD", "4"}});
    ASSERT_EQ(made.errors, "");
    EXPECT_EQ(made.users("NEXT"), (text_map{{"controller_user", "4"}}));
}

TEST(security_config, a_second_controller_listener_knows_the_scram_login_of_the_nodes) {
    const auto text = two_voters +
                      "listeners=PLAINTEXT://127.0.0.1:1,OLD://127.0.0.1:2,NEXT://127.0.0.1:4\n"
                      "listener.security.protocol.map=OLD:PLAINTEXT,NEXT:SASL_PLAINTEXT\n"
                      "sasl.enabled.mechanisms=SCRAM-SHA-256\n"
                      "sasl.mechanism.controller.protocol=SCRAM-SHA-256\n"
                      "listener.name.next.scram-sha-256.sasl.jaas.config=" +
                      scram_module + " username=n password=p;\ncontroller.listener.names=";
    const secured made(text + "OLD,NEXT");
    ASSERT_EQ(made.errors + made.warnings, "");
    EXPECT_EQ(controller_listeners(made.config).size(), 2U);
    EXPECT_EQ(made.config.security->to_controllers.listener, "OLD");
    EXPECT_EQ(made.users("NEXT"), (text_map{{"n", "p"}}));
    EXPECT_TRUE(secured(text + "NEXT,OLD").warnings.contains("list the ports of NEXT"));
}

TEST(external_settings, kafkas_providers_are_resolved) {
    const std::string package = ".class=org.apache.kafka.common.config.provider.";
    const secured made(
        scram_listener + "config.providers=f,d,e\nweir.users.a=${f:p:k}${d:q:r}${e:V}" +
            "\nconfig.providers.f" + package + "FileConfigProvider\nconfig.providers.d" + package +
            "DirectoryConfigProvider\nconfig.providers.e" + package + "EnvVarConfigProvider",
        {{"V", "3"}}, {{"p", "k=1"}, {"q/r", "2"}});
    ASSERT_EQ(made.errors + made.warnings, "");
    EXPECT_EQ(made.users("A"), (text_map{{"a", "123"}}));
}

}  // namespace
}  // namespace weir::config
