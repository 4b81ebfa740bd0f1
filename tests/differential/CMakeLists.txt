# Ours beside Apache Kafka and PostgreSQL, on the release build.
if(WEIR_SANITIZE OR WEIR_FUZZ)
  return()
endif()
# Skipped loudly without Java or Maven.
foreach(script differential_test.py mixed_cluster_test.py)
  get_filename_component(test ${script} NAME_WE)
  add_test(NAME ${test} COMMAND /usr/bin/python3 tests/differential/${script}
           WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${test} PROPERTIES TIMEOUT 600 LABELS integration SKIP_RETURN_CODE 77
    ENVIRONMENT "WEIR_BIN=$<TARGET_FILE:weir>;PYTHONDONTWRITEBYTECODE=1")
endforeach()

add_executable(sql_evaluate sql_evaluate.cpp)
target_link_libraries(sql_evaluate PRIVATE weir_sql)
set_target_properties(sql_evaluate PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
add_test(NAME sql_differential_test
         COMMAND /usr/bin/python3 tests/differential/sql_differential_test.py
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(sql_differential_test PROPERTIES TIMEOUT 600 LABELS integration
  ENVIRONMENT "WEIR_SQL_EVALUATE=$<TARGET_FILE:sql_evaluate>;PYTHONDONTWRITEBYTECODE=1")
