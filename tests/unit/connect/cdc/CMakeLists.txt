weir_test(cdc_test reduction_test.cpp row_comparison_test.cpp suspect_test.cpp
  written_truncates_test.cpp LINK weir_cdc weir_capture weir_base)
