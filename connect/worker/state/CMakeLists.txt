weir_library(weir_state change_buffer.cpp chunked_map.cpp durable_store.cpp format.cpp
  logged_map.cpp state_file.cpp undo_log.cpp
  COLD file_check.cpp restore.cpp peek.cpp state_file_opening.cpp state_topic.cpp
  LINK weir_base weir_data weir_memory_store weir_kafka_clients weir_pipeline lmdb sodium)
