weir_library(weir_herder_simulation
  COLD calm.cpp cluster.cpp file_editor.cpp group.cpp process.cpp referee.cpp storm.cpp
  LINK weir_herder_core)
add_executable(weir_herder_sim main.cpp)

# As in the parent folder, the linker prefers the planted copies of the core's functions.
add_custom_command(OUTPUT planted.cpp DEPENDS bugs.py ../plant.py DEPFILE planted.d
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/bugs.py planted.cpp
          ${PROJECT_SOURCE_DIR}/connect/herder/core)
add_executable(weir_herder_sim_planted main.cpp ${CMAKE_CURRENT_BINARY_DIR}/planted.cpp)
target_link_options(weir_herder_sim_planted PRIVATE LINKER:--allow-multiple-definition)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/planted.cpp PROPERTIES
  SKIP_UNITY_BUILD_INCLUSION ON)

foreach(program weir_herder_sim weir_herder_sim_planted)
  weir_unoptimized(${program})
  weir_prefer_optimized_instances(${program})
  target_link_libraries(${program} PRIVATE weir_herder_simulation)
  set_target_properties(${program} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
endforeach()

weir_add_test(herder_sim_test LABELS sim herder
  COMMAND ${WEIR_PYTHON} tests/sim/herder/herder_sim_test.py $<TARGET_FILE:weir_herder_sim>
          $<TARGET_FILE:weir_herder_sim_planted>)
