weir_test(streams_test changes_test.cpp sql_transform_test.cpp LINK weir_streams)
