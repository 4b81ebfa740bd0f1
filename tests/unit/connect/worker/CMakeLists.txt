weir_test(worker_core_test commit_mark_test.cpp
  supervision_test.cpp offset_tracker_test.cpp sink_progress_test.cpp
  lasting_problem_test.cpp cut_aligner_test.cpp
  cut_reader_test.cpp step_schedule_test.cpp memory_ledger_test.cpp
  table_topics_test.cpp row_comparison_test.cpp delete_pairs_test.cpp field_history_test.cpp
  key_form_test.cpp
  LINK weir_worker_core)
weir_test(worker_test source_test.cpp large_records_test.cpp sink_test.cpp lifecycle_test.cpp
  worker_fixture.cpp topic_patterns_test.cpp metrics_test.cpp cuts_test.cpp deployment_test.cpp
  compacted_log_test.cpp offsets_test.cpp key_notations_test.cpp queued_message_test.cpp
  LINK weir_offsets weir_worker weir_server)
