weir_library(weir_views
  dataflow.cpp view_run.cpp input/row_reader.cpp input/table_rows.cpp input/watermark.cpp
  operators/aggregate_function.cpp operators/groups.cpp operators/join.cpp
  operators/row_operator.cpp operators/run_context.cpp operators/stateless.cpp
  operators/spellings.cpp operators/waiting_rows.cpp
  operators/top_rows.cpp operators/windows.cpp plan/window_spec.cpp results/outputs.cpp
  results/result_table.cpp results/result_topics.cpp state/counted_row.cpp state/key_index.cpp
  state/key_range.cpp state/running_sum.cpp state/value_codec.cpp
  operators/clock.cpp operators/copies.cpp operators/first_event.cpp operators/frame_function.cpp
  operators/over.cpp results/row_key.cpp state/sorted_rows.cpp
  COLD explanation.cpp
  dataflow_building.cpp plan_choice.cpp view_builder.cpp view_state.cpp view_transform.cpp
  input/read_progress.cpp input/row_layouts.cpp input/shape_tracker.cpp input/stored_lists.cpp
  operators/row_errors.cpp plan/conditions.cpp plan/from_planning.cpp plan/group_planner.cpp
  plan/join_relation.cpp plan/needs.cpp plan/plan.cpp plan/planner.cpp plan/relations.cpp
  plan/result_planning.cpp plan/scan_columns.cpp plan/select_planning.cpp plan/select_tree.cpp
  plan/selected_sets.cpp
  plan/statement_traits.cpp plan/subquery_planning.cpp plan/time_bounds.cpp plan/result_key.cpp
  operators/deferred_error.cpp operators/doubtful_rows.cpp
  input/column_history.cpp results/avro_listener.cpp
  foreign_rows.cpp missed_deletes.cpp
  moved_times.cpp rebuild_rules.cpp input/time_marks.cpp plan/state_fit.cpp
  plan/window_history.cpp counted_changes.cpp
  plan/clock_planning.cpp plan/correlation.cpp plan/grouping_sets.cpp plan/join_order.cpp
  plan/partition_planning.cpp
  plan/outer_values.cpp plan/over_planning.cpp plan/set_planning.cpp plan/subquery_tests.cpp
  LINK weir_streams)
