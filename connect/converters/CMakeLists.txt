find_package(simdjson REQUIRED)
weir_library(weir_converters converter.cpp java_text.cpp json_converter.cpp json_reader.cpp
  json_schema.cpp json_values.cpp json_writer.cpp strict_json.cpp
  decoded_record.cpp row_converter.cpp
  LINK weir_base weir_column_types simdjson::simdjson)
target_compile_definitions(weir_converters PRIVATE SIMDJSON_EXCEPTIONS=0)
