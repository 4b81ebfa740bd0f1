weir_library(weir_streams event_format.cpp key_headers.cpp output_headers.cpp projection.cpp
  sql_transform.cpp statement_plan.cpp
  COLD avro_columns.cpp avro_output.cpp connect_row.cpp target_check.cpp
  LINK weir_sql)
