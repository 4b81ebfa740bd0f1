find_package(CURL 7.87 REQUIRED)
find_package(OpenSSL REQUIRED)
weir_plugin_library(weir_http_client client.cpp url.cpp
  COLD get.cpp libcurl.cpp oauth.cpp proxy.cpp trust_store.cpp
  LINK weir_json weir_text weir_time OpenSSL::SSL ${CMAKE_DL_LIBS})
weir_plugin_library(weir_http_access COLD access_options.cpp LINK weir_http_client)
