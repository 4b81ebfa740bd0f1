weir_plugin_library(weir_json escape.cpp scanner.cpp value.cpp LINK weir_text)
