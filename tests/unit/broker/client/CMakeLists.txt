weir_test(client_core_test client_core_test.cpp client_history_test.cpp fake_cluster.cpp
  client_world.cpp admin_core_test.cpp group_core_test.cpp LINK weir_client_core)
weir_test(fetch_core_test fetch_core_test.cpp fake_logs.cpp LINK weir_client_core)
weir_optimized(weir_client_core fetch_core_test)
