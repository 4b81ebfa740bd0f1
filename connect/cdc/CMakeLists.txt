weir_plugin_library(weir_cdc event_parts.cpp field_list.cpp reduction.cpp suspect.cpp
  LINK weir_data)
