weir_test(verbs_test dead_letter_test.cpp record_form_test.cpp replay_progress_test.cpp
  cut_history_test.cpp tracer_test.cpp
  LINK weir_trace)
