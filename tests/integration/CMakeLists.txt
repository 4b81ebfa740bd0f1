# Tests of the program as a process, with real clients. They run against the release build. Those
# that pass through every handover between threads run again under ThreadSanitizer.
if(WEIR_SANITIZE STREQUAL "thread")
  add_executable(weir_broker_only broker_only.cpp)
  target_link_libraries(weir_broker_only PRIVATE weir_broker_verb)
  set(crash_arguments 3)  # cycles
  set(crash_transactions_arguments 12)
  set(topic_churn_arguments 60)
  set(cluster_arguments 5)  # seconds for a failover
  set(cluster_properties PROCESSORS 2)
  foreach(name restart kcat metrics crash crash_transactions cluster topic_churn
               security_quotas security_sasl security_tls)
    weir_add_test(${name}_test
      COMMAND ${WEIR_PYTHON} tests/integration/${name}_test.py ${${name}_arguments}
      ENVIRONMENT WEIR_BIN=$<TARGET_FILE:weir_broker_only> KAFKA_WEIR_SHARDS=4
                  TSAN_OPTIONS=suppressions=${CMAKE_CURRENT_SOURCE_DIR}/tsan.supp
      PROPERTIES ${${name}_properties})
  endforeach()
endif()
if(WEIR_SANITIZE OR WEIR_FUZZ)
  return()
endif()

# weir_integration_tests(LABELS names...): registers NAME_test.py for each name.
function(weir_integration_tests labels)
  foreach(name ${ARGN})
    weir_script_test(${name}_test tests/integration/${name}_test.py LABELS integration ${labels})
  endforeach()
endfunction()

weir_integration_tests(console trace console_figures)
weir_integration_tests("packaging;full_only" package)
weir_integration_tests(packaging quickstart install header_upgrade help optional_connector)
weir_integration_tests(cluster
  cluster cluster_faults cluster_power cluster_replicas cluster_pipeline cluster_upkeep
  cluster_position compat_cluster)
weir_integration_tests("cluster;postgres" cluster_capture)
weir_integration_tests("cluster;full_only" cluster_upgrade)
weir_integration_tests(broker
  bad_load bad_size bad_batches bad_frames disk_fault disk_full restart compat crash crash_changes
  crash_transactions compaction name_reuse topic_churn config broker_options kcat metrics
  partitions listeners)
weir_integration_tests(postgres
  postgres_golden postgres_differential postgres_crash postgres_interrupted postgres_slot
  postgres_tables postgres_guide postgres_large postgres_watch postgres_signals)
weir_integration_tests("postgres;full_only" postgres_edits mask_edits)
weir_integration_tests(mysql mysql_golden mysql_types mysql_copy mysql_faults mysql_verify)
weir_integration_tests("mysql;herder;full_only" mysql_import mysql_readers)
weir_integration_tests("mysql;full_only" mysql_edits mysql_masks mysql_repairs mysql_backlog
  mysql_text mysql_access mysql_gaps mysql_cascades mysql_swaps mysql_hosts mysql_marks mysql_kept
  mysql_columns mysql_locks mysql_conditions mysql_offsets mysql_successors mysql_galera
  mysql_group mysql_cascade_reads mysql_mask_gaps mysql_requests mysql_shards mysql_takeover
  mysql_settings mysql_mask_renames mysql_forms mysql_rereads mysql_derived)
set_tests_properties(mysql_repairs_test mysql_copy_test mysql_faults_test mysql_verify_test
  mysql_edits_test mysql_masks_test mysql_import_test mysql_types_test mysql_backlog_test
  mysql_text_test mysql_access_test mysql_gaps_test mysql_cascades_test mysql_swaps_test
  mysql_kept_test mysql_hosts_test mysql_columns_test mysql_successors_test
  mysql_cascade_reads_test mysql_mask_gaps_test PROPERTIES TIMEOUT 1800)  # four servers
weir_integration_tests(sync sync_history sync_schema sync_changes sync_rows sync_recovery
  sync_ownership_source sync_ownership_sink sync_verbs sync_source sync_dump sync_structure
  sync_keys sync_parents sync_parts sync_relatives sync_verdicts sync_cutover smt_debezium)
weir_integration_tests("sync;full_only"
  sync_versions sync_lost_rows sync_unwrapped sync_hidden sync_random sync_shards cutovers)
weir_integration_tests("sync;cluster;full_only" sync_cluster)
weir_integration_tests("sync;kafka;full_only" sync_kafka sync_cuts)
weir_integration_tests(views
  views_tables views_cuts views_changes views_streams views_sink views_recovery views_lifecycle
  views_history views_moments views_past views_partitions)
weir_integration_tests("views;full_only" transform_edits)
weir_integration_tests("views;herder" plan)
weir_integration_tests("views;cluster;full_only" views_cluster)
weir_integration_tests("views;kafka;full_only" views_kafka)
weir_integration_tests("views;sync" changes)
weir_script_test(changes_mysql_test "tests/integration/changes_test.py;--mysql;--seeds;1-6"
  FULL_ONLY TIMEOUT 1800 LABELS integration mysql views sync)
