weir_library(weir_herder_core
  COLD core/assignment.cpp core/calls.cpp core/change.cpp core/herder_core.cpp core/image.cpp
       core/liveness.cpp core/membership.cpp core/placement.cpp core/reconciler.cpp
       core/record_format.cpp core/reporter.cpp core/status.cpp core/hazards.cpp
       core/history.cpp core/precedence.cpp
  LINK weir_base weir_json weir_worker_core)
weir_library(weir_herder
  COLD background_load.cpp change_requests.cpp component_table.cpp config_topic.cpp
       deployer.cpp edit_watch.cpp fingerprint.cpp group_metrics.cpp
       identity.cpp local_component.cpp login_trial.cpp member.cpp offset_requests.cpp
       output_history.cpp plan_requests.cpp read_requests.cpp
       reset_requests.cpp
       removals.cpp secret_list.cpp shared_core.cpp sink_files.cpp snapshot_relay.cpp
       status_topic.cpp
       topic_access.cpp
  LINK weir_herder_core weir_configs weir_changes weir_stores weir_worker)
