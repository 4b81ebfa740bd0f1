weir_plugin_library(weir_cdc event_parts.cpp field_list.cpp reduction.cpp suspect.cpp
  verify/row_comparison.cpp LINK weir_data weir_json)

find_package(OpenSSL REQUIRED)
weir_plugin_library(weir_capture
  events/encoding_repair.cpp events/event_writer.cpp events/record_key.cpp events/row_reader.cpp
  events/source_block.cpp events/transaction_metadata.cpp rules/column_rules.cpp rules/hashing.cpp
  stream/spill_disk.cpp stream/transaction_log.cpp types/decode.cpp types/shape_values.cpp
  types/text_bytes.cpp types/text_decimal.cpp types/text_nested.cpp
  COLD events/fixed_schemas.cpp events/record_names.cpp events/table_notices.cpp
  events/written_truncates.cpp
  events/table_schema.cpp options/key_steps.cpp options/option_reader.cpp
  requests/condition.cpp requests/request.cpp
  requests/selection.cpp requests/signal.cpp requests/signal_settings.cpp rules/name_pattern.cpp
  types/codec.cpp types/exact_codec.cpp types/initial.cpp types/placeholder.cpp
  types/schema_book.cpp types/sql_hints.cpp verify/lineage.cpp
  LINK weir_data weir_json weir_regex weir_time OpenSSL::Crypto)
