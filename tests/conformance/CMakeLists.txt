# What every connector must do, for those of this tree and for any other plugin.
find_package(GTest REQUIRED)
weir_library(weir_connector_suite connector_suite.cpp sink_checks.cpp source_checks.cpp
  typed_settings.cpp LINK weir_plugin weir_converters GTest::gtest ${CMAKE_DL_LIBS})
add_executable(connector_check connector_check.cpp)
target_link_libraries(connector_check PRIVATE weir_connector_suite)
weir_unoptimized(weir_connector_suite connector_check)

weir_test(connector_conformance_test connectors_test.cpp LINK weir_connector_suite)
target_compile_definitions(connector_conformance_test PRIVATE
  WEIR_PLUGIN_DIR="${CMAKE_BINARY_DIR}/bin/connectors")
get_property(connectors GLOBAL PROPERTY WEIR_CONNECTORS)
add_dependencies(connector_conformance_test ${connectors})
if(TARGET weir_connector_iceberg AND EXISTS ${WEIR_ARROW_DIR}/ready)
  add_dependencies(connector_conformance_test weir_plugin_iceberg weir_plugin_lake)
endif()
if(TARGET weir_connector_mysql)
  add_dependencies(connector_conformance_test weir_plugin_mysql)
endif()

if(NOT WEIR_SANITIZE AND NOT WEIR_FUZZ)
  weir_add_test(outside_plugin_test LABELS packaging
    COMMAND ${WEIR_PYTHON} tests/conformance/outside_plugin_test.py ${CMAKE_BINARY_DIR}
            $<TARGET_FILE:connector_check> ${CMAKE_CXX_COMPILER} $<TARGET_FILE:weir>)
endif()
