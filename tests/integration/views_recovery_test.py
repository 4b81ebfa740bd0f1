"""Goal: kill -9 and a lost, damaged or outdated state file neither lose nor repeat a result.
Method: these faults strike a pipeline under load (views_faults.py)."""
from node import Node
from sync_pair import full_scenario, scenario
from tier import by_tier
from views_faults import damage, kill, lose_state, state_files, survive
from views_pipeline import main
from views_shop import ITEMS, SUMS, Shop


@scenario
def kills_and_lost_files(views):
    survive(views, *[kill, lose_state] * by_tier(1, 4))


@full_scenario
def damaged_files(views):
    survive(views, damage(lambda data: data[:len(data) // 2]), damage(lambda data: b"x" * 9999),
            damage(lambda data: data[:8192] + b"\xa5" * (len(data) - 8192)),
            damage(lambda data: data.replace(b"user ", b"loser")))


@full_scenario
def outdated_files(views):
    backup = {}

    def save_or_restore(_):
        views.weir.stop()
        for each in state_files(views):
            each.write_bytes(backup.setdefault(each, each.read_bytes()))
        views.weir.start()

    survive(views, save_or_restore, kill, save_or_restore)


@full_scenario
def every_kind_of_view(views):
    shop = Shop(views)
    shop.add()
    views.capture = {"partitions": 2}
    views.run()
    faults = [kill, lose_state, kill]
    shop.exercise(len(faults), lambda: faults.pop()(views))


@full_scenario
def compacted_topics(views):
    def is_compacted():
        views.commit("update items set n = n + 1; update items set id = id + 1 where kind = 'b'")
        return all(views.records(each, 1)[0].offset() > 0 for each in topics)

    topics = "items", "weir-state.connect-sums", "weir-cuts"
    views.source(ITEMS)
    views.weir.broker, views.capture = '"log.cleaner.backoff.ms" = 100\n', None
    views.run()
    for each in topics:
        views.create(each, cleanup_policy="compact", segment_ms=100, min_cleanable_dirty_ratio=0)
    views.capture = {}
    views.add("sums", "kind", SUMS)
    views.run()
    views.until(is_compacted, "compaction")
    lose_state(views)
    views.add("later", "kind", SUMS)
    views.run()
    views.commit("delete from items where id = 1")


@full_scenario
def killed_broker(views):
    with Node() as broker:
        views.weir.bootstrap = broker.address
        survive(views, *[lambda _: broker.kill() or broker.start()] * 3)


@full_scenario
def librdkafka(views):
    """Weir uses this client for TLS and SASL."""
    views.node = 'producer = "librdkafka"\nconsumer = "librdkafka"\n'
    survive(views, kill, lose_state)


@full_scenario
def file_of_a_deleted_state_topic(views):
    views.source(ITEMS)
    view = views.add("sums", "kind", SUMS)
    views.run()
    views.agree()
    views.turn(view, "stop", "STOPPED")
    with views.client() as client:
        assert not any(client.delete_topics(["weir-state.connect-sums"]).values())
    view.rows.clear()
    views.turn(view, "resume", "RUNNING")
    views.commit("select", "update items set n = 7")
    lose_state(views)
    views.commit("delete from items where id = 1")


main()
