weir_test(raft_test metadata_log_test.cpp metadata_files_test.cpp quorum_core_test.cpp
  LINK weir_raft weir_test_support)
