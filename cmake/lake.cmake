# The optional target weir_plugin_lake: bin/connectors/lake/libweir_parquet.so, beside Apache
# Arrow's libraries. `tests/setup.sh --with lake` unpacks those into WEIR_ARROW_DIR.
set(WEIR_ARROW_DIR ${PROJECT_SOURCE_DIR}/build/arrow CACHE PATH "Apache Arrow, from its wheel")
set(lake ${PROJECT_BINARY_DIR}/bin/connectors/lake)
set(arrow ${WEIR_ARROW_DIR}/libarrow.so.2700 ${WEIR_ARROW_DIR}/libparquet.so.2700)
weir_optional_command(lake command)
file(WRITE ${lake}/build_command "${command}")

if(NOT EXISTS ${WEIR_ARROW_DIR}/ready)
  add_custom_target(weir_plugin_lake VERBATIM
    COMMAND ${CMAKE_COMMAND} -E echo "Parquet needs Apache Arrow - run ${command}"
    COMMAND ${CMAKE_COMMAND} -E false)
  return()
endif()

add_library(weir_plugin_lake MODULE ${lake_sources})
target_include_directories(weir_plugin_lake SYSTEM PRIVATE ${WEIR_ARROW_DIR}/include)
target_link_libraries(weir_plugin_lake PRIVATE weir_files ${arrow})
target_link_options(weir_plugin_lake PRIVATE -Wl,--exclude-libs,ALL -Wl,--as-needed)
set_target_properties(weir_plugin_lake PROPERTIES OUTPUT_NAME weir_parquet
  LIBRARY_OUTPUT_DIRECTORY ${lake} CXX_VISIBILITY_PRESET hidden
  BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH "$ORIGIN")
set_property(GLOBAL APPEND PROPERTY WEIR_OPTIONAL_CONNECTORS lake)
add_custom_command(TARGET weir_plugin_lake POST_BUILD VERBATIM
  COMMAND ${CMAKE_COMMAND} -E copy_if_different ${arrow} ${WEIR_ARROW_DIR}/LICENSE.txt
          ${WEIR_ARROW_DIR}/NOTICE.txt ${lake})
