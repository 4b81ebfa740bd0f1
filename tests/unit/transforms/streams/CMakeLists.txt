weir_test(streams_test captured_columns_test.cpp changes_test.cpp input_test.cpp
  sql_transform_test.cpp subqueries_test.cpp LINK weir_streams)
