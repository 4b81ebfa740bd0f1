// Goal: operators continue with the entries of release 96351ac, without a rebuild.
// Method: the store that this release left after the first records of each test, as keys and values
// in turn.
#include <ranges>

#include "base/text/ascii.hpp"
#include "tests/unit/transforms/views/view_rig.hpp"
#include "transforms/views/state/value_codec.hpp"

namespace weir::transforms::views {
namespace {

void restart_with(view_rig& view, const data::stream_definition& definition, std::string hex) {
    std::erase_if(hex, [](char each) { return each == ' ' || each == '\n'; });
    std::vector<std::string> parts;
    for (const auto each : std::views::split(hex, ','))
        parts.push_back(base::from_hex(std::string_view(each.begin(), each.end())).value());
    for (std::size_t index = 0; index < parts.size(); index += 2)
        view.committed.put(parts[index], parts[index + 1]);
    view.restart(definition);
}

TEST(operator_state, a_count_of_expired_events_continues_under_another_name) {
    const data::stream_definition definition{
        .sql = "SELECT t.id, t.name, count(*) AS n FROM e JOIN t ON t.id = e.u GROUP BY t.id"};
    view_rig view(definition);
    view.add("t", "{'id':1}", "{'name':'ann'}");
    view.add("e", "", "{'u':1}");
    view.first_offset = 1;
    restart_with(view, definition, R"(
        000064,02af01332c6f7574332c352c2c322c312c74322c69642c2c2c2c2c2c2c352c2c322c312c74342c6e616
        d652c2c2c2c2c2c2c362c2c312c352c636f756e742c2c2c2c2c36342c312c6e322c312c652c2c2c2c2c2c2c2c2
        c2c312c742c2c2c2c2c2c2c2c312c372c312c3d2c322c352c2c322c312c74322c69642c2c2c2c2c2c352c2c322
        c312c65312c752c2c2c2c2c2c2c2c2c2c2c2c312c352c2c322c312c74322c69642c2c2c2c2c2c2c2c2c2c2c2c2
        c2ccf036520323b7420313b28313320302066616c73652066616c73656f757420696428313220302066616c736
        52066616c7365205f6b65793a74657874205f76616c75653a74657874205f74696d657374616d703a626967696
        e74283920302066616c73652066616c73652069643a76616c7565206f662061204a534f4e207265636f7264206
        e616d653a76616c7565206f662061204a534f4e207265636f7264206e3a626967696e742838203120747275652
        066616c73652069643a76616c7565206f662061204a534f4e207265636f7264206e616d653a76616c7565206f6
        62061204a534f4e207265636f72642833203020747275652066616c7365203a6a736f6e6228302030207472756
        52066616c736520753a76616c7565206f662061204a534f4e207265636f72642929283320302066616c7365206
        6616c73652069643a76616c7565206f662061204a534f4e207265636f7264206e616d653a76616c7565206f662
        061204a534f4e207265636f7264203a6a736f6e62283020302066616c73652066616c73652069643a76616c756
        5206f662061204a534f4e207265636f7264206e616d653a76616c7565206f662061204a534f4e207265636f726
        4292929292929752c69642c6e616d652c0202036f7574804000040165017480040202040000020004020175000
        201300000000000020201757e0000000002017500028204000202020000000202046e616d65020269640209323
        730303930343935000000000002040269647e00000000046e616d657e0000000004026964046e616d650002,00
        0070,ffffffffffffffffff01ffffffffffffffffff01000401650000020000020001ffffffffffffffffff010
        1740000020000020001ffffffffffffffffff01,01016a07810103696400040481010b00,000b311a616e6e,10
        00747b226964223a317d,1b7b226964223a312c226e616d65223a22616e6e222c226e223a317d01000000,2000
        040481010b001a616e6e,02060b311a616e6e02,2001040481010b00010b311a616e6e,120200)");
    view.add("t", "{'id':1}", "{'name':'anna'}");
    EXPECT_THAT(view.put("e", "", "{'u':1}"), ElementsAre("{'id':1} {'id':1,'name':'anna','n':2}"));
    EXPECT_EQ(view.rebuilds, 0);
}

const data::stream_definition quotients{
    .sql = "SELECT u.id, per FROM (SELECT id, 6 / y::int AS per FROM t) u JOIN tc USING (id)"};

void restart_with_an_error(view_rig& view, bool is_tolerant) {
    auto definition = quotients;
    definition.is_tolerant = is_tolerant;
    view.add("t", "{'id':1}", "{'y':0}");
    view.add("tc", "{'id':1}", "{}");
    restart_with(view, definition, R"(
        000064,02c101332c6f7574322c352c2c322c312c75322c69642c2c2c2c2c2c2c352c2c312c332c7065722c2c2
        c2c2c2c2c322c2c312c752c2c2c312c2c322c352c2c312c322c69642c2c2c2c2c2c2c372c312c2f2c322c322c3
        12c362c2c2c2c2c2c2c32342c2c2c312c352c2c312c312c792c2c2c2c2c2c312c342c696e74342c2c2c2c2c2c2
        c2c2c332c706572312c312c742c2c2c2c2c2c2c2c2c2c2c2c2c2c2c2c2c2c2c2c2c2c2c2c322c74632c2c2c2c2
        c2c2c312c322c69642c2c2c2c2c2c2c2c2c2c2cbf037420313b746320313b28313320302066616c73652066616
        c73656f7574206964283920302066616c73652066616c7365205f6b65793a74657874203a74657874203a62696
        7696e7428313220302066616c73652066616c7365205f6b65793a74657874205f76616c75653a74657874205f7
        4696d657374616d703a626967696e74283820302066616c73652066616c73652069643a76616c7565206f66206
        1204a534f4e207265636f7264207065723a696e7465676572283320302066616c73652066616c73652069643a7
        6616c7565206f662061204a534f4e207265636f7264207065723a696e7465676572203a6a736f6e62283320302
        066616c73652066616c73652069643a76616c7565206f662061204a534f4e207265636f7264207065723a696e7
        465676572283020302066616c73652066616c73652069643a76616c7565206f662061204a534f4e207265636f7
        26420793a76616c7565206f662061204a534f4e207265636f7264292929283320302066616c73652066616c736
        5203a6a736f6e62283020302066616c73652066616c73652069643a76616c7565206f662061204a534f4e20726
        5636f726429292929292969642c792c69642c0202036f757480400004017402746380040002020200000002020
        179020269640209323730303930343935000000000002040269647e0000000001797e000000000402696401790
        0028204000202020000000400020269640209323730303930343935000000000002020269647e0000000002026
        9640002,000070,ffffffffffffffffff01ffffffffffffffffff01000401740000020000020001fffffffffff
        fffffff010274630000020000020001ffffffffffffffffff01,000163ffffffffffffffff106469766973696f
        6e206279207a65726f0174087b226964223a317d,160248,01006a07810103696400040481010b00,000b310b3
        0,01016a07810103696400040481010b00,000b31,2001040481010b0001,120200)");
}

TEST(operator_state, a_view_that_a_stored_error_blocks_is_built_again) {
    view_rig view(quotients);
    restart_with_an_error(view, false);
    EXPECT_THAT(view.step(), ElementsAre(HasSubstr("blocked")));
    view.restart(quotients);
    EXPECT_THAT(view.put("tc", "{'id':1}", ""), IsEmpty());
}

TEST(operator_state, tolerated_errors_are_deferred_once_the_stored_ones_are_gone) {
    view_rig view(quotients);
    restart_with_an_error(view, true);
    EXPECT_THAT(view.put("t", "{'id':2}", "{'y':0}"), ElementsAre(HasSubstr("error {'id':2}")));
    EXPECT_THAT(view.put("t", "{'id':1}", "{'y':3}"), ElementsAre("{'id':1} {'id':1,'per':2}"));
    EXPECT_THAT(view.put("t", "{'id':2}", ""), IsEmpty());
    EXPECT_THAT(view.put("t", "{'id':2}", "{'y':0}"), IsEmpty());
    EXPECT_EQ(view.rebuilds, 0);
}

const data::stream_definition spelled_groups{
    .sql = "SELECT x, sum(DISTINCT x) AS s FROM t GROUP BY x"};

void restart_with_two_spellings(view_rig& view) {
    view.add("t", "{'id':1}", "{'x':1.0}");
    view.add("t", "{'id':2}", "{'x':1.00}");
    restart_with(view, spelled_groups, R"(
        000064,0261332c6f7574322c352c2c312c312c782c2c2c2c2c2c2c362c2c312c332c73756d312c352c2c312c3
        12c782c2c2c2c2c2c2c2c2c2c33322c312c73312c312c742c2c2c2c2c2c2c2c2c2c312c352c2c312c312c782c2
        c2c2c2c2c2c2c2c2c2c2c2c2c85027420313b28313320302066616c73652066616c73656f75742078283132203
        02066616c73652066616c7365205f6b65793a74657874205f76616c75653a74657874205f74696d657374616d7
        03a626967696e74283920302066616c73652066616c736520783a76616c7565206f662061204a534f4e2072656
        36f726420733a6e756d65726963283320302066616c73652066616c736520783a76616c7565206f662061204a5
        34f4e207265636f7264203a6e756d65726963283020302066616c73652066616c736520783a76616c7565206f6
        62061204a534f4e207265636f72642069643a76616c7565206f662061204a534f4e207265636f7264292929292
        9782c69642c0202036f75748040000201748004000202020000000402017802026964020932373030393034393
        50000000000020401787e000000000269647e000000000401780269640002,000070,ffffffffffffffffff01f
        fffffffffffffffff01000201740000040000040001ffffffffffffffffff01,01006a07810103696400040481
        010b00,001b312e300b31,01006a07810103696400040481011500,0023312e30300b32,1000747b2278223a31
        7d,117b2278223a312e302c2273223a312e307d01000000,2000040481010b00,04041b312e30020202021400,
        2000040481010b00000481010b00,040e14)");
}

TEST(operator_state, a_group_may_lose_a_spelling_that_it_has_not_counted) {
    view_rig view(spelled_groups);
    restart_with_two_spellings(view);
    EXPECT_THAT(view.put("t", "{'id':2}", "{'x':1.000}"), IsEmpty());
    EXPECT_THAT(view.put("t", "{'id':1}", ""), ElementsAre("{'x':1} {'x':1.000,'s':1.000}"));
    EXPECT_THAT(view.put("t", "{'id':2}", ""), ElementsAre("{'x':1} -"));
    EXPECT_EQ(view.rebuilds, 1);
}

TEST(operator_state, a_group_does_not_keep_a_deleted_spelling) {
    view_rig view(spelled_groups);
    restart_with_two_spellings(view);
    EXPECT_THAT(view.step(), IsEmpty());
    view.restart(spelled_groups);
    EXPECT_THAT(view.put("t", "{'id':1}", ""), ElementsAre("{'x':1} {'x':1.00,'s':1.00}"));
    EXPECT_EQ(view.rebuilds, 1);
}

TEST(operator_state, a_limit_over_the_elements_of_expired_events_continues) {
    const data::stream_definition definition{
        .sql = "SELECT id, unnest(tags) AS _key FROM e ORDER BY id LIMIT 2"};
    view_rig view(definition);
    view.add("e", "", "{'id':1,'tags':['a']}");
    view.first_offset = 1;
    restart_with(view, definition, R"(
        000064,0278332c6f7574322c352c2c312c322c69642c2c2c2c2c2c2c362c2c312c362c756e6e657374312c352
        c2c312c342c746167732c2c2c2c2c2c2c2c2c2c2c342c5f6b6579312c312c652c2c2c2c2c2c2c2c2c2c2c312c3
        52c2c312c322c69642c2c2c2c2c2c2c2c2c2c2c312c322c312c322c2c2c2c2c2c2c2c2cb3036520323b2831332
        0302066616c73652066616c73656f7574283920302066616c73652066616c7365205f6b65793a74657874203a7
        4657874203a626967696e7428313220302066616c73652066616c7365205f6b65793a74657874205f76616c756
        53a74657874205f74696d657374616d703a626967696e7428313020302066616c73652066616c736520756e6e6
        573743a76616c7565206f662061204a534f4e207265636f72642069643a76616c7565206f662061204a534f4e2
        07265636f72642834203020747275652066616c736520756e6e6573743a76616c7565206f662061204a534f4e2
        07265636f72642069643a76616c7565206f662061204a534f4e207265636f7264205f706172746974696f6e3a6
        96e7465676572205f6f66667365743a626967696e742830203020747275652066616c736520746167733a76616
        c7565206f662061204a534f4e207265636f72642069643a76616c7565206f662061204a534f4e207265636f726
        4205f706172746974696f6e3a696e7465676572205f6f66667365743a626967696e74292929292929746167732
        c69642c5f706172746974696f6e2c5f6f66667365742c0202036f7574804000020165800402020400000200020
        40269640474616773000201300000000000020804746167737e000000000269647e000000000a5f70617274697
        4696f6ed20100000000075f6f6666736574d801000000000804746167730269640a5f706172746974696f6e075
        f6f66667365740002,000070,ffffffffffffffffff01ffffffffffffffffff01000201650000020000020001f
        fffffffffffffffff01,10007461,087b226964223a317d01000000,2000016100,020202610202,2000016100
        00097b226964223a317d,0c0200,20000161000203,0c0200,2001040481010b0080800a610b31,140204)");
    EXPECT_THAT(view.put("e", "", "{'id':2,'tags':['c','b']}"), ElementsAre("c {'id':2}"));
    EXPECT_EQ(view.rebuilds, 0);
}

// The version and the parse trees, with which a description begins.
std::string_view sql_part(data::memory_store& of) {
    const auto description = *of.get(data::summary_keys[0]);
    bool is_damaged = false;
    value_reader from(description, is_damaged);
    (void)from.number();
    (void)from.bytes();
    return description.substr(0, description.size() - from.rest().size());
}

// That release planned a function in the select list like one in FROM.
TEST(operator_state, distinct_on_over_expired_events_continues_while_each_has_one_element) {
    const data::stream_definition selected{
        .sql = "SELECT DISTINCT ON (id) id, unnest(tags) AS tag FROM e ORDER BY id, _offset DESC"};
    view_rig view({.sql = "SELECT DISTINCT ON (id) id, unnest AS tag FROM e, unnest(tags) "
                          "ORDER BY id, _offset DESC"});
    view.put("e", "", "{'id':1,'tags':['a']}");
    view_rig other(selected);
    other.put("e", "", "{'id':1,'tags':['a']}");
    std::string description(*view.committed.get(data::summary_keys[0]));
    description.replace(0, sql_part(view.committed).size(), sql_part(other.committed));
    view.committed.put(data::summary_keys[0], description);
    view.first_offset = 1;
    view.rebuilds = 0;
    view.restart(selected);
    EXPECT_THAT(view.put("e", "", "{'id':1,'tags':['b']}"),
                ElementsAre("{'id':1} {'id':1,'tag':'b'}"));
    EXPECT_EQ(view.rebuilds, 0);
    EXPECT_THAT(view.put("e", "", "{'id':1,'tags':['c','d']}"),
                ElementsAre(HasSubstr("weir reset")));
    view.committed.put(data::reset_key, "");
    view.restart(selected);
    EXPECT_THAT(view.step(), ElementsAre("{'id':1} -", HasSubstr("'c'"), HasSubstr("'d'")));
}

// That release has stored results with JSON's null as NULL, and has a layout without this word.
void restart_without_json_nulls(view_rig& view, const data::stream_definition& definition) {
    const std::string description(*view.committed.get(data::summary_keys[0]));
    std::string former(sql_part(view.committed));
    bool is_damaged = false;
    value_reader rest(std::string_view(description).substr(former.size()), is_damaged);
    std::string layout(rest.bytes());
    const std::string_view word = "json null;";
    append_bytes(layout.erase(layout.find(word), word.size()), former);
    view.committed.put(data::summary_keys[0], former.append(rest.rest()));
    view.rebuilds = 0;
    view.restart(definition);
}

TEST(operator_state, results_with_a_computed_key_mark_json_null_only_after_a_rebuild) {
    const data::stream_definition definition{
        .sql =
            "SELECT left(k, 1) AS _key, count(*) AS n, "
            "CASE WHEN count(*) > 1 THEN 'null'::jsonb END AS j FROM e GROUP BY k"};
    for (const bool has_expired : {false, true}) {
        view_rig view(definition);
        view.put("e", "", "{'k':'a'}");
        view.first_offset = has_expired ? 1 : 0;
        restart_without_json_nulls(view, definition);
        const std::string null = has_expired ? "null" : "null ";
        EXPECT_THAT(view.put("e", "", "{'k':'a'}"), ElementsAre("a {'n':2,'j':" + null + "}"));
        EXPECT_THAT(view.put("e", "", "{'k':'a'}"), ElementsAre("a {'n':3,'j':" + null + "}"));
        EXPECT_EQ(view.rebuilds, has_expired ? 0 : 1);
    }
}

}  // namespace
}  // namespace weir::transforms::views
