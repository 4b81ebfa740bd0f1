"""plant.py OUTPUT SOURCE...: joins the sources of a library, with bugs that WEIR_PLANT turns on.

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

# file: (text of the product, what takes its place)
PLANTS = {
    "quorum_core.cpp": [
        (
            "return ballot_.voted == wish.candidate;",
            'return planted("vote_twice") ? is_up_to_date : ballot_.voted == wish.candidate;',
        ),
    ],
    "partition.cpp": [
        (
            "    for (bool in_time = true;; in_time = co_await committed_.wait_until(deadline)) {\n"
            "        if (point.term",
            '    if (planted("acknowledge_before_append") && !topic().starts_with("__"))\n'
            "        co_return error_code::none;\n"
            "    for (bool in_time = true;; in_time = co_await committed_.wait_until(deadline)) {\n"
            "        if (point.term",
        ),
    ],
    "replica_fetcher.cpp": [
        (
            "        take_added();\n",
            '        for (auto each : planted("truncate_by_high_watermark") ? added_\n'
            "                                                              : decltype(added_)())\n"
            "            co_await cut(each, each.replica->high_watermark(), false);\n"
            "        take_added();\n",
        ),
        (
            "if (!each.replica->is_durable()) co_await",
            'if (!planted("count_unsynced_follower") && !each.replica->is_durable()) co_await',
        ),
        (
            "|| !replica.is_durable())",
            '|| (!planted("count_unsynced_follower") && !replica.is_durable()))',
        ),
        (
            "shows_compaction(batches, asked_from)",
            '!planted("miss_tombstones") && shows_compaction(batches, asked_from)',
        ),
        (
            "if (std::exchange(has_moved_start_, false))",
            'if (std::exchange(has_moved_start_, false) && !planted("forget_log_start"))',
        ),
    ],
    "log_cleaner.cpp": [
        (
            "= target->is_under_replicated();",
            '= !planted("miss_tombstones") && target->is_under_replicated();',
        ),
    ],
}


def planted_text(source: Path) -> str:
    text = source.read_text()
    for old, new in PLANTS.get(source.name, []):
        if text.count(old) != 1:
            sys.exit(f"{source}: expected exactly one {old!r}")
        text = text.replace(old, new)
    return text


if __name__ == "__main__":
    parts = [planted_text(Path(name)) for name in sys.argv[2:]]
    Path(sys.argv[1]).write_text(PRELUDE + "".join(parts))
