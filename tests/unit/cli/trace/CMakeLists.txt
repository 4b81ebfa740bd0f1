weir_test(tracer_test tracer_test.cpp LINK weir_trace)
