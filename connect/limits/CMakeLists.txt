find_package(Threads REQUIRED)
weir_plugin_library(weir_limits
  COLD admission.cpp limit.cpp process_limits.cpp threads.cpp timed_call.cpp
  LINK weir_text Threads::Threads)
