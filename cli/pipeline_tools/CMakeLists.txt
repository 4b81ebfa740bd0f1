# The pure parts.
weir_library(weir_pipeline_forms
  record_form.cpp query_rows.cpp text_form.cpp
  COLD dead_letter.cpp figures.cpp figures_table.cpp metrics_text.cpp replay_progress.cpp
  cluster_figures.cpp figures_json.cpp plan_text.cpp topic_rights.cpp
  LINK weir_base weir_json weir_exposition weir_security_core weir_sql)

weir_library(weir_pipeline_tools
  COLD command.cpp dlq.cpp dlq_list.cpp dlq_replay.cpp dlq_show.cpp sql.cpp
  tap.cpp top.cpp last_records.cpp terminal.cpp topic_reader.cpp topic_sample.cpp csv_spool.cpp
  later_records.cpp input_mark.cpp snapshot.cpp verify.cpp local_run.cpp operator_query.cpp
  avro_text.cpp local_steps.cpp registry_search.cpp job_mode.cpp job_access.cpp replayed_letters.cpp
  typed_rows.cpp option_table.cpp sink_lineage.cpp
  query_printer.cpp http_port.cpp export.cpp stored_connectors.cpp
  import.cpp plan.cpp running_connect.cpp
  LINK weir_pipeline_forms weir_config weir_help weir_http weir_kafka weir_loading
weir_admin weir_standard_io
       weir_regex weir_worker weir_herder weir_migration)
