# WEIR_PRECOMPILE: the standard library, fmt and GoogleTest are parsed once, not once per source.
# A precompiled header only fits sources with the same flags, so there is one for each kind.
option(WEIR_PRECOMPILE "Precompile the headers that most sources include" ON)
if(NOT WEIR_PRECOMPILE)
  return()
endif()

set(plugin_headers
  <algorithm> <array> <atomic> <bit> <charconv> <chrono> <cmath> <condition_variable> <coroutine>
  <cstring> <deque> <expected> <filesystem> <fstream> <functional> <limits> <map> <memory> <mutex>
  <optional> <set> <span> <sstream> <string> <string_view> <thread> <unordered_map>
  <unordered_set> <utility> <variant> <vector>)
set(program_headers ${plugin_headers} <fmt/format.h>)
set(test_headers ${program_headers} <random> <gmock/gmock.h> <gtest/gtest.h>)

file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/empty.cpp CONTENT "")
weir_targets_below(${PROJECT_SOURCE_DIR} targets)
foreach(target ${targets})
  get_target_property(type ${target} TYPE)
  get_target_property(sources ${target} SOURCES)
  get_target_property(libraries ${target} LINK_LIBRARIES)
  get_target_property(is_plugin ${target} POSITION_INDEPENDENT_CODE)
  get_target_property(options ${target} COMPILE_OPTIONS)
  if(NOT (type MATCHES "STATIC_LIBRARY|EXECUTABLE" OR target MATCHES "_cold$") OR
     sources MATCHES "\\.c(;|$)" OR target STREQUAL "weir_std_instances" OR
     (options MATCHES "-O1" AND CMAKE_BUILD_TYPE STREQUAL "Debug"))
    continue()
  elseif(is_plugin)
    set(kind plugin)
  elseif(libraries MATCHES "GTest::")
    set(kind test)
  else()
    set(kind program)
  endif()
  set(owner weir_${kind}_headers)
  set(flags "")
  if("-O0" IN_LIST options)
    set(owner weir_unoptimized_${kind}_headers)
    set(flags -O0)
  elseif("-Oz" IN_LIST options)
    set(owner weir_cold_${kind}_headers)
    set(flags -Oz)
  endif()
  set(headers ${${kind}_headers})
  if(NOT "-O0" IN_LIST options OR CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    list(APPEND headers ${PROJECT_SOURCE_DIR}/base/std_instances.hpp)
    target_link_libraries(${target} PRIVATE weir_std_instances)
  endif()
  if(NOT TARGET ${owner})
    add_library(${owner} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/empty.cpp)
    set_target_properties(${owner} PROPERTIES POSITION_INDEPENDENT_CODE ${is_plugin})
    target_precompile_headers(${owner} PRIVATE ${headers})
    target_compile_options(${owner} PRIVATE ${flags}
      "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")  # for ccache
    target_compile_definitions(${owner} PRIVATE FMT_SHARED)
    if(kind STREQUAL "test")
      find_package(GTest REQUIRED)
      target_link_libraries(${owner} PRIVATE GTest::gtest)  # for its definitions
    endif()
  endif()
  # GCC ignores the header unless the macros that it tests are the same.
  target_compile_definitions(${target} PRIVATE FMT_SHARED)
  target_precompile_headers(${target} REUSE_FROM ${owner})
endforeach()
