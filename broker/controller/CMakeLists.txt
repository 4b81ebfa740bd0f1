weir_library(weir_controller_core COLD core/metadata_image.cpp core/image_records.cpp
  core/metadata_record.cpp core/kafka_record.cpp core/metadata_replay.cpp core/controller_core.cpp
  core/topics.cpp core/topic_guards.cpp core/features.cpp core/elections.cpp core/brokers.cpp
  core/partial_loss.cpp core/isr_changes.cpp
  core/reassignments.cpp core/partition_change.cpp core/placement.cpp
  core/image_security.cpp core/acls.cpp core/credentials.cpp core/quotas.cpp
  LINK weir_security_core weir_protocol)
weir_library(weir_controller COLD publisher.cpp metadata_loader.cpp controller.cpp broker_watch.cpp
  controller_gateway.cpp broker_lifecycle.cpp LINK weir_controller_core weir_raft)
