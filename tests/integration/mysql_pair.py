"""A primary and its replica, for the scenarios of mysql_pipeline."""
from cut_proxy import CutProxy
from mysql_pipeline import ITEMS
from pipeline_process import weir


def create_pair(shop):
    primary, replica = shop.use_own_server(), shop.add_server()
    replica.follow(primary)
    shop.source(ITEMS + ("grant slave monitor on *.* to weir" if primary.is_mariadb else ""))
    replica.catch_up(primary)
    return primary, replica


def start_behind_proxy(shop):
    port = shop.server.port
    proxy = CutProxy(port)
    shop.cleanup.callback(proxy.close)
    shop.capture = {"dsn": shop.server.dsn().replace(f":{port}/", f":{proxy.port}/")}
    shop.start_copy("items")
    return proxy


def refuses_cutover(shop, cause):
    done = weir("cutover", "copy", "--file", shop.weir.file)
    assert done.returncode == 2 and cause in done.stderr, done
    shop.reports(cause)


def switch_over(primary, replica):
    """The two change their roles."""
    primary.sql("set global read_only = 1" +
                ("; set global gtid_slave_pos = @@gtid_binlog_pos" if primary.is_mariadb else ""))
    replica.promote()
    primary.follow(replica)
