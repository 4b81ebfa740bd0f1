# weir_library(NAME sources... COLD sources... LINK libraries...): a folder of the tree as a static
# library. Includes are written from the root of the repository: #include "broker/log/segment.hpp".
# COLD sources do no work per record or batch. They are optimized for size, which compiles faster.
function(weir_library name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "" "" "COLD;LINK")
  add_library(${name} STATIC ${ARG_UNPARSED_ARGUMENTS})
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)
  target_link_libraries(${name} PUBLIC ${ARG_LINK})
  if(NOT ARG_COLD)
    return()
  elseif(NOT CMAKE_BUILD_TYPE STREQUAL "Release")
    target_sources(${name} PRIVATE ${ARG_COLD})
  elseif(NOT ARG_UNPARSED_ARGUMENTS)
    target_sources(${name} PRIVATE ${ARG_COLD})
    target_compile_options(${name} PRIVATE ${WEIR_COLD_OPTIONS})
  else()
    # Options of single sources would exclude them from unity groups and precompiled headers.
    add_library(${name}_cold OBJECT ${ARG_COLD})
    target_include_directories(${name}_cold PRIVATE $<TARGET_PROPERTY:${name},INCLUDE_DIRECTORIES>)
    target_compile_definitions(${name}_cold PRIVATE $<TARGET_PROPERTY:${name},COMPILE_DEFINITIONS>)
    target_compile_options(${name}_cold PRIVATE ${WEIR_COLD_OPTIONS})
    target_link_libraries(${name}_cold PRIVATE ${ARG_LINK})
    target_sources(${name} PRIVATE $<TARGET_OBJECTS:${name}_cold>)
  endif()
endfunction()

# weir_plugin_library(NAME sources... LINK libraries...): a library that plugins may link too.
function(weir_plugin_library name)
  weir_library(${name} ${ARGN})
  set_target_properties(${name} PROPERTIES POSITION_INDEPENDENT_CODE ON)
  if(TARGET ${name}_cold)
    set_target_properties(${name}_cold PROPERTIES POSITION_INDEPENDENT_CODE ON)
  endif()
endfunction()

# The linker keeps the first copy of a template's instance, which might be that of a COLD source.
# Further arguments are libraries whose copies also come first.
function(weir_prefer_optimized_instances target)
  foreach(library weir_std_instances ${ARGN})
    target_link_options(${target} PRIVATE
      LINKER:--whole-archive,$<TARGET_FILE:${library}>,--no-whole-archive)
  endforeach()
  target_link_libraries(${target} PRIVATE weir_std_instances)
endfunction()

# The command that adds an optional part to this build.
function(weir_optional_command name into)
  file(RELATIVE_PATH build ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
  string(CONCAT command "tests/setup.sh --with ${name} && cmake -B ${build} && "
                        "cmake --build ${build} --target weir_plugin_${name}")
  set(${into} "${command}" PARENT_SCOPE)
endfunction()

# Writes bin/connectors/TYPE.optional, the command that `weir check` prints for a missing type.
function(weir_describe_optional name)
  set(types ${ARGN})
  if(NOT types)
    set(types ${name})
  endif()
  weir_optional_command(${name} command)
  foreach(type ${types})
    file(WRITE ${PROJECT_BINARY_DIR}/bin/connectors/${type}.optional "${command}")
  endforeach()
endfunction()

# weir_connector(NAME [OPTIONAL] sources... LINK libraries... [MODULES modules...]
# [TYPES types...]): a folder of connectors/ as the static library weir_connector_NAME, for tests,
# and as the plugin bin/connectors/NAME.so. The file plugin.cpp, which has the entry symbol, is in
# the plugin only.
#
# The target weir does not build an OPTIONAL connector, and needs none of its pkg-config MODULES.
# TYPES are its connector types (default: NAME).
function(weir_connector name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "OPTIONAL" "" "MODULES;TYPES;COLD;LINK")
  if(ARG_OPTIONAL)
    set_property(GLOBAL APPEND PROPERTY WEIR_OPTIONAL_CONNECTORS ${name})
    weir_describe_optional(${name} ${ARG_TYPES})
  else()
    set_property(GLOBAL APPEND PROPERTY WEIR_CONNECTORS weir_plugin_${name})
  endif()
  if(ARG_MODULES)
    find_package(PkgConfig REQUIRED)
    pkg_check_modules(weir_${name}_modules QUIET IMPORTED_TARGET GLOBAL ${ARG_MODULES})
    if(NOT weir_${name}_modules_FOUND)
      add_custom_target(weir_plugin_${name} VERBATIM
        COMMAND ${CMAKE_COMMAND} -E echo "the connector ${name} needs" ${ARG_MODULES}
                "- run tests/setup.sh --with ${name}, then cmake --preset again"
        COMMAND ${CMAKE_COMMAND} -E false)
      return()
    endif()
    list(APPEND ARG_LINK PkgConfig::weir_${name}_modules)
  endif()
  weir_plugin_library(weir_connector_${name} ${ARG_UNPARSED_ARGUMENTS}
                      COLD ${ARG_COLD} LINK ${ARG_LINK})
  target_link_libraries(weir_connector_${name} PUBLIC weir_data weir_json weir_limits weir_time)
  add_library(weir_plugin_${name} MODULE plugin.cpp)
  set_target_properties(weir_plugin_${name} PROPERTIES
    PREFIX "" OUTPUT_NAME ${name} CXX_VISIBILITY_PRESET hidden
    LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin/connectors)
  target_link_libraries(weir_plugin_${name} PRIVATE weir_connector_${name})
  weir_prefer_optimized_instances(weir_plugin_${name})
  # Each plugin keeps its copy of the static libraries private.
  target_link_options(weir_plugin_${name} PRIVATE -Wl,--exclude-libs,ALL)
endfunction()

# weir_targets_below(FOLDER VARIABLE): the targets of a folder and its subfolders.
function(weir_targets_below folder into)
  get_property(targets DIRECTORY ${folder} PROPERTY BUILDSYSTEM_TARGETS)
  get_property(children DIRECTORY ${folder} PROPERTY SUBDIRECTORIES)
  foreach(child ${children})
    weir_targets_below(${child} below)
    list(APPEND targets ${below})
  endforeach()
  set(${into} ${targets} PARENT_SCOPE)
endfunction()
