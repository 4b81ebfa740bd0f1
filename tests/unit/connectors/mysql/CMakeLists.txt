if(NOT TARGET weir_connector_mysql)
  return()
endif()
weir_test(mysql_test binlog_test.cpp cascaded_rows_test.cpp findings_test.cpp position_test.cpp
  pattern_scope_test.cpp statement_maps_test.cpp LINK weir_connector_mysql)
