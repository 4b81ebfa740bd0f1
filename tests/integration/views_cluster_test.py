"""Goal: a stateful transform moves to another node with its state.
Method: under the load of views_faults.py, the node that runs a transform is killed or frozen."""
import signal

from cluster import Cluster, write_file
from node import WEIR
from sync_pair import main, scenario
from views_faults import survive
from views_pipeline import Views


class ClusterViews(Views):
    def __init__(self, servers, name):
        super().__init__(servers, name)
        self.cluster = Cluster()
        self.weir.bootstrap = self.cluster.address
        self.live = list(self.cluster.members)

    def run(self):
        for each in self.live:
            text = (f'[node]\ndata_dir = "{each.data}"\n'
                    f'http = "{each.host}:{each.metrics_port}"\n[broker]\n')
            each.command = [WEIR, "run", write_file(each, "weir.toml", text + self.text())]
            del each.environment["KAFKA_WEIR_METRICS_LISTENER"]
        self.cluster.__enter__()
        self.connect()

    def check_running(self):
        for each in self.live:
            status = each.page("/connectors?expand=status")[1]
            assert "FAILED" not in status, status

    def holder(self, name):
        def holders():
            return [each for each in self.live for line in each.page("/metrics")[1].splitlines()
                    if line.startswith("weir_transform_state_keys") and f'"{name}"' in line]
        return self.until(holders, f"a node runs {name}")[0]

    def __exit__(self, kind, value, trace):
        self.cluster.__exit__(kind, value, trace)
        super().__exit__(kind, value, trace)


def outage(name, by):
    def fault(views):
        views.cluster.await_in_sync()
        victim = views.holder(name)
        views.live.remove(victim)
        victim.process.send_signal(by)
        views.holder(name)
        if by == signal.SIGSTOP:
            victim.process.send_signal(signal.SIGCONT)
        else:
            victim.kill()
            victim.start()
        views.live.append(victim)
    return fault


@scenario
def nodes_die(views):
    survive(views, outage("sessions", signal.SIGKILL), outage("owners", signal.SIGKILL),
            outage("converted", signal.SIGSTOP))


main(ClusterViews)
