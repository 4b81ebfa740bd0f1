weir_library(weir_offsets
  COLD offsets.cpp offsets_json.cpp access.cpp source_offsets.cpp sink_offsets.cpp
  LINK weir_worker)
