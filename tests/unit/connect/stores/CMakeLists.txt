weir_test(connect_stores_test position_json_test.cpp component_store_test.cpp member_store_test.cpp
  absent_components_test.cpp shared_call_test.cpp own_topic_ledger_test.cpp
  LINK weir_stores weir_converters)
