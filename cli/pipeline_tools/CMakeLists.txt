# The pure parts.
weir_library(weir_pipeline_forms
  dead_letter.cpp figures.cpp figures_table.cpp metrics_text.cpp record_form.cpp
  query_rows.cpp replay_progress.cpp text_form.cpp
  LINK weir_base weir_exposition weir_sql)

# A library of its own, because CLI11 is large and does not need to be fast.
weir_library(weir_option_table option_table.cpp LINK weir_base weir_help)

weir_library(weir_pipeline_tools
  command.cpp dlq.cpp dlq_list.cpp dlq_replay.cpp dlq_show.cpp sql.cpp tap.cpp top.cpp
  last_records.cpp terminal.cpp topic_reader.cpp topic_sample.cpp
  LINK weir_pipeline_forms weir_config weir_option_table weir_http weir_kafka weir_loading
       weir_regex weir_tools)
