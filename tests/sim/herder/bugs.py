"""bugs.py OUTPUT CORE: joins sources of the herder's core, with bugs that WEIR_PLANT turns on."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from plant import leave, skip, turn_off, write_planted

# file of connect/herder/core: (text of the product, its replacement)
PLANTS = {
    "assignment.cpp": [
        turn_off("trust_earlier_report", "report->performed != component.version()"),
        ("if (is_free)", 'if (planted("move_before_stop") || is_free)'),
        (
            "    place(jobs, members.zero_loads());",
            """auto all = jobs;
            for (auto& each : all) each.is_movable |= planted("always_balance");
            place(all, members.zero_loads());
            for (auto i = all.size(); i-- > 0;) jobs[i].members = all[i].members;""",
        ),
        skip("never_balance", "out.is_movable = true;"),
        leave("mix_definitions", "const definition& other) {", "one.tasks == other.tasks"),
    ],
    "change.cpp": [turn_off("lose_update", "*request_.expected_revision != defined_->revision")],
    "herder_core.cpp": [
        leave("skip_confirmation", "std::int32_t task) const {", "true"),
        turn_off("begin_stopped", "component.target == target_state::stopped"),
        turn_off("begin_before_load", "local.observed_sequence < local.load_sequence"),
    ],
    "history.cpp": [
        turn_off("trust_old_file", "is_known && rank >= previous_rank"),
        ("rank >= previous_rank", '(planted("ignore_undo") || rank >= previous_rank)'),
    ],
    "precedence.cpp": [
        turn_off("run_outdated", "!image.component(name).editions.is_newest(defined)"),
        ("if (!has_tasks(", 'if (planted("overlap_rename") || !has_tasks('),
    ],
    "image.cpp": [
        skip("count_tombstones", "if (value.empty()) at = 0;"),
        skip("forget_orphans", "image.orphans.push_back({name, kind, task});"),
    ],
    "liveness.cpp": [
        skip("blame_others_for_outage", "in_contact_since_ = now;"),
        ("(lease_tenths)", '(planted("keep_lease") ? 999 : lease_tenths)'),
    ],
    "membership.cpp": [
        leave("leave_early", "::is_drained() const {", "is_leaving_"),
        ("* wait_per_rank_ms", '* (planted("wait_for_leader") ? 99999 : wait_per_rank_ms)'),
    ],
    "reconciler.cpp": [
        turn_off("ignore_target", "order.target != local.target"),
        turn_off("ignore_revision", "runs->revision != local.revision"),
        skip("ignore_restart", "order.restarts = requested"),
        ("if (!local.is_order", 'if (planted("report_early") || !local.is_order'),
    ],
    "reporter.cpp": [
        skip("send_once", "if (!sent_lately_.contains(key))"),
        leave("never_sweep", "::sweep(records& out) {"),
    ],
}

if __name__ == "__main__":
    # GCC optimizes calls within a unit, so no unit of the library may call a planted function.
    sources = sorted(each.name for each in Path(sys.argv[2]).glob("*.cpp"))
    write_planted({name: PLANTS.get(name, []) for name in sources})
