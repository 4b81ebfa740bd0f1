weir_library(weir_registry_core
  COLD comparison.cpp deletion.cpp guid.cpp reads.cpp record_format.cpp registration.cpp
       request_steps.cpp requests.cpp schema_body.cpp settings.cpp state.cpp
  LINK weir_avro_schema weir_md5)
