weir_test(server_test data_directory_test.cpp health_test.cpp known_formats_test.cpp node_test.cpp
  incarnation_file_test.cpp LINK weir_server weir_fault_disk)
weir_test(transaction_recovery_test transaction_recovery_test.cpp
  LINK weir_server weir_client)
