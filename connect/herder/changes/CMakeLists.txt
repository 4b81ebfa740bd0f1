weir_library(weir_plan COLD plan.cpp LINK weir_json)
weir_library(weir_changes
  COLD connector_hooks.cpp forecast.cpp outline.cpp reset.cpp shared_outputs.cpp shared_topics.cpp
  LINK weir_offsets weir_plan)
