weir_library(weir_data arena.cpp base64.cpp decimal.cpp number_text.cpp schema.cpp value.cpp
  column_types.cpp LINK weir_base)
