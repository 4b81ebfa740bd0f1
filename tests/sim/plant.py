"""plant.py OUTPUT BROKER: joins sources of that folder, with bugs that WEIR_PLANT turns on.

The product's sources have no switches for tests. A plant that no longer fits fails the build.
"""

import sys
from pathlib import Path

PRELUDE = """#include <cstdlib>
#include <string_view>
static bool planted(std::string_view name) {
    static const char* const wanted = std::getenv("WEIR_PLANT");
    return wanted != nullptr && name == wanted;
}
"""



def turn_off(name, text):
    """The condition `text` is false under this plant."""
    return text, f'(!planted("{name}") && {text})'


def skip(name, text):
    """The statement that begins with `text` is left out."""
    return text, f'if (!planted("{name}")) {text}'


def leave(name, after, result=""):
    """The function returns after `after`."""
    return after, f'{after} if (planted("{name}")) return {result};'


# file below broker/: (text of the product, what takes its place)
PLANTS = {
    "raft/core/quorum_core.cpp": [
        (
            "return ballot_.voted == wish.candidate;",
            'return planted("vote_twice") ? is_up_to_date : ballot_.voted == wish.candidate;',
        ),
        # The core's own assertion would end the run before the simulation's invariant can fail.
        skip("vote_twice", "ensure(ballot_.voted == no_node"),
    ],
    "raft/quorum_client.cpp": [
        turn_off("trust_epochs", "theirs->crc() != own->crc"),
    ],
    "replication/partition.cpp": [
        (
            "    for (bool in_time = true;; in_time = co_await committed_.wait_until(deadline)) {\n"
            "        if (point.term",
            '    if (planted("acknowledge_before_append") && !topic().starts_with("__"))\n'
            "        co_return error_code::none;\n"
            "    for (bool in_time = true;; in_time = co_await committed_.wait_until(deadline)) {\n"
            "        if (point.term",
        ),
        leave("never_repair", "::check_for_damage(offset from) {"),
    ],
    "replication/replica_fetcher.cpp": [
        (
            "        take_added();\n",
            '        for (auto each : planted("truncate_by_high_watermark") ? added_\n'
            "                                                              : decltype(added_)())\n"
            "            co_await cut(each, each.replica->high_watermark(), false);\n"
            "        take_added();\n",
        ),
        skip("count_unsynced_follower", "if (!each.replica->is_durable()) co_await"),
        (
            "|| !replica.is_durable())",
            '|| (!planted("count_unsynced_follower") && !replica.is_durable()))',
        ),
        turn_off("miss_tombstones", "shows_compaction(batches, asked_from)"),
        turn_off("forget_log_start", "std::exchange(has_moved_start_, false)"),
        skip("name_idle_partitions", "session_.shorten(request);"),
    ],
    "replication/log_cleaner.cpp": [turn_off("miss_tombstones", "target->is_under_replicated()")],
    "replication/replica_manager.cpp": [
        turn_off("hide_lost_records", "log.has_lost_records()"),
        ("self && !is_journaled", 'self && (planted("hide_journaled_epochs") || !is_journaled)'),
        leave("lead_when_deposed", "::set_deposed(bool is_deposed) {"),
    ],
    "log/replicated.cpp": [leave("forget_gaps", "if (!first_dirty_) first_dirty_ = start_;", "{}")],
    "log/losses.cpp": [
        leave("skip_missing_segment", "_missing_segment(const open_options& options) {", "{}"),
    ],
    "log/recovery.cpp": [
        (
            "std::max(segments_.front()->base_offset(), *restored)",
            'std::max(planted("skip_deleted_markers") ? start_ : segments_.front()->base_offset(),'
            " *restored)",
        ),
    ],
    "log/topic_directory.cpp": [
        ("dash, NAME_MAX -", 'dash, (planted("keep_long_name") ? 999 : NAME_MAX) -'),
    ],
    "controller/core/reassignments.cpp": [
        skip("drop_eligible_replica", "unneeded = without(std::move(unneeded), *electable);"),
    ],
    "controller/core/controller_core.cpp": [
        (
            "[](partition_image&, change_rules&) {}",
            '[](partition_image& each, change_rules&) { if (planted("clear_eligible_replicas"))'
            " each.elr.clear(); }",
        ),
    ],
    "api/group_access.cpp": [
        turn_off("accept_late_offsets", "*writer.ended_before != known.transactions_ended"),
        (
            "coordinator::access::read",
            'planted("refuse_offset_reads") ? coordinator::access::write'
            " : coordinator::access::read",
        ),
    ],
    "api/join_transaction.cpp": [skip("accept_late_records", "job.ended_while_open = known")],
    "api/list_offsets.cpp": [turn_off("report_old_high_watermark", "up_to != bound::log_end")],
    "server/engine.cpp": [
        (
            "begin_journals(were_read,",
            'begin_journals(were_read && !(planted("take_recreation_for_loss")'
            " && had_earlier_topics),",
        ),
        turn_off("ignore_hung_sync", "sync_ms > startup_.cluster.replica_lag_time_max_ms"),
        ("if (is_alone && image", 'if ((is_alone || planted("forget_incarnation")) && image'),
        skip("forget_incarnation", "if (!has_stored_incarnation_) store_incarnations();\n    for"),
    ],
    "server/shard_parts.cpp": [
        turn_off(
            "ignore_hung_sync", "io::to_ms(io::time_point(replicas->sync_time())) > lag_ms_max"
        ),
    ],
}


def planted_text(source: Path, plants) -> str:
    text = source.read_text()
    for old, new in plants:
        if text.count(old) != 1:
            sys.exit(f"{source}: expected exactly one {old!r}")
        text = text.replace(old, new)
    return text


def write_planted(plants_by_file):
    """Writes the output that the command line names, and its dependency file."""
    output, folder = map(Path, sys.argv[1:])
    parts = [planted_text(folder / name, plants) for name, plants in plants_by_file.items()]
    output.write_text(PRELUDE + "".join(parts))
    sources = " ".join(str(folder / name).replace(" ", "\\ ") for name in plants_by_file)
    output.with_suffix(".d").write_text(f"{output.name}: {sources}\n")


if __name__ == "__main__":
    write_planted(PLANTS)
