# Declares tests. tests/README.md describes the tiers and the labels.
set(WEIR_PYTHON ${PROJECT_SOURCE_DIR}/tests/python)

# weir_add_test(NAME LABELS labels... COMMAND command... [FULL_ONLY] [TIMEOUT seconds]
#               [ENVIRONMENT variables...] [PROPERTIES name value...]): registers a test with ctest.
# Exit status 77 means skipped. In a sanitizer build, the name gets a prefix and one label replaces
# the others, so that one ctest run can cover all builds.
function(weir_add_test name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "FULL_ONLY" "TIMEOUT"
                        "LABELS;COMMAND;ENVIRONMENT;PROPERTIES")
  if(WEIR_SANITIZE STREQUAL "thread")
    set(name tsan_${name})
    set(ARG_LABELS tsan)
  elseif(WEIR_SANITIZE)
    set(name asan_${name})
    set(ARG_LABELS sanitize)
  endif()
  if(ARG_FULL_ONLY)
    list(APPEND ARG_LABELS full_only)
  endif()
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 600)
  endif()
  add_test(NAME ${name} COMMAND ${ARG_COMMAND} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES TIMEOUT ${ARG_TIMEOUT} LABELS "${ARG_LABELS}"
    SKIP_RETURN_CODE 77 ENVIRONMENT "PYTHONDONTWRITEBYTECODE=1;${ARG_ENVIRONMENT}"
    ${ARG_PROPERTIES})
endfunction()

# weir_script_test(NAME SCRIPT ... as weir_add_test): a Python script that runs the program.
# SCRIPT is a list of the path and its arguments.
function(weir_script_test name script)
  weir_add_test(${name} COMMAND ${WEIR_PYTHON} ${script}
                ENVIRONMENT WEIR_BIN=$<TARGET_FILE:weir> ${ARGN})
endfunction()

# weir_unoptimized(TARGETS...): test code, which takes longer to optimize than to run.
function(weir_unoptimized)
  if(CMAKE_BUILD_TYPE STREQUAL "Debug")
    return()
  endif()
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE -O0)
  endforeach()
endfunction()

# weir_optimized(TARGETS...): optimizes code that property tests call millions of times in the
# debug build. The ThreadSanitizer build does not run those tests.
function(weir_optimized)
  if(WEIR_SANITIZE STREQUAL "thread")
    return()
  endif()
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE $<$<CONFIG:Debug>:-O1>)
  endforeach()
endfunction()

# weir_test(NAME sources... LINK libraries...): a GoogleTest program.
function(weir_test name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "LINK")
  find_package(GTest REQUIRED)
  add_executable(${name} ${ARG_UNPARSED_ARGUMENTS})
  weir_unoptimized(${name})
  set_target_properties(${name} PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  target_link_libraries(${name} PRIVATE ${ARG_LINK} GTest::gtest GTest::gmock GTest::gtest_main)
  # GCC warns of the `else` in GoogleTest's macros.
  target_compile_options(${name} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-dangling-else>)
  weir_add_test(${name} LABELS unit COMMAND ${name})
endfunction()

# weir_fuzz(NAME sources... LINK libraries... [PROPERTIES name value...]): a fuzz target. With
# WEIR_FUZZ it is a libFuzzer program. Otherwise tests/fuzz/driver.cpp runs it as a test.
function(weir_fuzz name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "LINK;PROPERTIES")
  if(WEIR_FUZZ)
    add_executable(${name} ${ARG_UNPARSED_ARGUMENTS}
      ${PROJECT_SOURCE_DIR}/tests/fuzz/corpus.cpp)
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
  else()
    add_executable(${name} ${ARG_UNPARSED_ARGUMENTS})
    weir_unoptimized(${name})
    target_link_libraries(${name} PRIVATE weir_fuzz_driver)
    weir_add_test(${name} LABELS fuzz COMMAND ${name} PROPERTIES ${ARG_PROPERTIES})
  endif()
  target_link_libraries(${name} PRIVATE ${ARG_LINK})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/fuzz)
endfunction()
