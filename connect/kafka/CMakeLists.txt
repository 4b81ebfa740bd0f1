find_package(PkgConfig REQUIRED)
pkg_check_modules(rdkafka REQUIRED IMPORTED_TARGET rdkafka)
weir_library(weir_kafka handle.cpp producer.cpp consumer.cpp message_batch.cpp
  native_messages.cpp
  offsets.cpp
  COLD admin.cpp java_settings.cpp builtin/conversions.cpp builtin/relay.cpp builtin/security.cpp
  builtin/tokens.cpp
  LINK weir_base weir_client weir_config weir_http_client weir_limits PkgConfig::rdkafka)
# The worker's clients, which use either librdkafka or the built-in client.
weir_library(weir_kafka_clients client_choice.cpp group_consumer.cpp native_consumer.cpp
  reset_log.cpp partition_scan.cpp wake_signal.cpp builtin/producer.cpp builtin/reader.cpp
  COLD builtin/admin.cpp builtin/heartbeat_thread.cpp builtin/member.cpp builtin/settings.cpp
  builtin/partitioner.cpp first_gap.cpp
  LINK weir_kafka)
