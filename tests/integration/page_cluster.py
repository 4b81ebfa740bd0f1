"""The console's cluster view, on one node and on three nodes of which one fails."""
from confluent_kafka.admin import AdminClient, NewTopic

from console_shop import MARKUP
from tier import FULL
from workers import SECONDS, Workers


def await_verdicts(page, *verdicts):
    page.until(lambda: page.texts("#nodes td:last-child .badge") == list(verdicts),
               f"the verdicts are {verdicts}")


def cluster_of_one_node(page, shop):
    page.open("#/cluster")
    page.find("#nodes", "It is the only controller.")
    page.find("#workers", shop.weir.worker_id)
    assert not page.all("#lacking")


def cluster_that_loses_a_node(page, _shop):
    page.login(None)
    page.tolerated.append("status of 503")  # a node on a busy machine may answer too late
    with Workers(settings=f"\"broker.rack\" = '{MARKUP}'\n") as group:
        group.await_joined()
        admin = AdminClient({"bootstrap.servers": group[0].address, "log_level": 0})
        lonely = NewTopic("lonely", 1, replica_assignment=[[3]])
        admin.create_topics([lonely])["lonely"].result(SECONDS)
        page.open("#/cluster", url=f"http://{group[0].worker_id}/console/")
        await_verdicts(page, "Yes", "Yes", "No")
        page.find("#nodes", "1 partition (lonely-0) would be offline")
        page.find("#nodes", MARKUP)
        page.find("#workers", group[2].worker_id)
        group[2].kill()
        await_verdicts(page, "No", "No")
        page.find("#nodes", "The quorum needs 2 of 3 controllers and would have 1.")
        page.find("#nodes tr:nth-child(3)", "Down")
        page.find("#lacking", "Offline")
        page.find("#lacking", "Under-replicated")
        page.find("#lacking a[href='#/topics/lonely']")
        if FULL:
            group[1].kill()
            page.find(".callout", "may have lost its quorum")
            for each in group.others(group[0]):
                each.launch()
            await_verdicts(page, "Yes", "Yes", "No")
            page.gone("#lacking")
        page.leave()


SCENARIOS = [cluster_of_one_node, cluster_that_loses_a_node]
