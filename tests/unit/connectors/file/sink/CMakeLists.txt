weir_test(file_sink_test append_test.cpp crash_disk.cpp crash_test.cpp disk_test.cpp index_test.cpp
  kill_test.cpp sink_test.cpp takeover_test.cpp
  LINK weir_connector_file)
if(WEIR_SANITIZE)
  set_source_files_properties(crash_test.cpp PROPERTIES COMPILE_DEFINITIONS WEIR_SANITIZED)
endif()
