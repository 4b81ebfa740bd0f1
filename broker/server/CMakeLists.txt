weir_library(weir_server COLD node.cpp checkpointer.cpp data_directory.cpp known_formats.cpp
  incarnation_file.cpp store_links.cpp
  engine.cpp quorum_member.cpp shard_parts.cpp jobs.cpp listener_set.cpp option_changes.cpp
  leftovers.cpp topic_policies.cpp service_options.cpp metrics.cpp health.cpp cluster_status.cpp
  certificates.cpp node_security.cpp private_listener.cpp token_keys.cpp
  LINK weir_api)

# The name under which other projects link the embedded broker.
add_library(weir::broker ALIAS weir_server)
target_compile_features(weir_server INTERFACE cxx_std_23)
