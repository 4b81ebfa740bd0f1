// Goal: the registry's rules, and a state that survives compaction and other registries' records.
// Method: requests against a state and a list of records. After each change, the compacted list
// must give the same state.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/json/value.hpp"
#include "base/prng.hpp"
#include "connect/registry/core/requests.hpp"

namespace weir::connect::registry::core {
namespace {

std::string body_of(std::string_view schema, std::string_view more = "") {
    return fmt::format(R"({{"schema":{}{}}})", base::json::quoted(schema), more);
}

std::string contents_of(const state& registry) {
    auto out = list_schemas(registry, {.deleted = true})->body;
    for (const auto* subject : {"", "a", "b"})
        for (const auto which : {setting::level, setting::mode})
            out.append(registry.stored(which, subject)).append(",");
    return out + std::to_string(registry.highest_id());
}

class registry_core : public testing::Test {
  protected:
    bool feed(const record& change) {
        std::erase_if(compacted, [&](const record& each) { return each.key == change.key; });
        if (change.value) compacted.push_back(change);
        return registry.apply(change.key, change.value).has_value();
    }

    // Version 1, with the member order of early Karapace releases in its key.
    bool feed_foreign(std::string_view subject, std::string value) {
        return feed(
            {fmt::format(R"({{"subject":"{}","version":1,"magic":1,"keytype":"SCHEMA"}})", subject),
             std::move(value)});
    }

    // Returns "!CODE", "#ID" or the body.
    std::string ask(handler* handle, const request& call) {
        const auto response = handle(registry, call);
        last = response ? response->body : response.error().message;
        if (!response) return fmt::format("!{}", static_cast<int>(response.error().code));
        for (const auto& each : response->records)
            EXPECT_TRUE(feed(each));
        state restarted;
        for (const auto& each : compacted)
            (void)restarted.apply(each.key, each.value);
        EXPECT_EQ(contents_of(restarted), contents_of(registry));
        return response->id != 0 ? fmt::format("#{}", response->id) : last;
    }

    std::string add(std::string_view subject, std::string_view schema, std::string_view more = "") {
        return ask(register_schema, {.subject = subject, .body = body_of(schema, more)});
    }

    std::string use_level(std::string_view subject, std::string_view level) {
        const auto body = fmt::format(R"({{"compatibility":"{}"}})", level);
        return ask(set_level, {.subject = subject, .body = body});
    }

