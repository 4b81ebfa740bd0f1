weir_library(weir_tool_support
  COLD connection.cpp offset_json.cpp options.cpp pattern.cpp subcommands.cpp table.cpp usage.cpp
  LINK weir_admin weir_standard_io weir_records_json)

# The tools that handle each record of a topic or a file, and so have to be fast.
weir_library(weir_record_tools segments/batch_records.cpp segments/log_dump.cpp
  segments/log_file.cpp segments/record_text.cpp console/console_consumer.cpp
  console/console_producer.cpp console/deserializer.cpp console/line_input.cpp
  console/line_reader.cpp console/message_formatter.cpp console/message_source.cpp
  console/record_sender.cpp
  COLD coordinator_records.cpp segments/dump_log.cpp segments/findings.cpp segments/index_dump.cpp
       segments/metadata_text.cpp segments/snapshot_dump.cpp console/client_settings.cpp
  LINK weir_tool_support weir_controller_core weir_records_json weir_kafka)

weir_library(weir_tools
  COLD registry.cpp broker_api_versions.cpp cluster.cpp delete_records.cpp entities/changes.cpp
       entities/configs.cpp entities/entity.cpp entities/quotas.cpp entities/resources.cpp
       entities/scram.cpp features.cpp get_offsets.cpp groups.cpp leader_election.cpp log_dirs.cpp
       metadata_quorum.cpp reassignment/reassign_partitions.cpp reassignment/reassignment_calls.cpp
       topics.cpp topics_describe.cpp transaction_admin/hanging.cpp
       transaction_admin/transaction_calls.cpp transaction_admin/transactions.cpp
       group_admin/consumer_groups.cpp group_admin/group_reports.cpp group_admin/group_states.cpp
       group_admin/member_report.cpp group_admin/offset_csv.cpp group_admin/offset_deletion.cpp
       group_admin/offset_planner.cpp group_admin/offset_report.cpp group_admin/regex_check.cpp
       acl_admin/acls.cpp acl_admin/selection.cpp
  LINK weir_security weir_record_tools weir_regex)
