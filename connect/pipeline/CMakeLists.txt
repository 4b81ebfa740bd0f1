weir_library(weir_pipeline
  COLD topic_pattern.cpp shared_options.cpp reader.cpp component_reader.cpp connect_keys.cpp
  step_reader.cpp
  transform_keys.cpp escapes.cpp cluster_reader.cpp graph_check.cpp own_files.cpp difference.cpp
  secrecy.cpp test_reader.cpp transform_reader.cpp view_check.cpp
       cut_reach.cpp registry_reader.cpp
  topic_creation.cpp connector_defaults.cpp converter_keys.cpp stale_readers.cpp key_steps.cpp
  sink_steps.cpp step_facts.cpp mask_history.cpp mask_reach.cpp reader_masks.cpp
  hidden_fields.cpp
  LINK weir_base weir_config weir_data weir_plugin weir_kafka weir_http_access weir_regex
       weir_converters weir_http_client)
