weir_test(config_test document_test.cpp substitution_test.cpp secrets_test.cpp
  value_types_test.cpp units_test.cpp properties_test.cpp
  toml_file_test.cpp toml_repair_test.cpp settings_test.cpp option_test.cpp
  broker_config_test.cpp topic_config_test.cpp security_config_test.cpp
  LINK weir_config)
