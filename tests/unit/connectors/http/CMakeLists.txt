weir_test(http_sink_test client_test.cpp sink_test.cpp bulk_sink_test.cpp pure_parts_test.cpp
  dispatch_test.cpp refusal_test.cpp document_test.cpp identity_test.cpp fields_test.cpp
  loki_test.cpp waiting_test.cpp
  LINK weir_connector_http)
