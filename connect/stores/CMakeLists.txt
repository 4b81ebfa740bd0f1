weir_library(weir_stores
  COLD position_json.cpp position_store.cpp component_store.cpp member_store.cpp
  absent_components.cpp
  LINK weir_base weir_kafka weir_plugin weir_data)
