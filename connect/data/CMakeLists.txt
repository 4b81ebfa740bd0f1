weir_plugin_library(weir_data arena.cpp decimal.cpp number_text.cpp schema.cpp value.cpp
  column_types.cpp key_order.cpp toast_placeholder.cpp connect_text.cpp array_reader.cpp
  LINK weir_text weir_json weir_md5 weir_time)
weir_library(weir_column_types COLD types_header.cpp LINK weir_data weir_base weir_memory_store)
weir_library(weir_memory_store memory_store.cpp)
