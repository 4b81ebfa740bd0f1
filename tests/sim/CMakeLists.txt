# The simulation runs in the release build, for the number of seeds. `weir_sim` can be built in any.
weir_library(weir_simulation world.cpp wire.cpp machine.cpp history.cpp referee.cpp session.cpp
  clients.cpp transactions.cpp changes.cpp scenario.cpp
  LINK weir_server weir_fault_disk)
add_executable(weir_sim main.cpp)
target_link_libraries(weir_sim PRIVATE weir_simulation)

# The planted program links its own copies of two libraries, so their objects are never taken.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(copies "")
foreach(library raft replication)
  get_target_property(sources weir_${library} SOURCES)
  list(TRANSFORM sources PREPEND ${PROJECT_SOURCE_DIR}/broker/${library}/)
  list(APPEND copies ${CMAKE_CURRENT_BINARY_DIR}/planted_${library}.cpp)
  add_custom_command(OUTPUT planted_${library}.cpp DEPENDS plant.py ${sources}
    COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_SOURCE_DIR}/plant.py planted_${library}.cpp
            ${sources})
endforeach()
add_executable(weir_sim_planted main.cpp ${copies})
target_link_libraries(weir_sim_planted PRIVATE weir_simulation)
set_source_files_properties(${copies} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
set_target_properties(weir_sim weir_sim_planted PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)

if(WEIR_SANITIZE OR WEIR_FUZZ)
  set_target_properties(weir_simulation weir_sim weir_sim_planted PROPERTIES EXCLUDE_FROM_ALL ON)
  return()
endif()
weir_add_test(sim_seeds LABELS sim cluster COMMAND weir_sim 1 300)
weir_add_test(sim_more_seeds FULL_ONLY LABELS sim cluster COMMAND weir_sim 301 1700 2
              PROPERTIES PROCESSORS 2)
weir_add_test(sim_test LABELS sim cluster
  COMMAND /usr/bin/python3 tests/sim/sim_test.py $<TARGET_FILE:weir_sim>
          $<TARGET_FILE:weir_sim_planted>)
