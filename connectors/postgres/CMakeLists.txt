# plugin.cpp has the entry symbol; it is in the plugin only.
find_package(PkgConfig REQUIRED)
pkg_check_modules(libpq REQUIRED IMPORTED_TARGET GLOBAL libpq)
pkg_check_modules(libpqxx REQUIRED IMPORTED_TARGET GLOBAL libpqxx)
find_package(Threads REQUIRED)

weir_connector(postgres
  database/connection.cpp database/replication.cpp sink/column_limit.cpp sink/record_router.cpp
  sink/row_mapping.cpp sink/row_parameters.cpp sink/sink.cpp sink/table_set.cpp
  sink/namesakes.cpp sink/table_writer.cpp sink/value_text.cpp
  source/dialect.cpp source/exact/exact_events.cpp source/pgoutput/decoder.cpp
  source/pgoutput/relation_cache.cpp source/position_writer.cpp source/snapshot/backfill.cpp
  source/snapshot/block_queue.cpp source/snapshot/chunk_reader.cpp source/snapshot/copy_text.cpp
  source/snapshot/progress.cpp source/snapshot/reader.cpp source/snapshot/row_order.cpp
  source/snapshot/snapshot.cpp source/snapshot/watermark.cpp source/snapshot/window.cpp
  source/snapshot_phase.cpp source/source.cpp source/stream/assembler.cpp
  source/stream/key_collisions.cpp source/stream_events.cpp source/stream_phase.cpp
  COLD database/catalogue.cpp database/catalogue_publications.cpp database/catalogue_tables.cpp
  database/confined_dsn.cpp database/definition_stamp.cpp database/dsn.cpp database/failure.cpp
  database/open_transactions.cpp database/opening.cpp database/session.cpp database/table_parts.cpp
  database/used_types.cpp sink/cautions.cpp sink/check.cpp sink/column_history.cpp
  sink/constraint_keeper.cpp sink/evolution.cpp sink/evolution_plan.cpp sink/field_lists.cpp
  sink/hidden_columns.cpp sink/kept_rows.cpp sink/shared_columns.cpp sink/source_columns.cpp
  sink/keyless_loads.cpp sink/later_columns.cpp
  sink/options.cpp sink/other_writers.cpp sink/outline.cpp sink/parent_names.cpp
  sink/parent_parts.cpp sink/part_builder.cpp sink/part_sql.cpp sink/plan_draft.cpp
  sink/record_shape.cpp sink/rename_plan.cpp sink/row_statement.cpp sink/schema_follower.cpp
  sink/sink_plan.cpp
  sink/table_clearing.cpp sink/table_contents.cpp sink/table_note.cpp sink/table_notes.cpp
  sink/table_tree.cpp sink/target_database.cpp sink/target_table.cpp sink/type_checks.cpp
  sink/written_columns.cpp source/backfill_requests.cpp source/check.cpp source/commit_wait.cpp
  source/ddl_probe.cpp source/exact/column_numbers.cpp source/exact/definition.cpp
  source/exact/exact_tables.cpp source/exact/keyless_pass.cpp source/exact/partition_family.cpp
  source/heartbeat.cpp source/loading_topics.cpp source/metrics.cpp
  source/open_stream.cpp source/option_edits.cpp source/option_table.cpp source/options.cpp
  source/partition_lists.cpp source/publication/column_memory.cpp source/publication/findings.cpp
  source/publication/handover.cpp source/publication/known_tables.cpp
  source/publication/name_findings.cpp source/publication/publication_plan.cpp
  source/publication/server_findings.cpp source/publication/signal_findings.cpp
  source/publication/table_drift.cpp source/publication/table_survey.cpp
  source/publication/topic_naming.cpp source/removal.cpp source/server_watch.cpp
  source/signal_performer.cpp source/slot/position.cpp source/slot/statements.cpp
  source/slot/verdict.cpp source/slot_mark.cpp source/snapshot/backfill_queue.cpp
  source/snapshot/backfill_state.cpp source/snapshot/chunk_query.cpp source/snapshot/key_order.cpp
  source/snapshot/mode.cpp source/snapshot/plan.cpp source/snapshot/request.cpp
  source/snapshot/table_probe.cpp source/source_hooks.cpp source/source_offsets.cpp
  source/source_plan.cpp source/source_state.cpp source/table_follower.cpp source/table_reading.cpp
  source/topic_flaws.cpp verify/catch_up.cpp verify/common_form.cpp verify/compared_tables.cpp
  verify/cutover.cpp verify/definition_gaps.cpp verify/provided_cutover.cpp verify/provided_rows.cpp
  verify/provided_source.cpp verify/provided_tables.cpp verify/quiet_source.cpp
  verify/record_steps.cpp verify/row_scan.cpp verify/schema_comparison.cpp
  verify/side_queries.cpp verify/source_tables.cpp verify/table_comparison.cpp verify/table_plan.cpp
  verify/target_survey.cpp verify/verify.cpp verify/view_query.cpp
  LINK weir_capture weir_cdc PkgConfig::libpqxx PkgConfig::libpq Threads::Threads)
# Names of theirs are other things in headers that they do not know (cmake/unity.cmake).
set_source_files_properties(source/option_table.cpp source/slot/statements.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
