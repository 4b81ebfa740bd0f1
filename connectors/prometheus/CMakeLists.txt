# `weir top` uses this parser too.
weir_plugin_library(weir_exposition exposition.cpp LINK weir_text)
weir_connector(prometheus scrape_records.cpp COLD prometheus_source.cpp
  LINK weir_exposition weir_http_access)
# plugin.cpp is in the plugin only.
