weir_library(weir_configs
  COLD component_graph.cpp export.cpp guards.cpp loader.cpp masking.cpp own_paths.cpp
  remote_mounts.cpp secret_variables.cpp
  class_keys.cpp connector_classes.cpp database_classes.cpp definitions.cpp http_classes.cpp
  iceberg_classes.cpp iceberg_keys.cpp object_names.cpp storage_classes.cpp
  plugin_list.cpp step_keys.cpp table_draft.cpp translation.cpp value_forms.cpp
  LINK weir_pipeline)
