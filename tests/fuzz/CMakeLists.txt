# Fuzz targets: driven for a few seconds by ctest, for long by tests/fuzz.sh.
if(NOT WEIR_FUZZ)
  add_library(weir_fuzz_driver OBJECT driver.cpp)
  target_include_directories(weir_fuzz_driver PRIVATE ${PROJECT_SOURCE_DIR})
endif()
weir_fuzz(messages_fuzz messages_fuzz.cpp memory.cpp LINK weir_protocol)
weir_fuzz(compression_fuzz compression_fuzz.cpp memory.cpp LINK weir_protocol)
weir_fuzz(records_fuzz records_fuzz.cpp memory.cpp LINK weir_log)
weir_fuzz(configuration_fuzz configuration_fuzz.cpp
  ${PROJECT_SOURCE_DIR}/tests/unit/connect/plugin/plugins/sample.cpp LINK weir_pipeline)
find_package(simdjson REQUIRED)
weir_fuzz(json_fuzz json_fuzz.cpp LINK weir_base simdjson::simdjson)
weir_fuzz(converters_fuzz converters_fuzz.cpp LINK weir_converters)
weir_fuzz(smt_fuzz smt_fuzz.cpp LINK weir_smt)
weir_fuzz(sql_fuzz sql_fuzz.cpp LINK weir_sql)
weir_fuzz(transform_fuzz transform_fuzz.cpp LINK weir_streams)
weir_fuzz(worker_stores_fuzz worker_stores_fuzz.cpp LINK weir_stores)
weir_fuzz(client_fuzz client_fuzz.cpp LINK weir_client_core)
weir_fuzz(fetch_fuzz fetch_fuzz.cpp LINK weir_client_core)
weir_fuzz(log_fuzz log_fuzz.cpp LINK weir_log weir_fault_disk)
weir_fuzz(journal_fuzz journal_fuzz.cpp LINK weir_log weir_fault_disk)
weir_fuzz(group_records_fuzz group_records_fuzz.cpp LINK weir_group_core)
weir_fuzz(transaction_records_fuzz transaction_records_fuzz.cpp LINK weir_transaction_core)
weir_fuzz(metadata_records_fuzz metadata_records_fuzz.cpp memory.cpp LINK weir_controller)
weir_fuzz(http_target_fuzz http_target_fuzz.cpp LINK weir_http)
weir_fuzz(pipeline_tools_fuzz pipeline_tools_fuzz.cpp LINK weir_pipeline_forms)
weir_fuzz(requests_fuzz requests_fuzz.cpp LINK weir_server)
weir_fuzz(file_sink_fuzz file_sink_fuzz.cpp
  LINK weir_base weir_connector_file weir_connector_generator)

weir_fuzz(http_sink_fuzz http_sink_fuzz.cpp LINK weir_base weir_connector_http)
weir_fuzz(exposition_fuzz exposition_fuzz.cpp LINK weir_base weir_connector_prometheus)
weir_fuzz(copy_text_fuzz copy_text_fuzz.cpp LINK weir_connector_postgres weir_base)
weir_fuzz(file_source_fuzz file_source_fuzz.cpp LINK weir_connector_file weir_base)
weir_fuzz(log_lines_fuzz log_lines_fuzz.cpp LINK weir_connector_file weir_converters weir_base)
weir_fuzz(postgres_values_fuzz postgres_values_fuzz.cpp
  LINK weir_connector_postgres weir_converters)
weir_fuzz(pgoutput_fuzz pgoutput_fuzz.cpp LINK weir_connector_postgres weir_base)

# The driver finds what is planted.
if(NOT WEIR_FUZZ)
  weir_fuzz(planted_fuzz planted_fuzz.cpp LINK weir_base
            PROPERTIES PASS_REGULAR_EXPRESSION "broken by input")
endif()
