weir_test(pipeline_tools_test
  console_figures_test.cpp
  dead_letter_test.cpp
  figures_test.cpp
  metrics_text_test.cpp
  record_form_test.cpp
  replay_progress_test.cpp
  topic_rights_test.cpp
  LINK weir_console_figures weir_pipeline_forms)
