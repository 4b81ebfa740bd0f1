find_package(fmt REQUIRED)
find_package(prometheus-cpp CONFIG REQUIRED)
weir_library(weir_base ensure.cpp crc32c.cpp uuid.cpp format_version.cpp log.cpp log_hiding.cpp
  memory.cpp metrics.cpp glob.cpp nearest_name.cpp
  LINK fmt::fmt spdlog isal prometheus-cpp::core)
