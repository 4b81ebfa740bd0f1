find_package(CURL 7.87 REQUIRED)
weir_plugin_library(weir_http_client client.cpp get.cpp proxy.cpp url.cpp
  LINK weir_text weir_time CURL::libcurl)
