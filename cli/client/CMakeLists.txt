# The pure parts.
weir_library(weir_client_forms text_form.cpp
  COLD cluster_figures.cpp figures.cpp figures_json.cpp figures_table.cpp metrics_text.cpp
       topic_rights.cpp
  LINK weir_base weir_json weir_exposition weir_security_core weir_sql)

weir_library(weir_loading
  COLD loading.cpp registry_setup.cpp
  LINK weir_config_files weir_configs weir_http_gate weir_pipeline weir_registry weir_smt
       weir_views)

weir_library(weir_pipeline_client
  COLD avro_text.cpp command.cpp http_port.cpp job_access.cpp job_mode.cpp last_records.cpp
       option_table.cpp registry_search.cpp stored_connectors.cpp topic_reader.cpp topic_sample.cpp
       typed_rows.cpp
  LINK weir_admin weir_client_forms weir_config weir_help weir_herder weir_http weir_kafka
       weir_loading weir_regex weir_standard_io)
