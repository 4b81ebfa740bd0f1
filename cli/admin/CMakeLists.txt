weir_library(weir_admin
  COLD acl_calls.cpp admin_client.cpp bootstrap.cpp client_properties.cpp cluster_queries.cpp
       errors.cpp group_queries.cpp leader_calls.cpp node_queries.cpp java/hash_order.cpp
       java/scala_set.cpp java/text.cpp java/time.cpp java/uncaught.cpp
  LINK weir_protocol weir_kafka weir_rpc weir_io_asio weir_config_files weir_records_json
       weir_security)
