"""Goal: the source notices a member of Group Replication that gets no changes, and waits for one
that lags. Method: stop, kill and hold up the two members of a real group."""
import re

from mysql_pipeline import ITEMS, main, only_on
from mysql_server import execute
from node import wait_for
from sync_pair import scenario

MULTI_PRIMARY = {"single_primary_mode": "OFF", "enforce_update_everywhere_checks": "ON"}


def create_group(shop, **more):
    primary, member = (shop.add_server("--report-host=127.0.0.1") for _ in range(2))
    for each in primary, member:
        settings = {"communication_stack": "MYSQL", "local_address": f"127.0.0.1:{each.port}",
                    "group_name": "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa",
                    "group_seeds": f"127.0.0.1:{primary.port}", **more}
        each.sql("""reset binary logs and gtids;
            install plugin group_replication soname 'group_replication.so';
            change replication source to source_user = 'root'
                for channel 'group_replication_recovery'""")
        for name, value in settings.items():
            each.sql(f"set global group_replication_{name} = '{value}'")
    primary.sql("set global group_replication_bootstrap_group = on; start group_replication")
    wait_for(lambda: primary.sql("select @@read_only") == [(0,)], 120, "the group has a primary")
    member.sql("start group_replication")
    shop.use(primary)
    shop.source.create()(ITEMS)
    member.catch_up(primary)
    return primary, member


@scenario
@only_on("8.4")
def a_member_that_leaves_its_group_is_a_problem(shop):
    primary, member = create_group(shop)
    shop.capture = {"dsn": member.dsn()}
    shop.start_copy("items")
    shop.until(lambda: not shop.source_problems(), "the member is online")
    assert "is a replica" in shop.verb("cutover", 2)
    member.sql("stop group_replication")
    shop.reports("not online in its replication group")
    member.sql("start group_replication")
    shop.until(lambda: not shop.source_problems(), "the member is online again")
    shop.source.close()
    primary.kill()
    shop.reports("cannot reach most members")
    primary.start()


@scenario
@only_on("8.4")
def a_primary_that_is_cut_off_is_a_problem(shop):
    primary, member = create_group(shop)
    primary.sql("revoke select on *.* from weir; grant select on shop.* to weir")
    shop.run()
    shop.reports("grant SELECT")
    for each in re.findall(r"performance_schema\.\w+", shop.source_problems()):
        primary.sql(f"grant select on {each} to weir")
    shop.until(lambda: not shop.source_problems(), "the grants suffice")
    shop.weir.stop()
    shop.start_copy("items")
    member.kill()
    shop.reports("cannot reach most members")
    assert "cannot reach most members" in shop.verb("cutover", 2)
    shop.source.close()
    primary.kill()
    primary.start()


@scenario
@only_on("8.4")
def the_source_waits_for_a_writable_member_that_lags(shop):
    first, second = create_group(shop, **MULTI_PRIMARY)
    shop.capture = {"dsn": first.dsn(second)}
    shop.start_copy("items")
    with second.connect() as session:
        execute(session, "lock tables shop.items read")
        shop.apply("items", "insert into items(id) values (4)")
        shop.source.close()
        first.sql("stop group_replication")
        shop.reports("waiting for the replica")
    shop.use(second)
    shop.apply("items", "insert into items(id) values (5)")
    assert shop.ids("items") == [1, 2, 3, 4, 5]


main()
