weir_connector(prometheus exposition.cpp scrape_records.cpp prometheus_source.cpp
  LINK weir_connector_http)
# plugin.cpp is in the plugin only.
