# plugin.cpp has the entry symbol; it is in the plugin only.
find_package(PkgConfig REQUIRED)
pkg_check_modules(libpq REQUIRED IMPORTED_TARGET GLOBAL libpq)
find_package(Threads REQUIRED)
find_package(OpenSSL REQUIRED)
find_library(RE2_LIBRARY re2 REQUIRED)

# A list for each folder.
set(postgres_database_files database/catalogue.cpp database/catalogue_publications.cpp
  database/catalogue_tables.cpp database/connection.cpp database/dsn.cpp database/failure.cpp
  database/open_transactions.cpp database/opening.cpp database/replication.cpp)
set(postgres_publication_files publication/findings.cpp publication/handover.cpp
  publication/known_tables.cpp publication/publication_plan.cpp publication/table_survey.cpp)
set(postgres_pgoutput_files pgoutput/decoder.cpp pgoutput/relation_cache.cpp)
set(postgres_stream_files stream/assembler.cpp stream/spill_disk.cpp stream/transaction_log.cpp)
set(postgres_slot_files slot/json.cpp slot/position.cpp slot/statements.cpp slot/verdict.cpp)
set(postgres_types_files types/codec.cpp types/decode.cpp types/initial.cpp types/placeholder.cpp
  types/schema_book.cpp types/shape_values.cpp types/text_bytes.cpp types/text_decimal.cpp
  types/text_nested.cpp types/text_time.cpp)
set(postgres_events_files events/event_writer.cpp events/table_schema.cpp events/fixed_schemas.cpp
  events/record_key.cpp events/record_names.cpp events/row_reader.cpp events/source_block.cpp
  events/table_notices.cpp)
set(postgres_rules_files rules/name_pattern.cpp rules/column_rules.cpp rules/hashing.cpp)
set(postgres_snapshot_files
  snapshot/backfill.cpp snapshot/backfill_state.cpp
  snapshot/block_queue.cpp snapshot/chunk_query.cpp snapshot/chunk_reader.cpp
  snapshot/copy_text.cpp snapshot/key_order.cpp snapshot/mode.cpp snapshot/plan.cpp
  snapshot/progress.cpp snapshot/reader.cpp snapshot/row_order.cpp snapshot/snapshot.cpp
  snapshot/table_probe.cpp snapshot/window.cpp)
set(postgres_files options.cpp option_table.cpp check.cpp metrics.cpp
  heartbeat.cpp open_stream.cpp server_watch.cpp slot_mark.cpp
  source.cpp source_hooks.cpp stream_events.cpp table_reading.cpp)

weir_connector(postgres
  ${postgres_database_files} ${postgres_pgoutput_files} ${postgres_stream_files}
  ${postgres_slot_files} ${postgres_types_files} ${postgres_events_files} ${postgres_rules_files}
  ${postgres_publication_files} ${postgres_snapshot_files} ${postgres_files}
  LINK ${RE2_LIBRARY} OpenSSL::Crypto PkgConfig::libpq Threads::Threads)
# Names of theirs are other things in headers that they do not know (cmake/unity.cmake).
set_source_files_properties(option_table.cpp slot/statements.cpp
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