    state registry;
    std::vector<record> compacted;
    std::string last;  // the last body or error message
};

constexpr std::string_view an_int = R"("int")";
constexpr std::string_view a_long = R"("long")";
constexpr std::string_view a_string = R"("string")";

TEST_F(registry_core, equal_schemas_share_an_id_and_records_have_confluents_form) {
    EXPECT_EQ(add("a", R"({ "type": "int" })"), "#1");
    EXPECT_EQ(add("a", an_int), "#1");
    ASSERT_EQ(compacted.size(), 1U);
    EXPECT_EQ(compacted[0].key, R"({"keytype":"SCHEMA","subject":"a","version":1,"magic":1})");
    EXPECT_EQ(compacted[0].value.value_or(""),
              R"({"subject":"a","version":1,"id":1,"guid":"ef524ea1-b91e-7317-3d93-8ade36c1db32",)"
              R"("schema":"\"int\"","deleted":false})");
    EXPECT_EQ(registry.id_of_guid("ef524ea1-b91e-7317-3d93-8ade36c1db32"), 1);
    EXPECT_EQ(add("b/é", an_int), "#1");
    EXPECT_EQ(add("a", a_long), "#2");
    EXPECT_EQ(add("a", an_int), "#1");
    EXPECT_EQ(ask(list_schema_subjects, {.id = "1"}), R"(["a","b/é"])");
    EXPECT_EQ(ask(list_schema_versions, {.id = "2"}), R"([{"subject":"a","version":2}])");
    EXPECT_EQ(ask(list_subjects, {.offset = 1}), R"(["b/é"])");
    EXPECT_EQ(ask(list_versions, {.subject = "a", .limit = 1}), "[1]");
    EXPECT_EQ(ask(get_version_text, {.subject = "a", .version = "latest"}), a_long);
}

TEST_F(registry_core, bad_requests_have_confluents_codes) {
    add("a", an_int);
    EXPECT_EQ(ask(get_version, {.subject = "x", .version = "1"}), "!40401");
    EXPECT_EQ(ask(get_version, {.subject = "a", .version = "2"}), "!40402");
    EXPECT_EQ(ask(get_version, {.subject = "a", .version = "0"}), "!42202");
    EXPECT_EQ(ask(get_schema, {.id = "99999999999"}), "!40403");
    EXPECT_EQ(ask(look_up_schema, {.subject = "a", .body = body_of(a_long)}), "!40403");
    EXPECT_EQ(ask(get_level, {.subject = "a"}), "!40408");
    EXPECT_EQ(ask(get_mode, {.subject = "a"}), "!40409");
    EXPECT_EQ(use_level("a", "NONE_TRANSITIVE"), "!42203");
    EXPECT_EQ(ask(set_level, {.body = R"({"compatibility":"NONE","normalize":true})"}), "!42203");
    EXPECT_EQ(ask(set_mode, {.body = "{}"}), "!42204");
    EXPECT_EQ(ask(register_schema, {.subject = "a", .body = "{"}), "!400");
    for (const auto* more : {R"(,"schemaType":"PROTOBUF")", R"(,"ruleSet":{"domainRules":[]})",
                             R"(,"references":[{}])", R"(,"version":7)"})
        EXPECT_EQ(add("b", an_int, more), "!42201") << more;
    for (const auto* subject : {"", "a\n", "\xff", ":.context:a"})
        EXPECT_EQ(add(subject, an_int), "!42208");
    EXPECT_EQ(add("b", R"({"type":"int","p":")" + std::string(1'000'000, 'x') + "\"}"), "!42209");
    EXPECT_FALSE(request().set_parameter("permanent", "yes"));
    EXPECT_FALSE(request().set_parameter("subject", ":.context:a"));
    EXPECT_TRUE(request().set_parameter("subject", ":.:a"));
}

TEST_F(registry_core, the_level_chooses_the_direction_and_the_versions) {
    use_level("", "none");
    add("a", a_string);
    add("a", a_long);
    // The verdicts on int, double, long or string, and long with a property.
    const std::pair<const char*, const char*> rows[] = {{"NONE", "yyyy"},
                                                        {"BACKWARD", "nyyy"},
                                                        {"FORWARD", "ynny"},
                                                        {"FULL", "nnny"},
                                                        {"BACKWARD_TRANSITIVE", "nnyn"},
                                                        {"FORWARD_TRANSITIVE", "nnnn"},
                                                        {"FULL_TRANSITIVE", "nnnn"}};
    for (const auto& [level, expected] : rows) {
        use_level("a", level);
        std::string verdicts;
        for (const auto* schema :
             {R"("int")", R"("double")", R"(["long","string"])", R"({"type":"long","p":1})"}) {
            ask(check_compatibility, {.subject = "a", .body = body_of(schema)});
            verdicts += last == R"({"is_compatible":true})" ? 'y' : 'n';
        }
        EXPECT_EQ(verdicts, expected) << level;
    }
    EXPECT_EQ(add("a", an_int), "!409");
    EXPECT_TRUE(last.ends_with("at /: int in the new schema cannot read long in version 2"));
    EXPECT_EQ(ask(delete_level, {.subject = "a"}), R"({"compatibilityLevel":"FULL_TRANSITIVE"})");
    EXPECT_EQ(add("a", an_int), "#3");
}

TEST_F(registry_core, a_second_json_schema_needs_the_level_none) {
    constexpr std::string_view type = R"(,"schemaType":"JSON")";
    EXPECT_EQ(add("a", R"({"type": "object"})", type), "#1");
    EXPECT_EQ(add("a", "{}", type), "!409");
    EXPECT_TRUE(last.contains("NONE"));
    use_level("a", "NONE");
    EXPECT_EQ(add("a", "{}", type), "#2");
}

