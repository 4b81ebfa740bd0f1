weir_test(converters_test avro_test.cpp converter_test.cpp json_test.cpp json_writer_test.cpp
  plain_json_test.cpp
  LINK weir_converters)
