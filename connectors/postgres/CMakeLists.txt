# plugin.cpp has the entry symbol; it is in the plugin only.
find_package(PkgConfig REQUIRED)
pkg_check_modules(libpq REQUIRED IMPORTED_TARGET GLOBAL libpq)
pkg_check_modules(libpqxx REQUIRED IMPORTED_TARGET GLOBAL libpqxx)
find_package(Threads REQUIRED)
find_package(OpenSSL REQUIRED)

# A list for each folder.
set(postgres_database_files database/catalogue.cpp database/catalogue_publications.cpp
  database/catalogue_tables.cpp database/connection.cpp database/dsn.cpp database/failure.cpp
  database/open_transactions.cpp database/opening.cpp database/replication.cpp
  database/session.cpp)
set(postgres_publication_files source/publication/findings.cpp source/publication/handover.cpp
  source/publication/known_tables.cpp source/publication/publication_plan.cpp
  source/publication/table_survey.cpp)
set(postgres_pgoutput_files source/pgoutput/decoder.cpp source/pgoutput/relation_cache.cpp)
set(postgres_stream_files source/stream/assembler.cpp source/stream/spill_disk.cpp
  source/stream/transaction_log.cpp)
set(postgres_slot_files source/slot/position.cpp source/slot/statements.cpp
  source/slot/verdict.cpp)
set(postgres_types_files types/codec.cpp types/decode.cpp types/initial.cpp types/placeholder.cpp
  types/schema_book.cpp types/shape_values.cpp types/text_bytes.cpp types/text_decimal.cpp
  types/text_nested.cpp types/text_time.cpp)
set(postgres_events_files source/events/event_writer.cpp source/events/table_schema.cpp
  source/events/fixed_schemas.cpp source/events/record_key.cpp source/events/record_names.cpp
  source/events/row_reader.cpp source/events/source_block.cpp source/events/table_notices.cpp)
set(postgres_rules_files source/rules/name_pattern.cpp source/rules/column_rules.cpp
  source/rules/hashing.cpp)
set(postgres_snapshot_files source/snapshot/backfill.cpp source/snapshot/backfill_state.cpp
  source/snapshot/block_queue.cpp source/snapshot/chunk_query.cpp source/snapshot/chunk_reader.cpp
  source/snapshot/copy_text.cpp source/snapshot/key_order.cpp source/snapshot/mode.cpp
  source/snapshot/plan.cpp source/snapshot/progress.cpp source/snapshot/reader.cpp
  source/snapshot/row_order.cpp source/snapshot/snapshot.cpp source/snapshot/table_probe.cpp
  source/snapshot/window.cpp)
set(postgres_files source/options.cpp source/option_table.cpp source/check.cpp source/metrics.cpp
  source/heartbeat.cpp source/open_stream.cpp source/server_watch.cpp source/slot_mark.cpp
  source/source.cpp source/source_hooks.cpp source/stream_events.cpp source/table_reading.cpp)

weir_connector(postgres
  ${postgres_database_files} ${postgres_pgoutput_files} ${postgres_stream_files}
  ${postgres_slot_files} ${postgres_types_files} ${postgres_events_files} ${postgres_rules_files}
  ${postgres_publication_files} ${postgres_snapshot_files} ${postgres_files}
  LINK weir_regex OpenSSL::Crypto PkgConfig::libpqxx PkgConfig::libpq Threads::Threads)
# Names of theirs are other things in headers that they do not know (cmake/unity.cmake).
set_source_files_properties(source/option_table.cpp source/slot/statements.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