TEST_F(registry_core, deleting_has_two_steps_and_frees_no_id) {
    add("a", an_int);
    add("a", a_long);
    EXPECT_EQ(ask(delete_version, {.subject = "a", .version = "2", .permanent = true}), "!40407");
    EXPECT_EQ(ask(delete_version, {.subject = "a", .version = "latest"}), "2");
    EXPECT_EQ(ask(delete_version, {.subject = "a", .version = "2"}), "!40406");
    EXPECT_EQ(ask(get_schema_text, {.id = "2"}), a_long);
    EXPECT_EQ(add("a", a_long), "#2");
    EXPECT_EQ(ask(delete_subject, {.subject = "a", .permanent = true}), "!40405");
    EXPECT_EQ(ask(delete_subject, {.subject = "a"}), "[1,3]");
    EXPECT_EQ(ask(delete_subject, {.subject = "a"}), "!40404");
    EXPECT_EQ(ask(list_subjects, {}), "[]");
    EXPECT_EQ(ask(delete_subject, {.subject = "a", .permanent = true}), "[1,3]");
    EXPECT_EQ(ask(get_schema, {.id = "2"}), "!40403");
    EXPECT_EQ(add("a", a_string), "#3");
    EXPECT_EQ(ask(list_versions, {.subject = "a"}), "[1]");
}

TEST_F(registry_core, references_resolve_and_protect_their_target) {
    const std::string fixed = R"({"type":"fixed","name":"F","size":1})";
    const auto* refers = R"(,"references":[{"name":"F","subject":"a","version":-1}])";
    EXPECT_EQ(add("b", R"(["F"])", refers), "!42201");
    add("a", fixed);
    EXPECT_EQ(add("b", R"(["F"])", refers), "#2");
    EXPECT_EQ(add("b", "[" + fixed + "]"), "#2");
    EXPECT_EQ(ask(list_referrers, {.subject = "a", .version = "1"}), "[2]");
    EXPECT_EQ(ask(delete_subject, {.subject = "a"}), "!42206");
    ask(delete_subject, {.subject = "b"});
    EXPECT_EQ(ask(delete_subject, {.subject = "a"}), "[1]");
    EXPECT_EQ(ask(delete_subject, {.subject = "a", .permanent = true}), "!42206");
}

TEST_F(registry_core, modes_forbid_changes_or_import_ids) {
    add("a", an_int);
    EXPECT_EQ(add("a", a_long, R"(,"id":9)"), "!42205");
    ask(set_mode, {.body = R"({"mode":"READONLY"})"});
    EXPECT_EQ(add("a", an_int), "#1");
    EXPECT_EQ(add("a", a_long), "!42205");
    EXPECT_EQ(use_level("a", "NONE"), "!42205");
    EXPECT_EQ(ask(delete_subject, {.subject = "a"}), "!42205");
    EXPECT_EQ(ask(set_mode, {.body = R"({"mode":"IMPORT"})"}), "!42205");
    ask(set_mode, {.body = R"({"mode":"IMPORT"})", .force = true});
    EXPECT_EQ(add("a", a_string), "!42205");
    EXPECT_EQ(add("a", a_string, R"(,"id":1)"), "!42205");
    EXPECT_EQ(add("a", a_string, R"(,"id":9,"version":1)"), "!42207");
    EXPECT_EQ(add("a", a_string, R"(,"id":2147483646,"version":2147483647)"), "#2147483646");
    ask(delete_mode, {});
    EXPECT_EQ(add("a", R"("bytes")"), "!42205");
    EXPECT_EQ(add("b", a_long), "#2147483647");
    EXPECT_EQ(add("b", R"("double")"), "!42205");
}

TEST_F(registry_core, other_spellings_keep_their_id_and_stay_deleted) {
    feed_foreign("a", body_of(R"({"a": 1, "type": "int", "z": 2})", R"(,"id":7)"));
    feed({R"({"keytype":"CONFIG","subject":null,"magic":0})", R"({"compatibilityLevel":"FULL"})"});
    EXPECT_EQ(add("a", R"({"type":"int","z":2,"a":1})"), "#7");
    EXPECT_EQ(ask(delete_level, {}), R"({"compatibilityLevel":"FULL"})");
    EXPECT_EQ(ask(delete_version, {.subject = "a", .version = "1"}), "1");
    EXPECT_EQ(ask(delete_version, {.subject = "a", .version = "1", .permanent = true}), "1");
    EXPECT_EQ(compacted.size(), 1U);
}

