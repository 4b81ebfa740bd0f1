weir_plugin_library(weir_json escape.cpp scanner.cpp surrogates.cpp value.cpp LINK weir_text)