weir_integration_tests(pipeline
  pipeline_check pipeline_run pipeline_groups pipeline_files pipeline_status pipeline_terminal
  pipeline_tools pipeline_disk_full pipeline_http http_servers file_sink odd_lines tail_torture)
weir_integration_tests("pipeline;postgres;full_only" opensearch)
weir_integration_tests(sql sql transform transform_postgres)
weir_integration_tests("sql;full_only" captured_types)
weir_integration_tests(pipeline pipeline_loss memory_budget)
weir_integration_tests(sql sql_output stateful_tools)
weir_integration_tests(console console_jobs)
weir_integration_tests(herder
  herder_clients herder_driver herder_guards herder_keys herder_rest herder_scale herder_secrets
  herder_tools)
weir_integration_tests(herder herder_limits)
weir_integration_tests("herder;postgres" herder_classes herder_definitions import migration)
weir_integration_tests(herder allocation_failure)
weir_integration_tests("views;sync" compat_pipeline)
weir_integration_tests(avro avro_capture avro_options avro_readers avro_transforms)
weir_integration_tests(avro avro_serializer)
weir_integration_tests(avro registry registry_client)
weir_integration_tests("avro;full_only" registry_peers)
weir_integration_tests("console;kafka;security" console_rights)
weir_integration_tests(console console_browser)
weir_integration_tests(docs docs examples dashboards restore)
weir_integration_tests(security security_quotas security_tls security_config security_cluster)
weir_integration_tests(security security_expiry security_reload)
weir_integration_tests("security;cluster;full_only" security_rollout)
weir_script_test(security_faults_test "tests/integration/cluster_faults_test.py;2;secure"
  LABELS integration security full_only)
# With --full, these also run Apache Kafka or its tools.
weir_integration_tests("kafka;security" security_sasl)
weir_integration_tests("kafka;tools"
  tools dump_log console_tools consumer_groups_tool transaction_tools)
weir_integration_tests("kafka;tools;security" security_tools)
weir_integration_tests("kafka;tools;cluster" cluster_tools)
weir_integration_tests("kafka;console" console_cluster)
weir_integration_tests("kafka;broker" features)
weir_integration_tests(security security_client security_http security_sync)
weir_integration_tests("kafka;security;full_only" security_client_kafka)
weir_integration_tests("kafka;security" security_acls)
weir_integration_tests("herder;security" own_topics)
weir_integration_tests(lake lake_s3 lake_parquet lake_login lake_connect)
weir_integration_tests("lake;iceberg" iceberg_connect iceberg_rows iceberg_commits iceberg_verify
  iceberg_edits)
weir_integration_tests("lake;iceberg;full_only" iceberg_aging)
set_tests_properties(iceberg_aging_test PROPERTIES TIMEOUT 3600)
weir_add_test(lake_minio_test COMMAND ${WEIR_PYTHON} tests/integration/lake_s3_test.py
  ENVIRONMENT WEIR_BIN=$<TARGET_FILE:weir> WEIR_STORE=minio LABELS integration lake full_only)
weir_integration_tests("kafka;pipeline" pipeline_kafka)
weir_integration_tests("kafka;sql" transform_crash)
weir_integration_tests("kafka;herder;postgres" herder_failover herder_offsets)

set_tests_properties(bad_load_test cluster_test herder_scale_test memory_budget_test
  PROPERTIES PROCESSORS 2)
set_tests_properties(quickstart_test cluster_upgrade_test PROPERTIES TIMEOUT 1800)  # they build
set_tests_properties(sync_versions_test herder_failover_test changes_test PROPERTIES TIMEOUT 1800)
set_tests_properties(cluster_upgrade_test PROPERTIES RUN_SERIAL TRUE)
# These run CMake in the build directory.
set_tests_properties(quickstart_test install_test package_test PROPERTIES RESOURCE_LOCK build)
set_tests_properties(package_test PROPERTIES TIMEOUT 3600)  # It has its own build.

# Pipelines with the sample plugin, and lists of broken ones.
add_custom_target(integration_plugins ALL)
add_dependencies(integration_plugins weir_test_plugins)
add_custom_target(integration_installable ALL)
add_dependencies(integration_installable weir_installable)

add_library(allocation_shim MODULE allocation_shim.cpp)
set_target_properties(allocation_shim PROPERTIES
  PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

add_executable(sink_driver sink_driver.cpp)
weir_unoptimized(sink_driver)
target_include_directories(sink_driver PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(sink_driver PRIVATE ${CMAKE_DL_LIBS})
set_target_properties(sink_driver PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
add_dependencies(sink_driver weir_plugin_http)
weir_script_test(http_sink_driven_test tests/integration/http_sink_test.py
  LABELS integration pipeline
  ENVIRONMENT WEIR_SINK_DRIVER=$<TARGET_FILE:sink_driver>
              WEIR_HTTP_PLUGIN=$<TARGET_FILE:weir_plugin_http>)
