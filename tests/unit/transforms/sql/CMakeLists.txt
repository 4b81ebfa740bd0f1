weir_test(sql_test binder_test.cpp query_test.cpp resolution_test.cpp LINK weir_sql)
weir_test(sql_expression_test allocation_test.cpp expression_test.cpp LINK weir_sql)
