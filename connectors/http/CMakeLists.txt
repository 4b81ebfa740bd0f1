weir_connector(http record_template.cpp retry_policy.cpp fact_finder.cpp batch_plan.cpp
  dispatch.cpp body.cpp bulk.cpp loki.cpp json_text.cpp json_reply.cpp record_fields.cpp
  record_origins.cpp judge.cpp http_sink.cpp sink_answers.cpp
  COLD credentials.cpp sink_options.cpp sink_option_table.cpp sink_servers.cpp sink_setup.cpp
  LINK weir_http_access weir_gzip)
# plugin.cpp is in the plugin only.
