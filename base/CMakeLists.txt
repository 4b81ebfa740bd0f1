add_subdirectory(text)
add_subdirectory(time)
add_subdirectory(json)
add_subdirectory(tls)

# cmake/precompiled.cmake links this library to the targets that need it.
weir_plugin_library(weir_std_instances std_instances.cpp)
# Merging moves the alias of a destructor into another function's section. If the linker takes that
# function from another object, the alias becomes a null pointer.
get_target_property(options weir_std_instances COMPILE_OPTIONS)
list(FILTER options EXCLUDE REGEX "merge-functions")
set_property(TARGET weir_std_instances PROPERTY COMPILE_OPTIONS ${options})

find_package(fmt REQUIRED)
find_package(prometheus-cpp CONFIG REQUIRED)
weir_library(weir_base crc32c.cpp
  COLD ensure.cpp uuid.cpp format_version.cpp log.cpp log_hiding.cpp memory.cpp metrics.cpp
  log_levels.cpp refusal_log.cpp
  bounded_file.cpp
  LINK weir_json weir_text weir_time fmt::fmt spdlog isal prometheus-cpp::core)
add_subdirectory(http)
