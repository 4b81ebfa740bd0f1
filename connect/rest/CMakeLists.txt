weir_library(weir_rest
  COLD bodies.cpp connector_routes.cpp logger_routes.cpp openapi.cpp plan_routes.cpp
  plugin_routes.cpp responses.cpp routes.cpp worker_routes.cpp
  LINK weir_configs weir_http weir_plan)
