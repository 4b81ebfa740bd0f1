weir_library(weir_rpc channel.cpp link.cpp LINK weir_protocol weir_io)
