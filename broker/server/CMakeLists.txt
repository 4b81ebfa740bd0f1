weir_library(weir_server node.cpp checkpointer.cpp data_directory.cpp known_formats.cpp
  listener_set.cpp option_changes.cpp
  leftovers.cpp topic_policies.cpp service_options.cpp metrics.cpp health.cpp LINK weir_api)
