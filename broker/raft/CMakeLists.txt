weir_library(weir_raft COLD core/quorum_core.cpp metadata_log.cpp metadata_files.cpp quorum.cpp
  quorum_client.cpp quorum_requests.cpp LINK weir_log weir_rpc)
