weir_library(weir_migration
  COLD import.cpp references.cpp saved_connectors.cpp section.cpp substitutes.cpp takeover.cpp
  worker_file.cpp
  LINK weir_configs)
