find_package(Boost 1.81 REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(Threads REQUIRED)
find_package(ZLIB REQUIRED)
find_package(nlohmann_json REQUIRED)
weir_connector(http ../../connect/http/client/url.cpp record_template.cpp retry_policy.cpp fact_finder.cpp batch_plan.cpp
  dispatch.cpp body.cpp bulk.cpp loki.cpp json_text.cpp json_reply.cpp gzip.cpp credentials.cpp
  ../../connect/http/client/client.cpp access_options.cpp sink_options.cpp judge.cpp http_sink.cpp
  LINK Boost::headers OpenSSL::SSL ZLIB::ZLIB nlohmann_json::nlohmann_json Threads::Threads)
# plugin.cpp is in the plugin only.
