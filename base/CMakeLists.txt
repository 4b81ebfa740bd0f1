add_subdirectory(text)
add_subdirectory(time)
add_subdirectory(json)

find_package(fmt REQUIRED)
find_package(prometheus-cpp CONFIG REQUIRED)
weir_library(weir_base crc32c.cpp
  COLD ensure.cpp uuid.cpp format_version.cpp log.cpp log_hiding.cpp memory.cpp metrics.cpp
  LINK weir_json weir_text weir_time fmt::fmt spdlog isal prometheus-cpp::core)
