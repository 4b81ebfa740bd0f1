// Goal: inet and cidr behave as in Postgres, also beside untyped values. Method: tables of
// expressions with the results of Postgres 15.
#include "tests/unit/transforms/sql/expected_results.hpp"

namespace weir::transforms::sql {
namespace {

TEST(inet, reads_and_prints_as_postgres) {
    expect_results(R"~(
        ARRAY['10.1.2.3', '10.1/16', '::FFFF:a01:203', '1:0:0:2:0:0:0:3/64']::inet[]
          | => ["10.1.2.3","10.1.0.0/16","::ffff:10.1.2.3","1:0:0:2::3/64"]
        ARRAY['10', '192.168.1', '224', '0x0a01', '::1']::cidr[]
          | => ["10.0.0.0/8","192.168.1.0/24","224.0.0.0/4","10.1.0.0/16","::1/128"]
        '10.1.2.3'::inet::text || ' ' || concat('10.1.2.3'::inet) => "10.1.2.3/32 10.1.2.3"
        '{10.1.2.3}'::inet[]::text => "{10.1.2.3}"
        '10.1.2'::inet => ! invalid input syntax for type inet
        '1::2::3'::inet => ! invalid input syntax for type inet
        '10.1.2.3/8'::cidr => ! invalid cidr value
        '10.1.2.3/8'::inet::cidr => "10.0.0.0/8"
        ARRAY[host('10.1.2.3/8'), abbrev(cidr '10.1/16'), abbrev(cidr '2001:db8::/32'), text('::1')]
          | => ["10.1.2.3","10.1/16","2001:db8/32","::1"]
        ARRAY[network('10.1.2.3/9'), broadcast('10.1.2.3/9'), netmask('::1/9'), hostmask('10.1/16')]
          | => ["10.0.0.0/9","10.127.255.255/9","ff80::","0.0.255.255"]
        ARRAY[family('::1'), masklen(set_masklen(inet '10.1/16', -1))] => [6,32]
        set_masklen(cidr '10.1/16', 8) => "10.0.0.0/8"
        set_masklen(inet '10.1/16', 33) => ! invalid mask length: 33
    )~");
}

TEST(inet, compares_networks_first) {
    expect_results(R"~(
        ARRAY[inet '9.0.0.0' < '10.0.0.0', inet '10.9.9.9/8' < '10.0.0.0/9', inet '255.0.0.0' <
          | '::'] => [true,true,true]
        greatest(inet '9.0.0.1', inet '10.0.0.1', cidr '10/8') => "10.0.0.1"
        ARRAY[inet '10/8' << '10/8', inet '10/8' <<= '10/8', cidr '10' >> '10.1.1.1', inet '10/8'
          | >>= '0/0'] => [false,true,true,false]
        ARRAY[inet '10/8' && '10.1/16', inet '0/0' && '::/0'] => [true,false]
    )~");
    json_columns columns(R"({"ip": "10.1.2.3", "flags": 1, "tags": ["a"]})");
    for (const auto* each :
         {"ip << '10.0.0.0/8'", "'10/8' >> ip", "ip <<= '10.1.2.3'", "ip && '10/8'",
          "ip << ANY ('{::/0,10/8}')", "ip::inet << '10/8'", "ip > inet '9.0.0.0'",
          "abbrev(ip) = host(ip)", "flags << '2' = 4", "tags && '{a}'", "tags && tags"})
        EXPECT_EQ(columns.evaluate(each), "true") << each;
}

}  // namespace
}  // namespace weir::transforms::sql
