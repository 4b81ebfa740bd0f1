weir_test(postgres_database_test database/failure_test.cpp database/dsn_test.cpp
  database/sql_session_test.cpp private_server.cpp LINK weir_connector_postgres)
weir_test(postgres_copy_text_test source/snapshot/copy_text_test.cpp LINK weir_connector_postgres)
weir_test(postgres_snapshot_parts_test source/snapshot/snapshot_parts_test.cpp
  LINK weir_connector_postgres)
weir_test(postgres_snapshot_test source/snapshot/snapshot_test.cpp private_server.cpp
  LINK weir_connector_postgres)
weir_test(postgres_window_test source/snapshot/window_test.cpp LINK weir_connector_postgres)
weir_test(postgres_publication_test source/publication/known_tables_test.cpp
  source/publication/column_memory_test.cpp source/publication/publication_test.cpp
  LINK weir_connector_postgres)
weir_test(postgres_backfill_test source/snapshot/backfill_test.cpp private_server.cpp
  LINK weir_connector_postgres)
weir_test(postgres_pgoutput_test source/pgoutput/pgoutput_test.cpp LINK weir_connector_postgres)
weir_test(postgres_assembler_test source/stream/assembler_test.cpp
  source/stream/transaction_log_test.cpp LINK weir_connector_postgres)
weir_test(postgres_position_test source/slot/slot_test.cpp source/option_edits_test.cpp
  source/partition_lists_test.cpp LINK weir_connector_postgres)
weir_test(postgres_check_test source/check_test.cpp private_server.cpp LINK weir_connector_postgres)
weir_test(postgres_metrics_test source/metrics_test.cpp private_server.cpp
  LINK weir_connector_postgres)
weir_test(postgres_events_test source/events/event_rig.cpp source/events/golden_test.cpp
  source/events/event_writer_test.cpp types/types_test.cpp source/events/options_test.cpp
  source/events/record_form_test.cpp source/events/exact_test.cpp
  LINK weir_connector_postgres weir_converters weir_plugin)
weir_test(postgres_source_options_test source/source_options_test.cpp source/source_rig.cpp
  private_server.cpp LINK weir_connector_postgres weir_plugin)
weir_test(postgres_source_test source/source_test.cpp database/sessions_test.cpp
  source/source_rig.cpp private_server.cpp LINK weir_connector_postgres weir_plugin)
weir_test(postgres_source_publication_test source/source_publication_test.cpp source/source_rig.cpp
  private_server.cpp LINK weir_connector_postgres weir_plugin)
weir_test(postgres_verbs_test source/snapshot/request_test.cpp verify/verify_test.cpp
  source/signals/signal_test.cpp LINK weir_connector_postgres)
weir_test(postgres_sink_test sink/value_text_test.cpp sink/sink_test.cpp
  sink/evolution_plan_test.cpp sink/written_columns_test.cpp private_server.cpp
  sink/keyless_loads_test.cpp sink/column_limit_test.cpp sink/source_columns_test.cpp
  LINK weir_connector_postgres weir_converters weir_connector_suite)
target_compile_definitions(postgres_sink_test PRIVATE
  WEIR_POSTGRES_PLUGIN="$<TARGET_FILE:weir_plugin_postgres>")
add_dependencies(postgres_sink_test weir_plugin_postgres)
