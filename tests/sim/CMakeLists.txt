# The simulation runs in the release build, for the number of seeds. `weir_sim` can be built in any.
weir_library(weir_sim_cluster world.cpp wire.cpp machine.cpp history.cpp referee.cpp cluster.cpp
  LINK weir_server weir_fault_disk)
# The clients take little of a run's time, and their coroutines are slow to optimize.
weir_library(weir_simulation session.cpp client.cpp clients.cpp transactions.cpp groups.cpp
  changes.cpp scenario.cpp stage.cpp scripts.cpp
  LINK weir_sim_cluster)
target_compile_options(weir_simulation PRIVATE -O0)
add_executable(weir_sim main.cpp)
target_link_libraries(weir_sim PRIVATE weir_simulation)

# The planted program has its own copies of some sources, and the linker takes the first definition.
# If the library has inlined a planted function into another source, add that one to plant.py.
add_custom_command(OUTPUT planted.cpp DEPENDS plant.py DEPFILE planted.d
  COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/plant.py planted.cpp
          ${PROJECT_SOURCE_DIR}/broker)
add_executable(weir_sim_planted main.cpp ${CMAKE_CURRENT_BINARY_DIR}/planted.cpp)
target_link_libraries(weir_sim_planted PRIVATE weir_simulation)
target_compile_options(weir_sim_planted PRIVATE -O0 -Wno-misleading-indentation)
target_link_options(weir_sim_planted PRIVATE LINKER:--allow-multiple-definition)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/planted.cpp PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON)
weir_prefer_optimized_instances(weir_sim weir_sim_cluster weir_io weir_network weir_log weir_raft
  weir_replication weir_api weir_server weir_config)
weir_prefer_optimized_instances(weir_sim_planted)
set_target_properties(weir_sim weir_sim_planted PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

if(WEIR_SANITIZE OR WEIR_FUZZ)
  set_target_properties(weir_sim_cluster weir_simulation weir_sim weir_sim_planted
    PROPERTIES EXCLUDE_FROM_ALL ON)
  return()
endif()
weir_add_test(sim_seeds LABELS sim cluster COMMAND weir_sim 1 300)
weir_add_test(sim_more_seeds FULL_ONLY LABELS sim cluster COMMAND weir_sim 301 1700 2
              PROPERTIES PROCESSORS 2)
weir_add_test(sim_test LABELS sim cluster
  COMMAND ${WEIR_PYTHON} tests/sim/sim_test.py $<TARGET_FILE:weir_sim>
          $<TARGET_FILE:weir_sim_planted>)
add_subdirectory(herder)
