weir_test(log_test log_fixture.cpp partition_log_test.cpp recovery_test.cpp validator_test.cpp
  producer_state_test.cpp leader_epochs_test.cpp model_test.cpp damage_test.cpp
  crash_steps_test.cpp transactions_test.cpp cleaning_test.cpp cleaning_rules_test.cpp
  follower_test.cpp
  LINK weir_log weir_fault_disk)
weir_optimized(weir_log log_test)
