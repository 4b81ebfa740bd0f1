# plugin.cpp has the entry symbol; it is in the plugin only.
find_package(Threads REQUIRED)

weir_connector(mysql OPTIONAL
  binlog/assembler.cpp binlog/compression.cpp binlog/event.cpp binlog/rows.cpp model/gtid_set.cpp
  binlog/statement_maps.cpp server/binlog_feed.cpp server/session.cpp snapshot/backfill.cpp
  snapshot/chunk_reader.cpp snapshot/row_query.cpp snapshot/window.cpp source/change_writer.cpp
  source/dialect.cpp source/stream_run.cpp tables/cascaded_rows.cpp tables/key_values.cpp
  values/binary_json.cpp values/cell_text.cpp values/charset.cpp values/packed.cpp
  values/relation_of.cpp
  COLD binlog/constraints.cpp binlog/statement.cpp binlog/table_map.cpp binlog/tokens.cpp
  server/catalog.cpp server/charset_catalog.cpp server/column_type.cpp server/dsn.cpp
  server/replica_state.cpp server/rival_watch.cpp server/server_facts.cpp snapshot/mariadb_view.cpp
  source/check.cpp source/filter_watch.cpp source/findings.cpp source/galera.cpp
  source/late_changes.cpp source/lock_watch.cpp source/missed_renames.cpp source/opening.cpp
  source/option_table.cpp source/options.cpp source/position.cpp source/read_requests.cpp
  source/resume.cpp source/source.cpp source/source_offsets.cpp source/source_plan.cpp
  source/table_binder.cpp source/task_report.cpp tables/cascade_watch.cpp tables/cascades.cpp
  source/pattern_scope.cpp tables/ddl_follower.cpp tables/takeover_backlog.cpp
  tables/definition.cpp tables/hidden_columns.cpp tables/kept_rows.cpp tables/key_effects.cpp
  tables/later_masks.cpp tables/read_history.cpp tables/table_book.cpp tables/table_events.cpp
  verify/create_text.cpp verify/cutover_survey.cpp verify/provided_tables.cpp
  verify/table_outline.cpp tables/renamed_values.cpp tables/name_history.cpp
  tables/derived_columns.cpp binlog/computed_columns.cpp tables/rule_doubts.cpp
  LINK weir_capture weir_compress weir_crc Threads::Threads MODULES libmariadb)
