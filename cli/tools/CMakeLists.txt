find_package(PkgConfig REQUIRED)
pkg_check_modules(re2 REQUIRED IMPORTED_TARGET re2)

# What the tools share, then one file per tool.
weir_library(weir_tools
  admin_client.cpp
  cluster_queries.cpp
  connection.cpp
  coordinator_records.cpp
  errors.cpp
  java/hash_order.cpp
  java/scala_set.cpp
  java/text.cpp
  java/time.cpp
  java/uncaught.cpp
  leader_calls.cpp
  offset_json.cpp
  options.cpp
  output.cpp
  pattern.cpp
  registry.cpp
  subcommands.cpp
  table.cpp
  usage.cpp

  broker_api_versions.cpp
  delete_records.cpp
  entities/changes.cpp
  entities/configs.cpp
  entities/entity.cpp
  entities/quotas.cpp
  entities/resources.cpp
  entities/scram.cpp
  features.cpp
  get_offsets.cpp
  groups.cpp
  leader_election.cpp
  log_dirs.cpp
  metadata_quorum.cpp
  reassignment/reassign_partitions.cpp
  reassignment/reassignment_calls.cpp
  topics.cpp
  topics_describe.cpp
  transaction_admin/hanging.cpp
  transaction_admin/transaction_calls.cpp
  transaction_admin/transactions.cpp
  segments/batch_records.cpp
  segments/dump_log.cpp
  segments/findings.cpp
  segments/index_dump.cpp
  segments/log_dump.cpp
  segments/log_file.cpp
  segments/metadata_text.cpp
  segments/record_text.cpp
  segments/snapshot_dump.cpp
  console/client_settings.cpp
  console/console_consumer.cpp
  console/console_producer.cpp
  console/deserializer.cpp
  console/line_input.cpp
  console/line_reader.cpp
  console/message_formatter.cpp
  console/message_source.cpp
  console/record_sender.cpp
  console/stop_signals.cpp
  group_admin/consumer_groups.cpp
  group_admin/group_queries.cpp
  group_admin/group_reports.cpp
  group_admin/group_states.cpp
  group_admin/member_report.cpp
  group_admin/offset_csv.cpp
  group_admin/offset_deletion.cpp
  group_admin/offset_planner.cpp
  group_admin/offset_report.cpp
  group_admin/regex_check.cpp
  LINK weir_rpc weir_io_asio weir_config weir_controller_core weir_records_json weir_kafka
       PkgConfig::re2)
target_compile_definitions(weir_tools PUBLIC WEIR_VERSION="${PROJECT_VERSION}")
