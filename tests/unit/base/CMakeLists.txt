weir_test(base_test base_test.cpp json_test.cpp text_test.cpp time_test.cpp time_zone_test.cpp
  LINK weir_base weir_regex)
