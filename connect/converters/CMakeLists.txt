find_package(simdjson REQUIRED)
weir_library(weir_converters converter.cpp java_text.cpp json_converter.cpp json_reader.cpp
  json_schema.cpp json_text.cpp json_values.cpp json_writer.cpp strict_json.cpp
  LINK weir_base weir_data simdjson::simdjson)
