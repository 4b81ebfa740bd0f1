weir_test(http_test
  access_test.cpp
  proxy_test.cpp
  router_test.cpp
  server_test.cpp
  LINK weir_rest)
