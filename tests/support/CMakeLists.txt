# What tests of several folders share.
weir_library(weir_test_support manual_shard.cpp memory_connection.cpp LINK weir_io)
weir_library(weir_fault_disk fault_disk.cpp LINK weir_io)
weir_optimized(weir_fault_disk weir_std_instances weir_json weir_text)
target_link_libraries(weir_test_support PUBLIC weir_fault_disk)
