weir_library(weir_worker_core core/supervision.cpp core/offset_tracker.cpp core/sink_progress.cpp
  core/lasting_problem.cpp core/lost_input.cpp core/step_queues.cpp core/cut_reader.cpp
  core/cut_aligner.cpp core/source_cuts.cpp
  core/stream_order.cpp core/delete_pairs.cpp core/field_history.cpp
  COLD core/cut_format.cpp core/step_schedule.cpp core/silence.cpp core/memory_ledger.cpp
       core/commit_mark.cpp
       core/table_topics.cpp core/offset_note.cpp core/change_lists.cpp
       core/row_comparison.cpp core/sql_stamp.cpp core/key_form.cpp core/history_format.cpp
       core/partition_lists.cpp
  LINK weir_gzip weir_base weir_json)
weir_library(weir_worker cuts/cut_input.cpp cuts/queued_message.cpp sink/cut_sink_run.cpp
  sink/mask_watch.cpp sink/record_decoder.cpp sink/sink_reader.cpp sink/sink_run.cpp
  source/record_encoder.cpp source/source_run.cpp source/source_writer.cpp task/plugin_task.cpp
  task/record_failure.cpp task/task_metrics.cpp task/used_topics.cpp topics/dead_letter_writer.cpp
  topics/group_reader.cpp topics/record_limits.cpp topics/topic_writer.cpp
  transform/transform_output.cpp transform/transform_run.cpp view/event_chunk.cpp
  view/record_feed.cpp view/stream_reader.cpp view/table_reader.cpp view/view_input.cpp
  view/view_output.cpp view/view_run.cpp
  COLD component_hooks.cpp deployment.cpp lag_watch.cpp metrics.cpp orphan_fencer.cpp
       supervised_task.cpp supervisor.cpp task_admission.cpp task_run.cpp worker.cpp
       cuts/cut_input_queries.cpp cuts/cut_writer.cpp cuts/partition_records.cpp
       cuts/history_writer.cpp cuts/input_problem.cpp cuts/offset_publisher.cpp
       sink/sink_group.cpp sink/sink_origin.cpp sink/step_warnings.cpp
       source/captured_topics.cpp source/key_notations.cpp
       source/signal_topic.cpp source/takeover_keys.cpp source/truncate_watch.cpp
       source/twin_watch.cpp
       task/memory_budget.cpp task/ownership.cpp task/record_tools.cpp task/registry_wait.cpp
       task/snapshot_calls.cpp task/state_owner.cpp task/task_figures.cpp task/task_memory.cpp
       task/task_setup.cpp topics/delivery_marks.cpp topics/given_offsets.cpp
       topics/group_offsets.cpp topics/missing_inputs.cpp topics/table_records.cpp
       topics/topic_ids.cpp topics/topic_patterns.cpp topics/topic_subscription.cpp
       topics/topic_watch.cpp transform/cut_gate.cpp
       transform/former_rows.cpp transform/output_growth.cpp
       transform/partition_growth.cpp transform/replaced_rows.cpp transform/replay_problem.cpp
       transform/row_replay.cpp transform/transform_avro.cpp transform/transform_warnings.cpp
       transform/unwrapped_remains.cpp transform/view_remains.cpp transform/view_state.cpp
       view/partitioned_inputs.cpp
       view/output_survey.cpp view/source_changes.cpp view/view_plan.cpp view/view_topics.cpp
  LINK weir_worker_core weir_stores weir_errors weir_kafka_clients weir_plugin weir_column_types
       weir_base weir_converters weir_pipeline weir_state)
