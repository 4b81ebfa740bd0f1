weir_library(weir_http_gate COLD access.cpp certificate_watch.cpp gate.cpp transport.cpp
  LINK weir_base weir_tls)
