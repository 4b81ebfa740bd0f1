weir_test(kafka_gateway_test java_settings_test.cpp builtin_settings_test.cpp
  LINK weir_kafka_clients)
