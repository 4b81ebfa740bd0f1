weir_library(weir_config COLD option.cpp settings.cpp properties.cpp document.cpp toml_file.cpp
  toml_repair.cpp text_places.cpp
  broker_file.cpp substitution.cpp secrets.cpp
  units.cpp broker_config.cpp cluster_config.cpp topic_config.cpp group_config.cpp
  dynamic_config.cpp
  LINK weir_base)
