add_subdirectory(client)

find_package(Boost 1.81 CONFIG REQUIRED)
find_package(Threads REQUIRED)
weir_library(weir_http
  COLD target.cpp router.cpp handler_pool.cpp server.cpp
  LINK weir_base weir_http_client weir_http_gate weir_limits Boost::headers Threads::Threads)
