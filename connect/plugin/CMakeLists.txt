weir_library(weir_plugin
  COLD component_settings.cpp option_row.cpp plugin_check.cpp library.cpp catalogue.cpp
  connector_check.cpp connector_traits.cpp
  LINK weir_base weir_config weir_limits ${CMAKE_DL_LIBS})
