find_package(OpenSSL REQUIRED)
find_library(PG_QUERY_LIBRARY pg_query REQUIRED)

# Unity units are filled in this order. The two files that include Boost come first to share one.
weir_library(weir_sql
  decimal.cpp decimal_math.cpp aggregate.cpp column_decoder.cpp date_format.cpp
  json_value.cpp moment.cpp program.cpp query.cpp record_row.cpp row_source.cpp stored_value.cpp
  type.cpp functions/array.cpp functions/array_text.cpp functions/bytes.cpp functions/json.cpp
  functions/log_line.cpp functions/logic.cpp functions/number.cpp functions/number_text.cpp
  functions/numeric.cpp functions/pattern.cpp functions/real.cpp functions/text.cpp
  functions/time.cpp functions/time_parts.cpp functions/time_text.cpp
  network_address.cpp functions/network.cpp functions/json_build.cpp functions/json_cast.cpp
  functions/csv_line.cpp functions/line_reader.cpp functions/log_time.cpp functions/syslog.cpp
  functions/url.cpp functions/web_log.cpp
  functions/text_variants.cpp
  result_rows.cpp row_steps.cpp subquery.cpp functions/rows.cpp
  functions/like.cpp functions/text_format.cpp functions/time_making.cpp date_format_reader.cpp
  interval_reader.cpp match_search.cpp moment_reader.cpp number_format.cpp time_tokens.cpp zone.cpp
  COLD regex_syntax.cpp column_caveats.cpp member_sample.cpp name_suggestion.cpp record_columns.cpp
  binder.cpp call_binding.cpp coercion.cpp function_table.cpp parser.cpp resolution.cpp
  syntax.cpp tree_reader.cpp condition_binding.cpp expression.cpp from_scope.cpp named_arguments.cpp
  parse_tree.cpp result_binding.cpp select_binding.cpp select_reader.cpp set_function.cpp
  stack_room.cpp tokens.cpp call_reader.cpp group_binder.cpp tree_text.cpp aliases.cpp
  LINK weir_base weir_column_types weir_converters ${PG_QUERY_LIBRARY} weir_regex OpenSSL::Crypto)
