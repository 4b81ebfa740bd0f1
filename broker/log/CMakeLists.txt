weir_library(weir_log
  validator.cpp producer_state.cpp index_file.cpp batch_walker.cpp segment.cpp leader_epochs.cpp
  checkpoint_file.cpp partition_log.cpp retention.cpp recovery.cpp salvage.cpp topic_directory.cpp
  control_marker.cpp aborted_list.cpp compaction.cpp commit_journal.cpp
  sync_all.cpp replicated.cpp repair.cpp losses.cpp
  cleaning/key_hash.cpp cleaning/key_map.cpp cleaning/transaction_filter.cpp
  cleaning/batch_filter.cpp cleaning/segment_reader.cpp cleaning/segment_writer.cpp
  cleaning/cleaning_pass.cpp cleaning/unfinished_swaps.cpp
  LINK weir_protocol weir_io sodium)
