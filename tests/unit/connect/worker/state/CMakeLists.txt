weir_test(connect_state_test durable_store_test.cpp recovery_test.cpp LINK weir_state)
