weir_library(weir_errors dead_letter.cpp LINK weir_base weir_kafka weir_data weir_plugin)
