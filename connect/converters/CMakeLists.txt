find_package(simdjson REQUIRED)
weir_library(weir_converters converter.cpp java_text.cpp json_converter.cpp json_reader.cpp
  json_values.cpp json_writer.cpp plain_json.cpp strict_json.cpp
  avro_input.cpp json_tree.cpp json_nulls.cpp decoded_record.cpp row_converter.cpp event_copies.cpp
  avro_converter.cpp registry_reader.cpp time_text.cpp
  COLD default_text.cpp fill_values.cpp json_schema.cpp reader_schemas.cpp writer_schemas.cpp
  LINK weir_avro_codec weir_base weir_column_types weir_json simdjson::simdjson)
target_compile_definitions(weir_converters PRIVATE SIMDJSON_EXCEPTIONS=0)
