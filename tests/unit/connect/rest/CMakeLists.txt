weir_test(rest_test rest_test.cpp LINK weir_rest)
