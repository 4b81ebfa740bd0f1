find_package(OpenSSL REQUIRED)
find_library(PG_QUERY_LIBRARY pg_query REQUIRED)

# Unity units are filled in this order. The two files that include Boost come first to share one.
weir_library(weir_sql
  decimal.cpp decimal_math.cpp aggregate.cpp column_decoder.cpp date_format.cpp decoded_record.cpp
  json_value.cpp moment.cpp program.cpp query.cpp record_row.cpp row_source.cpp stored_value.cpp
  type.cpp functions/array.cpp functions/array_text.cpp functions/bytes.cpp functions/json.cpp
  functions/log_line.cpp functions/logic.cpp functions/number.cpp functions/number_text.cpp
  functions/numeric.cpp functions/pattern.cpp functions/real.cpp functions/text.cpp
  functions/time.cpp functions/time_parts.cpp functions/time_text.cpp
  network_address.cpp functions/network.cpp functions/json_build.cpp functions/json_cast.cpp
  functions/csv_line.cpp functions/line_reader.cpp functions/log_time.cpp functions/syslog.cpp
  functions/url.cpp functions/web_log.cpp
  COLD binder.cpp call_binding.cpp coercion.cpp function_table.cpp parser.cpp resolution.cpp
  syntax.cpp tree_reader.cpp
  LINK weir_base weir_column_types weir_converters ${PG_QUERY_LIBRARY} weir_regex OpenSSL::Crypto)
