weir_test(views_test planning_test.cpp rebuild_test.cpp tables_test.cpp values_test.cpp
  windows_test.cpp failing_rows_test.cpp operators_test.cpp operator_state_test.cpp
  history_test.cpp ownership_test.cpp analytics_test.cpp LINK weir_views)
