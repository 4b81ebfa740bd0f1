# Benchmarks: only of a build that is as fast as what users run.
if(WEIR_SANITIZE OR WEIR_FUZZ)
  return()
endif()

add_executable(weir_floor floor.cpp)
target_link_libraries(weir_floor PRIVATE weir_base)
find_package(benchmark REQUIRED)
add_executable(weir_micro micro/input.cpp micro/batches.cpp micro/connectors.cpp micro/messages.cpp
  micro/sql.cpp micro/state.cpp micro/transforms.cpp)
target_link_libraries(weir_micro PRIVATE weir_log weir_connector_file weir_connector_generator
  weir_smt weir_state weir_streams weir_converters benchmark::benchmark_main)
add_executable(weir_postgres_events micro/postgres_events.cpp)
target_link_libraries(weir_postgres_events PRIVATE weir_connector_postgres weir_converters
  benchmark::benchmark_main)
set_target_properties(weir_postgres_events PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bench)
add_executable(weir_worker_speed worker_speed.cpp)
target_link_libraries(weir_worker_speed PRIVATE weir_worker weir_server)
add_executable(weir_http_sink_bench http_sink_bench.cpp)
target_link_libraries(weir_http_sink_bench PRIVATE weir_connector_http)
add_executable(weir_postgres_snapshot postgres_snapshot.cpp)
target_link_libraries(weir_postgres_snapshot PRIVATE weir_connector_postgres)
set_target_properties(weir_postgres_snapshot PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bench)
add_executable(weir_http_counter http_counter.cpp)
target_link_libraries(weir_http_counter PRIVATE weir_connector_http)
add_executable(weir_file_lines micro/file_lines.cpp)
target_link_libraries(weir_file_lines PRIVATE weir_connector_file weir_plugin
  benchmark::benchmark_main)
set_target_properties(weir_floor weir_micro weir_worker_speed weir_http_sink_bench
  weir_http_counter weir_file_lines PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bench)

# What ctest runs keeps the harness from rotting; its numbers mean nothing.
function(weir_bench_test name)
  weir_add_test(${name} FULL_ONLY LABELS bench ENVIRONMENT WEIR_BIN=$<TARGET_FILE:weir>
                COMMAND ${ARGN})
endfunction()
set(python ${WEIR_PYTHON})
set(results ${CMAKE_BINARY_DIR}/bench)
weir_bench_test(bench_quick_kafka ${python} tests/bench/run.py --quick --systems weir-commit,kafka
                --directory ${results}/bench_quick_kafka PROPERTIES PROCESSORS 2)
weir_bench_test(bench_quick ${python} tests/bench/run.py --quick --systems weir-commit,weir-os
                --directory ${results}/bench_quick)
weir_bench_test(bench_micro weir_micro --benchmark_min_time=0.01)
weir_bench_test(bench_http_sink weir_http_sink_bench 50000)
weir_bench_test(bench_test ${python} tests/bench/bench_test.py)
weir_bench_test(kbench_test tests/bench/build.sh --test)
weir_bench_test(bench_capture ${python} tests/bench/capture.py --quick
                --directory ${results}/capture)
weir_bench_test(bench_mysql ${python} tests/bench/mysql.py --quick --directory ${results}/mysql
                PROPERTIES PROCESSORS 2)
weir_bench_test(bench_sync ${python} tests/bench/sync.py --quick --directory ${results}/sync)
weir_bench_test(bench_three_nodes ${python} tests/bench/three_nodes.py --quick --without-kafka)
weir_bench_test(bench_views ${python} tests/bench/views.py --quick --directory ${results}/views)
weir_bench_test(bench_tpch ${python} tests/bench/tpch.py --quick --directory ${results}/tpch)
weir_bench_test(bench_security ${python} tests/bench/security.py --quick --without-kafka
                --repetitions 1)
weir_bench_test(bench_connectors ${python} tests/bench/connectors.py --connectors 20
                --without-connect)
weir_bench_test(bench_avro ${python} tests/bench/avro.py --quick --directory ${results}/avro)
weir_bench_test(bench_iceberg ${python} tests/bench/iceberg.py --quick
  --directory ${results}/iceberg)
weir_bench_test(bench_lake ${python} tests/bench/lake.py --quick --directory ${results}/lake)
weir_bench_test(bench_tools ${python} tests/bench/tools.py --runs 1)
weir_bench_test(bench_transforms ${python} tests/bench/transforms.py --quick
                --directory ${results}/transforms)
weir_bench_test(bench_summary ${python} tests/bench/summary.py --quick --only broker,transform
                --directory ${results}/summary PROPERTIES PROCESSORS 2)
