weir_plugin_library(weir_data arena.cpp decimal.cpp number_text.cpp schema.cpp value.cpp
  LINK weir_text)
weir_library(weir_column_types column_types.cpp LINK weir_data weir_base)
