# Tests of the program as a process, with real clients. They run against the release build; a part
# of them, that goes through every hand-over between threads, once more under ThreadSanitizer.
set(program weir)
if(WEIR_SANITIZE STREQUAL "thread")
  set(program weir_broker_only)
  add_executable(weir_broker_only broker_only.cpp)
  target_link_libraries(weir_broker_only PRIVATE weir_broker_verb)
  set(prefix tsan_)
  set(crash_arguments 3)  # cycles; fifty in the release build
  set(crash_transactions_arguments 12)  # and thirty
  set(cluster_arguments 5)
  set(topic_churn_arguments 60)
  set(options "TSAN_OPTIONS=suppressions=${CMAKE_CURRENT_SOURCE_DIR}/tsan.supp"
              "KAFKA_WEIR_SHARDS=4")
elseif(WEIR_SANITIZE OR WEIR_FUZZ)
  return()
endif()
set(postgres_crash_arguments 8)  # cycles; thirty and more by hand
set(tail_torture_arguments 20)  # cycles; more by hand
set(tests_with_tsan restart kcat metrics crash crash_transactions cluster topic_churn)

foreach(name restart compat crash crash_changes crash_transactions compaction name_reuse
        topic_churn
        bad_frames bad_batches bad_load bad_size config broker_options
        disk_fault disk_full docs examples pipeline_check pipeline_run kcat metrics partitions
        listeners quickstart pipeline_groups help install package
        tools dump_log console_tools consumer_groups_tool transaction_tools features
        postgres_golden postgres_differential postgres_crash postgres_interrupted postgres_slot
        postgres_tables dashboards postgres_guide
        postgres_large postgres_watch
        pipeline_files pipeline_status pipeline_terminal
        pipeline_tools sql pipeline_kafka pipeline_disk_full pipeline_http http_servers
        file_sink odd_lines transform transform_crash transform_postgres
        tail_torture restore
        cluster cluster_faults cluster_power cluster_replicas cluster_tools cluster_pipeline)
  set(test ${prefix}${name}_test)
  if(prefix AND NOT name IN_LIST tests_with_tsan)
    continue()
  endif()
  add_test(NAME ${test} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
           COMMAND /usr/bin/python3 tests/integration/${name}_test.py ${${name}_arguments})
  set_tests_properties(${test} PROPERTIES TIMEOUT 600 LABELS integration
    SKIP_RETURN_CODE 77
    ENVIRONMENT "WEIR_BIN=$<TARGET_FILE:${program}>;PYTHONDONTWRITEBYTECODE=1;${options}")
endforeach()
if(prefix)
  set_tests_properties(tsan_cluster_test PROPERTIES PROCESSORS 2)
else()
  # Pipelines with the sample plugin, and lists of broken ones.
  add_custom_target(integration_plugins ALL)
  add_dependencies(integration_plugins weir_test_plugins)
  add_custom_target(integration_installable ALL)
  add_dependencies(integration_installable weir_installable)
  add_executable(sink_driver sink_driver.cpp)
  target_include_directories(sink_driver PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(sink_driver PRIVATE ${CMAKE_DL_LIBS})
  set_target_properties(sink_driver PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  add_dependencies(sink_driver weir_plugin_http)
  add_test(NAME http_sink_driven_test WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
           COMMAND /usr/bin/python3 tests/integration/http_sink_test.py)
  set_tests_properties(http_sink_driven_test PROPERTIES TIMEOUT 600 LABELS integration
    ENVIRONMENT "WEIR_SINK_DRIVER=$<TARGET_FILE:sink_driver>;PYTHONDONTWRITEBYTECODE=1;\
WEIR_HTTP_PLUGIN=$<TARGET_FILE:weir_plugin_http>")
  set_tests_properties(bad_load_test transaction_tools_test cluster_test PROPERTIES PROCESSORS 2)
  set_tests_properties(quickstart_test PROPERTIES TIMEOUT 1800)  # it builds
  # These run CMake in the build directory.
  set_tests_properties(quickstart_test install_test package_test PROPERTIES RESOURCE_LOCK build)
endif()
