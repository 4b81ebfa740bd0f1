"""Goal: a table that a sink fills by key with unwrapped rows has the protections of any other copy.
Method: short scenarios (sync_pair.py), each with the step in the source, in the sink, and with
Connect's schemas in place of the types header."""
from sync_edits import PLAIN, TOPIC, problem, recovers, reset, snapshot, start_items
from sync_pair import EVOLVING, full_scenario, main

UNWRAP = {"smt": [{"type": "ExtractNewRecordState"}]}
SCHEMAS = {"converter": "json_schema"}
UPSERT = EVOLVING | {"table": "items", "insert.mode": "upsert", "primary.key.mode": "record_key"}


def skipped_delete_is_a_problem(sync, sink, source):
    start_items(sync, sink | {"delete.enabled": False}, source)
    sync.source("delete from items where id = 1; insert into items values (4)")
    sync.expect("select id from items", 1, 2, 3, 4)
    sync.reload(sync.components(sink, source))
    problem(sync, "copy", "deletes were skipped.*weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def source_unwraps(sync):
    skipped_delete_is_a_problem(sync, UPSERT, PLAIN | UNWRAP)


@full_scenario
def sink_unwraps(sync):
    skipped_delete_is_a_problem(sync, UPSERT | UNWRAP, PLAIN)


@full_scenario
def rows_have_schemas(sync):
    skipped_delete_is_a_problem(sync, UPSERT | SCHEMAS, PLAIN | UNWRAP | SCHEMAS)


@full_scenario
def quiet_copy_is_checked_after_a_restart(sync):
    start_items(sync, UPSERT, PLAIN | UNWRAP)
    sync.crash_weir()
    sync.target("truncate items")
    problem(sync, "copy", "was emptied or replaced.*weir reset copy")
    reset(sync, "copy")
    recovers(sync, "copy")


@full_scenario
def reset_after_retention_is_a_problem(sync):
    start_items(sync, UPSERT, PLAIN | UNWRAP)
    with sync.client() as client:
        client.delete_records(TOPIC, 0, 2)
    reset(sync, "copy")
    problem(sync, "copy", "retention has removed.*delete the topic.*weir snapshot.*weir reset copy")
    with sync.client() as client:
        assert client.delete_topics([TOPIC]) == {TOPIC: 0}
    snapshot(sync, "shop")
    reset(sync, "copy")
    recovers(sync, "copy")


if __name__ == "__main__":
    main()
