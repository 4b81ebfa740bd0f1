find_package(PkgConfig REQUIRED)
pkg_check_modules(re2 REQUIRED IMPORTED_TARGET re2)

# The pure parts.
weir_library(weir_pipeline_forms
  dead_letter.cpp figures.cpp figures_table.cpp metrics_text.cpp record_form.cpp
  query_rows.cpp replay_progress.cpp text_filter.cpp text_form.cpp
  LINK weir_base weir_sql PkgConfig::re2)

weir_library(weir_pipeline_tools
  command.cpp dlq.cpp dlq_list.cpp dlq_replay.cpp dlq_show.cpp sql.cpp tap.cpp top.cpp
  last_records.cpp terminal.cpp topic_reader.cpp topic_sample.cpp
  LINK weir_pipeline_forms weir_config weir_help weir_http weir_kafka weir_loading weir_tools)
