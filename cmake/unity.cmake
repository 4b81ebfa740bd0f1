# WEIR_UNITY: sources are compiled in the groups that unity.py chooses. That makes a full build
# faster, and the rebuild of one changed file slower.
option(WEIR_UNITY "Compile several sources of a target at once" ON)
if(NOT WEIR_UNITY)
  return()
endif()

weir_targets_below(${CMAKE_CURRENT_SOURCE_DIR} targets)
set(lines "")
foreach(target ${targets})
  get_target_property(type ${target} TYPE)
  if(type STREQUAL "UTILITY" OR type STREQUAL "INTERFACE_LIBRARY")
    continue()
  endif()
  get_target_property(sources ${target} SOURCES)
  get_target_property(folder ${target} SOURCE_DIR)
  string(APPEND lines "${target};${folder};${sources}\n")
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP
    UNITY_BUILD_RELOCATABLE ${PROJECT_IS_TOP_LEVEL})  # for ccache
endforeach()
file(WRITE ${PROJECT_BINARY_DIR}/unity-targets.txt "${lines}")
execute_process(COMMAND ${Python3_EXECUTABLE} ${CMAKE_CURRENT_LIST_DIR}/unity.py
                        ${PROJECT_BINARY_DIR}
                INPUT_FILE ${PROJECT_BINARY_DIR}/unity-targets.txt
                OUTPUT_FILE ${PROJECT_BINARY_DIR}/unity-groups.cmake COMMAND_ERROR_IS_FATAL ANY)
include(${PROJECT_BINARY_DIR}/unity-groups.cmake)
