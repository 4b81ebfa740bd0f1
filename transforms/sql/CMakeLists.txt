find_package(OpenSSL REQUIRED)
find_library(PG_QUERY_LIBRARY pg_query REQUIRED)

weir_library(weir_sql
  aggregate.cpp binder.cpp characters.cpp coercion.cpp date_format.cpp decimal.cpp
  decimal_math.cpp function_table.cpp json_value.cpp moment.cpp parser.cpp program.cpp query.cpp
  record_row.cpp resolution.cpp stored_value.cpp syntax.cpp tree_reader.cpp type.cpp
  functions/array.cpp functions/array_text.cpp functions/bytes.cpp functions/json.cpp
  functions/logic.cpp functions/number.cpp functions/numeric.cpp functions/pattern.cpp
  functions/real.cpp functions/text.cpp functions/time.cpp functions/time_parts.cpp
  functions/time_text.cpp functions/log_line.cpp functions/number_text.cpp
  call_binding.cpp column_decoder.cpp decoded_record.cpp row_source.cpp
  LINK weir_base weir_column_types weir_converters ${PG_QUERY_LIBRARY} re2 OpenSSL::Crypto)
