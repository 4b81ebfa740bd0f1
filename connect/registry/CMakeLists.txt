weir_library(weir_registry
  COLD client.cpp connection.cpp embedded.cpp locations.cpp refusal.cpp routes.cpp service.cpp
       store.cpp topic_copy.cpp id_watch.cpp
  LINK weir_http weir_http_access weir_pipeline weir_registry_core weir_stores)
