# Benchmarks: only of a build that is as fast as what users run.
if(WEIR_SANITIZE OR WEIR_FUZZ)
  return()
endif()

add_executable(weir_floor floor.cpp)
target_link_libraries(weir_floor PRIVATE weir_base)
find_package(benchmark REQUIRED)
add_executable(weir_micro micro/input.cpp micro/batches.cpp micro/connectors.cpp micro/messages.cpp
  micro/sql.cpp micro/transforms.cpp)
target_link_libraries(weir_micro PRIVATE weir_log weir_connector_file weir_connector_generator
  weir_smt weir_streams weir_converters benchmark::benchmark_main)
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
add_test(NAME bench_micro COMMAND weir_micro --benchmark_min_time=0.01)
add_test(NAME bench_http_sink COMMAND weir_http_sink_bench 50000)
add_test(NAME bench_test COMMAND /usr/bin/python3 tests/bench/bench_test.py)
add_test(NAME kbench_test COMMAND tests/bench/build.sh --test)
function(quick_test name systems)
  add_test(NAME ${name} COMMAND /usr/bin/python3 tests/bench/run.py --quick --systems ${systems}
           --directory ${CMAKE_BINARY_DIR}/bench/${name})
endfunction()
quick_test(bench_quick weir-commit,weir-os)
quick_test(bench_quick_kafka weir-commit,kafka)
add_test(NAME bench_capture COMMAND /usr/bin/python3 tests/bench/capture.py --quick
         --directory ${CMAKE_BINARY_DIR}/bench/capture)
add_test(NAME bench_three_nodes COMMAND /usr/bin/python3 tests/bench/three_nodes.py --quick
         --without-kafka)
add_test(NAME bench_tools COMMAND /usr/bin/python3 tests/bench/tools.py --runs 1)
add_test(NAME bench_transforms COMMAND /usr/bin/python3 tests/bench/transforms.py
         --records 20000 --repetitions 1)
set_tests_properties(bench_micro bench_http_sink bench_test kbench_test bench_quick
  bench_quick_kafka bench_capture bench_three_nodes bench_tools bench_transforms PROPERTIES
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} TIMEOUT 600 LABELS bench SKIP_RETURN_CODE 77
  ENVIRONMENT "WEIR_BIN=$<TARGET_FILE:weir>;PYTHONDONTWRITEBYTECODE=1")
# Started early, so that it does not run alone at the end.
set_tests_properties(bench_quick_kafka PROPERTIES COST 1 PROCESSORS 2)
