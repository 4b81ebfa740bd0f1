weir_plugin_library(weir_time clock.cpp postgres_time.cpp time_text.cpp time_zone.cpp
  LINK weir_text)
