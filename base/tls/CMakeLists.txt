find_package(OpenSSL 3 REQUIRED)
# session.cpp runs for each request, but the time is spent inside OpenSSL.
weir_library(weir_tls COLD algorithms.cpp certificate.cpp chains.cpp context.cpp diagnosis.cpp
  jks.cpp options.cpp pem.cpp pkcs12.cpp session.cpp store.cpp store_files.cpp validity.cpp
  LINK weir_base OpenSSL::SSL)
