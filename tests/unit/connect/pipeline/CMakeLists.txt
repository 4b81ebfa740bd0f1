weir_test(pipeline_test reader_test.cpp escapes_test.cpp shared_options_test.cpp difference_test.cpp
  own_files_test.cpp connect_keys_test.cpp topic_pattern_test.cpp view_check_test.cpp
  stale_readers_test.cpp key_steps_test.cpp mask_history_test.cpp mask_reach_test.cpp
  hidden_fields_test.cpp
  reader_masks_test.cpp
  ${PROJECT_SOURCE_DIR}/tests/unit/connect/plugin/plugins/sample.cpp
  LINK weir_pipeline)
