weir_test(cli_client_test figures_test.cpp metrics_text_test.cpp topic_rights_test.cpp
  LINK weir_client_forms)
