weir_test(connect_limits_test admission_test.cpp timed_call_test.cpp LINK weir_limits)
