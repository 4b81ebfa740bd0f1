# Ours beside Apache Kafka and PostgreSQL.
if(WEIR_SANITIZE STREQUAL "thread" OR WEIR_FUZZ)
  return()
endif()

# Also under ASan, because a read of freed memory in the planner rarely changes a result.
add_executable(view_driver view_driver.cpp)
weir_unoptimized(view_driver)
target_link_libraries(view_driver PRIVATE weir_views)
set_target_properties(view_driver PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
if(WEIR_SANITIZE)
  set(view_seeds 6)
endif()
weir_add_test(views_differential_test LABELS sql TIMEOUT 1800
              COMMAND ${WEIR_PYTHON} tests/differential/views_differential_test.py ${view_seeds}
              ENVIRONMENT WEIR_VIEW_DRIVER=$<TARGET_FILE:view_driver>)
if(WEIR_SANITIZE)
  return()
endif()

# Skipped loudly without Java or Maven.
weir_script_test(differential_test tests/differential/differential_test.py
                 FULL_ONLY LABELS kafka broker)
weir_script_test(mixed_cluster_test tests/differential/mixed_cluster_test.py
                 FULL_ONLY LABELS kafka cluster)

add_executable(sql_evaluate sql_evaluate.cpp)
weir_unoptimized(sql_evaluate)
target_link_libraries(sql_evaluate PRIVATE weir_sql)
set_target_properties(sql_evaluate PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
weir_script_test(sql_differential_test tests/differential/sql_differential_test.py LABELS sql
                 ENVIRONMENT WEIR_SQL_EVALUATE=$<TARGET_FILE:sql_evaluate>)
