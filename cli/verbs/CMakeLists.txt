add_subdirectory(trace)

# The pure parts.
weir_library(weir_verb_forms tap/record_form.cpp sql/query_rows.cpp
  COLD dlq/dead_letter.cpp dlq/replay_progress.cpp plan_text.cpp sql/cut_history.cpp
       sql/cut_timeline.cpp
  LINK weir_client_forms weir_worker_core)

weir_library(weir_verbs
  COLD check.cpp column_check.cpp export.cpp import.cpp local_run.cpp local_steps.cpp plan.cpp
       plugins.cpp running_connect.cpp snapshot.cpp dlq/dlq.cpp dlq/dlq_list.cpp dlq/dlq_replay.cpp
       dlq/dlq_show.cpp dlq/later_records.cpp dlq/replayed_letters.cpp sql/csv_spool.cpp
       sql/operator_query.cpp sql/query_printer.cpp sql/sql.cpp tap/tap.cpp test/test.cpp
       sql/partitioned_tables.cpp sql/time_travel.cpp sql/truncated_ends.cpp numeric_check.cpp
       test/test_run.cpp test/test_types.cpp test/test_view.cpp top/terminal.cpp top/top.cpp
       verify/input_mark.cpp verify/sink_lineage.cpp verify/verify.cpp
  LINK weir_migration weir_pipeline_client weir_server weir_verb_forms weir_worker)
