weir_library(weir_group_core COLD
  group/core/classic_group.cpp group/core/rebalance.cpp group/core/group_records.cpp
  group/core/group_core.cpp group/core/transactional_offsets.cpp group/core/consumer_group.cpp
  group/core/consumer_rebalance.cpp group/core/consumer_state.cpp group/core/consumer_member.cpp
  group/core/classic_calls.cpp group/core/consumer_protocol.cpp group/core/migration.cpp
  group/core/heartbeat_rules.cpp group/core/reconciler.cpp group/core/range_assignor.cpp
  group/core/uniform_assignor.cpp group/core/topic_balancer.cpp group/core/topic_regex.cpp
  LINK weir_regex weir_protocol)
weir_library(weir_transaction_core
  transaction/core/transaction_core.cpp transaction/core/transaction_end.cpp
  transaction/core/transaction_records.cpp
  LINK weir_protocol)
weir_library(weir_coordinator state_log.cpp group_runtime.cpp group_service.cpp
  transaction_runtime.cpp transaction_service.cpp transaction_traces.cpp
  LINK weir_group_core weir_transaction_core weir_replication)
