weir_test(replication_test partition_test.cpp replica_manager_test.cpp journal_test.cpp
  log_reopener_test.cpp leader_core_test.cpp
  ${PROJECT_SOURCE_DIR}/tests/unit/broker/log/log_fixture.cpp
  LINK weir_replication weir_test_support)
