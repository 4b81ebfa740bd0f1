weir_library(weir_client_core core/cluster_core.cpp core/client_core.cpp core/client_cluster.cpp
  core/client_transaction.cpp core/client_produce.cpp core/record_queue.cpp core/link.cpp
  core/client_offsets.cpp core/transaction_state.cpp core/fetch_core.cpp core/fetched_records.cpp
  COLD core/admin_core.cpp core/assignors.cpp core/group_core.cpp core/group_offsets.cpp
  core/group_topics.cpp LINK weir_protocol)
weir_library(weir_client connections.cpp producer.cpp reader.cpp socket.cpp
  COLD admin.cpp member.cpp secure_socket.cpp tunnel.cpp LINK weir_client_core weir_security)
