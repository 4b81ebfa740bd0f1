weir_test(files_test path_template_test.cpp rows_test.cpp table_test.cpp written_path_test.cpp
  LINK weir_files)
