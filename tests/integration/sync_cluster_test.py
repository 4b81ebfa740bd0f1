"""Goal: the copy stays consistent when the source and the sink move between nodes.
Method: a random history (sync_history.py) on three nodes, which are killed in turn."""
import itertools

from cluster import Cluster, write_file
from node import WEIR
from sync_history import SINK, SOURCE, History
from sync_pair import Sync, main, scenario


class ClusterSync(Sync):
    def __init__(self, servers, name):
        super().__init__(servers, name)
        self.cluster = Cluster()
        self.weir.bootstrap = self.cluster.address
        self.victims = itertools.cycle(self.cluster.members)

    def check_running(self):
        for each in self.cluster.members:
            status = each.page("/connectors?expand=status")[1]
            assert "FAILED" not in status, status

    def crash_weir(self):
        self.cluster.await_in_sync()
        victim = next(self.victims)
        victim.kill()
        victim.start()


@scenario
def random_history_on_three_nodes(sync):
    history = History(sync)
    for each in sync.cluster.members:
        text = f'[node]\nhttp = "{each.host}:{each.metrics_port}"\n[broker]\n'
        each.command = [WEIR, "run",
                        write_file(each, "weir.toml", text + sync.components(SINK, SOURCE))]
        del each.environment["KAFKA_WEIR_METRICS_LISTENER"]
    with sync.cluster:
        history.run(4, sync.crash_weir)


main(ClusterSync)
