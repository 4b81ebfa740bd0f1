find_package(OpenSSL REQUIRED)
find_library(PG_QUERY_LIBRARY pg_query REQUIRED)

# Unity units are filled in this order. The two files that include Boost come first to share one.
weir_library(weir_sql values/decimal.cpp values/decimal_math.cpp aggregate.cpp
  records/column_decoder.cpp values/date_format.cpp values/json_value.cpp functions/to_json.cpp
  values/moment.cpp program.cpp query.cpp records/record_row.cpp binding/row_source.cpp
  functions/stored_value.cpp values/type.cpp functions/array.cpp functions/array_text.cpp
  functions/bytes.cpp functions/json.cpp functions/log_line.cpp functions/logic.cpp
  functions/number.cpp functions/number_text.cpp functions/numeric.cpp functions/pattern.cpp
  functions/real.cpp functions/text.cpp functions/time.cpp functions/time_parts.cpp
  functions/time_text.cpp values/network_address.cpp functions/network.cpp functions/json_build.cpp
  functions/json_cast.cpp functions/csv_line.cpp functions/line_reader.cpp functions/log_time.cpp
  functions/syslog.cpp functions/url.cpp functions/web_log.cpp functions/text_variants.cpp
  binding/result_rows.cpp row_steps.cpp binding/subquery.cpp functions/rows.cpp functions/like.cpp
  functions/text_format.cpp functions/time_making.cpp values/date_format_reader.cpp
  values/interval_reader.cpp values/match_search.cpp values/moment_reader.cpp
  values/number_format.cpp values/time_tokens.cpp values/zone.cpp functions/statistics.cpp
  COLD values/regex_syntax.cpp records/column_caveats.cpp member_sample.cpp
       syntax/name_suggestion.cpp records/record_columns.cpp binding/binder.cpp
       binding/call_binding.cpp binding/coercion.cpp functions/function_table.cpp syntax/parser.cpp
       functions/resolution.cpp syntax/syntax.cpp syntax/tree_reader.cpp
       binding/condition_binding.cpp expression.cpp binding/from_scope.cpp
       binding/named_arguments.cpp syntax/parse_tree.cpp binding/result_binding.cpp
       binding/select_binding.cpp syntax/select_reader.cpp binding/set_function.cpp
       syntax/stack_room.cpp syntax/tokens.cpp syntax/call_reader.cpp binding/group_binder.cpp
       syntax/tree_text.cpp syntax/aliases.cpp syntax/added_aliases.cpp syntax/row_comparison.cpp
  LINK weir_base weir_column_types weir_converters ${PG_QUERY_LIBRARY} weir_regex OpenSSL::Crypto)
