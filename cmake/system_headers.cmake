# Rebuilds everything after an upgrade of a system header or of the compiler. A package gives its
# files the time at which it was built, so Ninja takes the old objects for current, and clang then
# refuses the precompiled headers. Every source includes a stamp, which system_headers.py
# changes at the start of a build if it finds such a change.
set(stamp ${PROJECT_BINARY_DIR}/system_headers.h)
weir_targets_below(${PROJECT_SOURCE_DIR} targets)
add_custom_target(weir_system_headers BYPRODUCTS ${stamp}
  COMMAND Python3::Interpreter ${CMAKE_CURRENT_LIST_DIR}/system_headers.py ${stamp}
          ${CMAKE_CXX_COMPILER} ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES}
  COMMENT "Checking the system headers" VERBATIM)
foreach(target ${targets})
  get_target_property(type ${target} TYPE)
  if(type MATCHES "UTILITY|INTERFACE_LIBRARY")
    continue()
  endif()
  add_dependencies(${target} weir_system_headers)
  # GCC uses a precompiled header only as the first include. That header includes the stamp.
  get_target_property(precompiled ${target} PRECOMPILE_HEADERS_REUSE_FROM)
  if(NOT (precompiled AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU"))
    target_compile_options(${target} PRIVATE "SHELL:-include \"${stamp}\"")
  endif()
endforeach()
