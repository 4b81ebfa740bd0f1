find_package(fmt REQUIRED)
weir_plugin_library(weir_avro_schema
  COLD compatibility.cpp default_check.cpp jackson_text.cpp schema.cpp schema_parser.cpp
       schema_printer.cpp
  LINK weir_data weir_json fmt::fmt)
weir_plugin_library(weir_avro_codec decoder.cpp encoder.cpp
  COLD default_bytes.cpp from_connect.cpp program.cpp resolution.cpp to_connect.cpp
  LINK weir_avro_schema)
