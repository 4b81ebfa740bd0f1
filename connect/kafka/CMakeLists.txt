find_package(PkgConfig REQUIRED)
pkg_check_modules(rdkafka REQUIRED IMPORTED_TARGET rdkafka)
weir_library(weir_kafka handle.cpp admin.cpp producer.cpp consumer.cpp message_batch.cpp
  offsets.cpp java_settings.cpp
  LINK weir_base PkgConfig::rdkafka)
# The worker's clients, which use either librdkafka or the built-in client.
weir_library(weir_kafka_clients client_choice.cpp group_consumer.cpp reset_log.cpp
  wake_signal.cpp builtin/admin.cpp builtin/conversions.cpp builtin/producer.cpp builtin/reader.cpp
  builtin/settings.cpp
  LINK weir_kafka weir_client weir_config)
