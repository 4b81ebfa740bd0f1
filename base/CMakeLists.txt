add_subdirectory(text)
add_subdirectory(time)
add_subdirectory(json)
add_subdirectory(tls)

# cmake/precompiled.cmake links this library to the targets that need it.
weir_plugin_library(weir_std_instances std_instances.cpp)

weir_plugin_library(weir_bounded_file COLD bounded_file.cpp)

find_package(fmt REQUIRED)
find_package(prometheus-cpp CONFIG REQUIRED)
weir_plugin_library(weir_crc crc32c.cpp LINK isal)
weir_library(weir_base
  COLD ensure.cpp uuid.cpp format_version.cpp log.cpp log_hiding.cpp memory.cpp metrics.cpp
  log_levels.cpp refusal_log.cpp
  LINK weir_bounded_file weir_crc weir_json weir_text weir_time fmt::fmt spdlog
  prometheus-cpp::core)
add_subdirectory(http)
