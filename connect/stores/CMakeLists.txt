weir_library(weir_stores
  COLD position_json.cpp position_store.cpp component_store.cpp member_store.cpp private_file.cpp
  absent_components.cpp shared_call.cpp compacted_log.cpp log_cursor.cpp log_follower.cpp
  live_keys.cpp
  identity_store.cpp own_topic_ledger.cpp own_topic_watch.cpp owner_store.cpp
  LINK weir_base weir_kafka_clients weir_plugin weir_data)
