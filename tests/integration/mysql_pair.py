"""A primary with its replica, and proxies, for the scenarios of mysql_pipeline."""
from cut_proxy import CutProxy
from mysql_pipeline import ITEMS
from pipeline_process import weir


def create_pair(shop):
    primary, replica = shop.use_own_server(), shop.add_server()
    replica.follow(primary)
    shop.source(ITEMS + ("grant slave monitor on *.* to weir" if primary.is_mariadb else ""))
    replica.catch_up(primary)
    return primary, replica


def add_proxy(shop):
    """Returns a proxy of the server, and a DSN that leads through it."""
    port = shop.server.port
    proxy = CutProxy(port)
    shop.cleanup.callback(proxy.close)
    return proxy, shop.server.dsn().replace(f":{port}/", f":{proxy.port}/")


def watched_dsn(shop, on_request):
    """The function gets each request of the source before the server does."""
    proxy, dsn = add_proxy(shop)
    proxy.on_request = on_request
    return dsn + "?ssl-mode=disabled"


def start_behind_proxy(shop):
    proxy, dsn = add_proxy(shop)
    shop.capture = {"dsn": dsn}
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
