weir_library(weir_worker_core core/supervision.cpp core/offset_tracker.cpp core/sink_progress.cpp
  core/lasting_problem.cpp core/lost_input.cpp core/step_queues.cpp core/cut_reader.cpp
  core/stream_order.cpp core/delete_pairs.cpp core/field_history.cpp
  COLD core/cut_format.cpp core/step_schedule.cpp core/silence.cpp core/memory_ledger.cpp
       core/commit_mark.cpp
       core/table_topics.cpp core/offset_note.cpp core/change_lists.cpp
       core/row_comparison.cpp core/sql_stamp.cpp core/key_form.cpp
  LINK weir_base weir_json)
weir_library(weir_worker plugin_task.cpp task_metrics.cpp used_topics.cpp
  dead_letter_writer.cpp record_decoder.cpp record_encoder.cpp record_failure.cpp sink_reader.cpp
  sink_run.cpp source_run.cpp source_writer.cpp group_reader.cpp record_limits.cpp topic_writer.cpp
  transform_output.cpp transform_run.cpp queued_message.cpp event_chunk.cpp record_feed.cpp
  cut_input.cpp cut_sink_run.cpp table_reader.cpp stream_reader.cpp view_input.cpp view_output.cpp
  view_run.cpp mask_watch.cpp
  COLD metrics.cpp task_setup.cpp topic_patterns.cpp worker.cpp lag_watch.cpp supervised_task.cpp
       supervisor.cpp task_run.cpp component_hooks.cpp ownership.cpp orphan_fencer.cpp
       topic_watch.cpp topic_subscription.cpp task_memory.cpp memory_budget.cpp given_offsets.cpp
       group_offsets.cpp sink_origin.cpp cut_writer.cpp captured_topics.cpp sink_group.cpp
       missing_inputs.cpp truncate_watch.cpp topic_ids.cpp
       cut_input_queries.cpp snapshot_calls.cpp signal_topic.cpp
       transform_warnings.cpp view_state.cpp view_topics.cpp task_figures.cpp
       record_tools.cpp registry_wait.cpp task_admission.cpp transform_avro.cpp
       output_survey.cpp view_plan.cpp view_remains.cpp replaced_rows.cpp
       former_rows.cpp row_replay.cpp partition_records.cpp source_changes.cpp
       state_owner.cpp delivery_marks.cpp partition_growth.cpp unwrapped_remains.cpp
       output_growth.cpp replay_problem.cpp table_records.cpp takeover_keys.cpp key_notations.cpp
  LINK weir_worker_core weir_stores weir_errors weir_kafka_clients weir_plugin weir_column_types
       weir_base weir_converters weir_pipeline weir_state)
