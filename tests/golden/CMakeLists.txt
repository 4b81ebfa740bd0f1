set(json_source ${PROJECT_BINARY_DIR}/generated/broker/protocol/messages/json.cpp)
set_source_files_properties(${json_source} PROPERTIES GENERATED TRUE)
weir_test(golden_test messages_test.cpp batches_test.cpp partitioner_test.cpp ${json_source}
  LINK weir_records_json)
add_dependencies(golden_test weir_protocol)
weir_test(smt_golden_test smt_test.cpp notation.cpp LINK weir_smt weir_converters)

# The files of the last one, made again by Kafka's own classes.
if(NOT WEIR_SANITIZE AND NOT WEIR_FUZZ)
  weir_script_test(smt_java_test tests/golden/smt_tool/java_test.py FULL_ONLY LABELS kafka)
endif()

weir_test(avro_schema_test avro_schema_test.cpp LINK weir_avro_schema)
if(NOT WEIR_SANITIZE AND NOT WEIR_FUZZ)
  weir_script_test(avro_schema_java_test
    "tests/golden/avro_schema_tool/java_test.py;$<TARGET_FILE:avro_schema_test>"
    FULL_ONLY LABELS avro)
endif()

if(NOT WEIR_SANITIZE AND NOT WEIR_FUZZ)
  add_executable(avro_convert avro_codec_tool/convert.cpp)
  weir_unoptimized(avro_convert)
  target_link_libraries(avro_convert PRIVATE weir_converters)
  set_target_properties(avro_convert PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  weir_script_test(avro_codec_test
    "tests/golden/avro_codec_tool/codec_test.py;$<TARGET_FILE:avro_convert>" LABELS avro)
endif()
