weir_plugin_library(weir_time clock.cpp time_text.cpp time_zone.cpp LINK weir_text)