TEST_F(registry_core, stored_schemas_are_served_even_if_weir_would_reject_them) {
    const auto* invalid = R"({"type":"fixed","name":"a-b","size":1})";
    feed_foreign("a", body_of(invalid, R"(,"id":1,"ruleSet":{"domainRules":[]})"));
    feed_foreign("b", body_of("message M {}", R"(,"id":2,"schemaType":"PROTOBUF")"));
    feed_foreign("c", body_of("{", R"(,"id":3,"deleted":true)"));
    EXPECT_EQ(add("a", invalid), "#1");
    EXPECT_TRUE(last.contains("domainRules"));
    EXPECT_EQ(add("d", invalid), "!42201");
    EXPECT_EQ(ask(get_schema_text, {.id = "2"}), "message M {}");
    EXPECT_EQ(add("b", an_int), "!409");
    feed({R"({"keytype":"CLEAR_SUBJECT","subject":"c","magic":0})", R"({"subject":"c"})"});
    EXPECT_EQ(ask(list_subjects, {.deleted = true}), R"(["a","b"])");
}

TEST_F(registry_core, rules_and_settings_of_another_registry_stay_with_their_subject) {
    feed_foreign("a", body_of(an_int, R"(,"id":1,"ruleSet":{"domainRules":[{"name":"r"}]})"));
    EXPECT_EQ(add("b", an_int), "#2");
    EXPECT_FALSE(last.contains("domainRules"));
    feed({R"({"keytype":"CONFIG","subject":"a","magic":0})", R"({"defaultRuleSet":{"x":1}})"});
    use_level("a", "FULL");
    EXPECT_EQ(registry.configuration("a"),
              R"({"defaultRuleSet":{"x":1},"compatibilityLevel":"FULL"})");
}

TEST_F(registry_core, a_subject_with_an_invalid_default_can_evolve) {
    const std::string begin =
        R"({"type":"record","name":"R","fields":[{"name":"s","type":"string","default":null})";
    const auto next = begin + R"(,{"name":"n","type":"int","default":1}]})";
    feed_foreign("a", body_of(begin + "]}", R"(,"id":1)"));
    EXPECT_EQ(add("b", next), "!42201");
    EXPECT_EQ(add("a", next), "#2");
}

TEST_F(registry_core, bad_records_are_reported_and_change_no_id) {
    add("a", an_int);
    EXPECT_FALSE(feed({"junk", "junk"}));
    EXPECT_TRUE(feed({R"({"keytype":"ASSOC"})", "junk"}));
    EXPECT_FALSE(feed_foreign("b", body_of(a_long, R"(,"id":1)")));
    EXPECT_FALSE(feed_foreign(":.context:a", body_of(a_long, R"(,"id":2)")));
    EXPECT_FALSE(feed_foreign("c", R"({"id":5})"));
    EXPECT_EQ(ask(delete_version, {.subject = "a", .version = "1"}), "1");
    EXPECT_EQ(ask(get_schema_text, {.id = "1"}), an_int);
    EXPECT_EQ(add("b", a_long), "#6");
}

TEST_F(registry_core, an_id_has_one_meaning_in_random_histories) {
    base::prng random(1);
    std::map<std::string, std::string> meanings;
    for (int step = 0; step < 1500 && !HasFailure(); ++step) {
        const auto* subject = random.below(2) == 0 ? "a" : "b";
        const auto number = std::to_string(1 + random.below(5));
        const request call{
            .subject = subject, .version = number, .permanent = random.below(2) == 0};
        const auto action = random.below(6);
        if (action == 0) use_level(subject, "FULL");
        if (action == 1 || action == 2) ask(delete_subject, call);
        if (action == 3) ask(delete_version, call);
        if (action < 4) continue;
        const auto id = add(subject, R"({"type":"int","p":)" + number + "}");
        EXPECT_EQ(meanings.emplace(id, number).first->second, number);
    }
    EXPECT_GT(meanings.size(), 50U);
}

}  // namespace
}  // namespace weir::connect::registry::core
