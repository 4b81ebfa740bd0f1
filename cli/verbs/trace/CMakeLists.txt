weir_library(weir_trace
  COLD changes.cpp cluster_source.cpp dead_letters.cpp key_query.cpp plan.cpp progress.cpp
  report.cpp report_text.cpp result_search.cpp sink_step.cpp sql_step.cpp tracer.cpp tree.cpp
  typed_rows.cpp trace.cpp worker_plan.cpp
  LINK weir_verbs)
