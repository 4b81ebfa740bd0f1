weir_test(sql_test binder_test.cpp nesting_test.cpp query_test.cpp select_test.cpp
  resolution_test.cpp syntax_test.cpp aliases_test.cpp LINK weir_sql)
weir_test(sql_expression_test allocation_test.cpp expression_test.cpp pattern_test.cpp
          size_limits_test.cpp value_text_test.cpp LINK weir_sql)
weir_test(sql_parsers_test jsonb_test.cpp line_parsers_test.cpp network_test.cpp LINK weir_sql)
