weir_library(weir_config COLD
  option.cpp settings.cpp properties.cpp document.cpp
  toml_file.cpp toml_repair.cpp toml_text.cpp text_places.cpp
  broker_file.cpp substitution.cpp secrets.cpp addresses.cpp value_types.cpp
  units.cpp broker_config.cpp cluster_config.cpp topic_config.cpp group_config.cpp
  dynamic_config.cpp http_config.cpp
  option_values.cpp jaas.cpp listener_protocols.cpp listener_values.cpp security_config.cpp
  tls_config.cpp sasl_config.cpp security_checks.cpp external_settings.cpp container_variables.cpp
  own_login.cpp setting_changes.cpp
  LINK weir_base weir_tls)
