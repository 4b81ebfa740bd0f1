weir_library(weir_replication partition.cpp group_commit.cpp replica_manager.cpp log_cleaner.cpp
  log_reopener.cpp core/leader_core.cpp replica_fetcher.cpp replicator.cpp throttle.cpp
  core/follower_session.cpp log_repairer.cpp offline_reporter.cpp
  LINK weir_log weir_controller)
