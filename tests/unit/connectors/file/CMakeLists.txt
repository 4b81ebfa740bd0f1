add_subdirectory(sink)
weir_test(file_source_parts_test align_test.cpp glob_test.cpp family_test.cpp position_test.cpp
  split_test.cpp match_test.cpp inflate_test.cpp json_line_test.cpp log_time_test.cpp
  text_encoding_test.cpp unfinished_test.cpp source_rig.cpp files_on_disk.cpp
  LINK weir_connector_file weir_plugin weir_base weir_converters)
weir_test(file_source_test source_test.cpp rotation_test.cpp
  formats_test.cpp links_test.cpp move_test.cpp odd_files_test.cpp source_rig.cpp files_on_disk.cpp
  LINK weir_connector_file weir_plugin)
weir_test(file_source_torture_test torture_test.cpp source_rig.cpp files_on_disk.cpp
  LINK weir_connector_file weir_plugin weir_base)
# The same histories in memory: the linker takes simulated_disk.cpp in place of disk.cpp.
weir_test(file_source_histories_test torture_test.cpp lineage_test.cpp source_rig.cpp
  simulated_disk.cpp LINK weir_connector_file weir_plugin weir_base)
if(NOT WEIR_SANITIZE)
  weir_add_test(file_source_many_histories_test LABELS unit FULL_ONLY TIMEOUT 1800
    COMMAND file_source_histories_test ENVIRONMENT WEIR_SEEDS=3000)
endif()
